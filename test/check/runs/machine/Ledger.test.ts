/** Correct replicas never violate these properties, so the tests give the ledger the events of faulty servers. */
import * as Schema from "effect/Schema"
import { expect, it } from "vitest"
import { Audit } from "../../../../check/runs/machine/Audit.ts"
import type { AnyMachine } from "../../../../check/runs/machine/Audit.ts"
import { Ledger } from "../../../../check/runs/machine/Ledger.ts"
import { Model } from "../../../../check/runs/machine/Model.ts"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"

const version = new Audit(defineMachine({
  name: "sum",
  version: 1,
  state: Schema.Number,
  command: Schema.Number,
  initial: 0,
  apply: (sum, add) => [sum + add, sum]
}) as AnyMachine)

const server = { id: "s1", version }

/** A ledger in which ticket 0 has added 1 at index 5, and ticket 1 is under way. */
const begun = () => {
  const model = new Model({ current: version, previous: undefined })
  model.begin()
  const ledger = new Ledger(model)
  const apply = (ticket: number, state: number, index: number, time = 0) =>
    ledger.applies(server, ticket, state, { index, time, version: 1 }, false)
  const answer = (ticket: number, result: number) => ledger.answered(server, ticket, { type: "returned", result })
  const refuse = (ticket: number) => ledger.answered(server, ticket, { type: "refused" })
  ledger.submit(1, "1")
  ledger.submit(1, "1")
  apply(0, 0, 5)
  return { ledger, apply, answer, refuse, read: (state: number) => ledger.read(server)(state) }
}

type Story = (calls: ReturnType<typeof begun>) => unknown

it.each<[string, string, Story]>([
  ["a command at two indexes", "AppliedOnce", ({ apply }) => apply(0, 1, 6)],
  ["a result without an application", "AppliedOnce", ({ answer }) => answer(1, 1)],
  ["the refusal of an applied command", "AppliedOnce", ({ refuse }) => refuse(0)],
  ["the application of a refused command", "AppliedOnce", ({ apply, refuse }) => [refuse(1), apply(1, 1, 6)]],
  ["a skipped command", "ReplicasAgree", ({ apply }) => apply(1, 0, 6)],
  ["two commands at one index", "ReplicasAgree", ({ apply }) => apply(1, 0, 5)],
  ["another log time", "ReplicasAgree", ({ apply }) => apply(0, 0, 5, 1)],
  ["another outcome", "Deterministic", ({ ledger }) => ledger.applied(server, 0, { type: "threw", error: "no" })],
  ["a wrong result", "Linearizable", ({ answer }) => answer(0, 1)],
  ["an error for a result", "Linearizable", ({ ledger }) => ledger.answered(server, 0, { type: "threw", message: "" })],
  ["a read that misses a completed submit", "Linearizable", ({ answer, read }) => [answer(0, 0), read(0)]],
  ["a read that is older than a completed read", "Linearizable", ({ read }) => [read(1), read(0)]],
  ["a read of a state that never was", "Linearizable", ({ read }) => read(2)]
])("%s violates %s", (_, property, story) => {
  const calls = begun()
  expect(() => story(calls)).toThrow(expect.objectContaining({ property }))
})

it("a read may miss a submit that completes meanwhile", () => {
  const { answer, ledger } = begun()
  const end = ledger.read(server)
  answer(0, 0)
  expect(() => end(0)).not.toThrow()
})
