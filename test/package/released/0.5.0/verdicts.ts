// Tests of a service, with the verdicts of 0.5.0. This program is also run.
import { assertLinearizable, checkLinearizable, Recorder, sequential } from "lockstep/linearizability"
import type { Json, Operation } from "lockstep/linearizability"

/** The released programs compile without Node's types, so this stands in for `node:test`. */
const test = (name: string, body: () => Promise<void>): Promise<void> => body().then(() => console.log(`ok: ${name}`))

await test("one of two leases with the same end can be extended", async () => {
  const leases = sequential([] as Array<Date>, {
    grant: (ends, end: Date) => [[...ends, end], null],
    extendFirst: (state) => {
      const ends = structuredClone(state)
      ends[0]?.setTime(5)
      return [ends, ends.map(Number)]
    }
  })
  const recorder = new Recorder()
  const client = recorder.client(leases, { grant: async () => {}, extendFirst: async () => [5, 0] })
  await client.grant(new Date(0))
  await client.grant(new Date(0))
  await client.extendFirst()
  assertLinearizable(recorder.history(), leases)
})

await test("a wrong count is found and blamed, although the test ends with a listing", async () => {
  const users = sequential({} as Record<string, boolean>, {
    add: (all, name: string) => [{ ...all, [name]: true }, null],
    count: (all) => [all, Object.keys(all).length],
    list: (all) => [all, Object.keys(all)]
  })
  const at = (call: number, op: string, value: Json, output: Json): Operation => (
    { client: call, op, key: "users", value, call, return: call + 20, output }
  )
  const names = [..."abcdefghij"]
  const adds = names.map((name, n) => at(n, "add", name, null))
  const history = [...adds, at(100, "count", null, 9), at(200, "list", null, names)]
  const [found] = checkLinearizable(history, users, { timeoutMs: 100_000 }).keys
  if (found?.verdict !== "illegal" || found.explanation?.blocked !== 10) throw new Error("the count is not blamed")
})
