// Tests of a service, with the verdicts of 0.6.0. This program is also run.
import { assertLinearizable, checkLinearizable, Recorder, sequential } from "lockstep/linearizability"

/** The released programs compile without Node's types, so this stands in for `node:test`. */
const test = (name: string, body: () => Promise<void>): Promise<void> => body().then(() => console.log(`ok: ${name}`))

const waitingList = sequential({} as Record<string, number>, {
  join: (guests, { name, seats }: { name: string; seats: number }) => [{ ...guests, [name]: seats }, null],
  list: (guests) => [guests, Object.keys(guests)]
})

/** The guests a and b join at the same time, and c joins after them. */
const verdictOn = async (listing: string): Promise<string> => {
  const recorder = new Recorder()
  const client = recorder.client(waitingList, { join: async () => {}, list: async () => [...listing] })
  await Promise.all([client.join({ name: "a", seats: 2 }), client.join({ seats: 1, name: "b" })])
  await client.join({ name: "c", seats: 2 })
  await client.list()
  return checkLinearizable(recorder.history(), waitingList).verdict
}

await test("a listing may exchange only concurrent inserts", async () => {
  const verdicts = (await Promise.all(["abc", "bac", "acb", "ab"].map(verdictOn))).join()
  if (verdicts !== "ok,ok,illegal,illegal") throw new Error(verdicts)
})

await test("a later argument may be Infinity", async () => {
  const counter = sequential(0, { add: (sum, n: number, most: number) => [Math.min(sum + n, most), sum] })
  const recorder = new Recorder()
  let sum = 0
  const client = recorder.client(counter, { add: async (n) => (sum += n) - n })
  await client.add(2, Infinity)
  await client.add(3, Infinity)
  assertLinearizable(recorder.history(), counter)
})
