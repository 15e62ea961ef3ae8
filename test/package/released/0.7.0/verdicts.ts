// Races that 0.7.0 decides, the call that it blames, and a procedure that reads its budget.
import { checkLinearizable, sequential } from "lockstep/linearizability"
import type { Json, Model, Operation } from "lockstep/linearizability"

/** The released programs compile without Node's types, so this stands in for `node:test`. */
const test = async (name: string, holds: boolean): Promise<void> => console.log(`${holds ? "ok" : "FAILED"}: ${name}`)

const members = sequential([] as ReadonlyArray<number>, {
  add: (all, id: number) => [[...all, id], null],
  remove: (all, id: number) => [all.filter((other) => other !== id), null],
  list: (all) => [all, { all }]
})

const call = (client: number, op: string, value: Json, at: number, output: Json = null): Operation => ({
  client,
  op,
  key: "k",
  value,
  call: at,
  return: at + 5,
  output
})

const races = (ids: ReadonlyArray<number>, all: ReadonlyArray<number>): ReadonlyArray<Operation> => [
  ...ids.flatMap((id) => [call(0, "add", id, 10 * id), call(1, "remove", id, 10 * id + 1)]),
  call(0, "list", null, 1000, { all })
]

const ids = Array.from({ length: 40 }, (_, id) => id)
await test("each add wins its race", checkLinearizable(races(ids, ids), members).verdict === "ok")

const [key] = checkLinearizable(races([1, 2], [3]), members).keys
await test("a wrong listing is blamed", key?.verdict === "illegal" && key.explanation?.blocked === 4)

export const givesUp: Model = {
  ...members,
  procedure: () => (_, { expansions }) => ({ verdict: "unknown", reason: expansions === undefined ? "memory" : "time" })
}
