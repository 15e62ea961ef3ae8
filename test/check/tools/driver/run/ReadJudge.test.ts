import { expect, test } from "vitest"
import { parseOutcome, parseTraits } from "../../../../../check/tools/driver/adapter/parseReply.ts"
import type { Entry, State } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { blank } from "../../../../../check/tools/driver/run/lines.ts"
import { allRules } from "../../../../../check/tools/driver/run/Violation.ts"
import { puppet } from "./Puppet.ts"
import type { Puppet } from "./Puppet.ts"

/** Index 3 is an entry of the library, and index 4 repeats a forwarded proposal. */
const log: ReadonlyArray<Entry> = [[1, 1], [1, 2], [1, null], [1, 1]]

/** s1 leads, and has committed and applied the whole log. s2 has the log, and has committed its first entry. */
const replicated = async (): Promise<Puppet> => {
  const it = await puppet({ traits: { reads: "quorum", transfer: true } })
  await it.act(1, { term: 1, vote: 1 })
  await it.act(2, { term: 1, vote: 1 })
  await it.act(1, { leader: true })
  await it.run.propose(1)
  await it.run.propose(1)
  await it.act(1, { log })
  await it.act(2, { log })
  await it.act(1, { commit: 4 }, { applied: [[1, 1], [2, 2], [4, 1]] })
  await it.act(2, { commit: 1 }, { applied: [[1, 1]] })
  return it
}

const answer = (it: Puppet, server: number, read: number, index: number, change?: Partial<State>): Promise<void> =>
  it.act(server, change, { reads: [[read, index]] })

test("a read that misses an acknowledged write is a loss", async () => {
  const it = await replicated()
  await it.act(1, {}, { acked: [2, 1] })
  await it.run.read(2)
  await answer(it, 2, 1, 1)
  const reason = "s2 serves read 1 at index 1, without value 2 at index 2, "
    + "which s1 had acknowledged before the read began"
  expect(it.run.loss).toEqual({ rule: "StaleRead", server: 2, reason, step: 14, against: 12 })
  expect(it.run.counts).toMatchObject({ reads: 1, readsAnswered: 1 })
})

test("a read that misses what an earlier read has returned is a loss", async () => {
  const it = await replicated()
  await it.act({ op: "read", server: 1, read: 1 }, {}, { reads: [[1, 4]] })
  await it.run.read(2)
  await answer(it, 2, 2, 1)
  expect(it.run.loss).toMatchObject({ against: 12, reason: expect.stringContaining("which read 1 had returned") })
})

test("a read may miss what is committed, acknowledged or read after it began", async () => {
  const it = await replicated()
  await it.run.read(2)
  await it.act({ op: "read", server: 1, read: 2 }, {}, { acked: [2] })
  await answer(it, 1, 2, 1)
  await it.act({ op: "read", server: 1, read: 3 }, {}, { reads: [[3, 4]] })
  await answer(it, 2, 1, 0)
  expect(it.run.finish()).toBeUndefined()
})

test("a read may miss entries without a new value", async () => {
  const it = await replicated()
  await it.act({ op: "read", server: 1, read: 1 }, {}, { acked: [1, 2], reads: [[1, 4]] })
  await it.run.read(2)
  await answer(it, 2, 2, 2, { commit: 2 })
  expect(it.run.finish()).toBeUndefined()
})

test("only the first reply to a read counts, and a read may get none", async () => {
  const it = await replicated()
  await it.act(1, {}, { acked: [2] })
  await it.run.read(1)
  await it.run.read(3)
  await it.act(1, {}, { reads: [[1, 2], [1, 0]] })
  expect([it.run.finish(), it.run.counts.reads, it.run.counts.readsAnswered]).toEqual([undefined, 2, 1])
})

test("a reply after a restart is judged like any other", async () => {
  const it = await replicated()
  await it.act(1, {}, { acked: [1] })
  await it.run.read(2)
  await it.act({ op: "start", server: 2 }, { commit: 0 })
  await answer(it, 2, 1, 0)
  expect(it.run.violation?.rule).toBe("StaleRead")
})

test.for<readonly [string, number, number, number, Partial<State>?]>([
  ["reads has the read 2, which nobody began at s2", 2, 2, 1],
  ["reads has the read 1, which nobody began at s1", 1, 1, 1],
  ["reads has the index 2, but the state machine of s2 has only reached index 1", 2, 1, 2],
  ["reads has the index 4, but the state machine of s2 has only reached index 1", 2, 1, 4, {
    commit: 4,
    machine: [1, 1]
  }],
  ["reads has the index 5, but the state machine of s2 has only reached index 4", 2, 1, 5, { commit: 4 }]
])("the adapter fails: %s", async ([message, server, read, index, change]) => {
  const it = await replicated()
  await it.run.read(2)
  await expect(answer(it, server, read, index, change))
    .rejects.toMatchObject({ failure: "nonsense", message: expect.stringContaining(message) })
})

test("an index may exceed the state machine's by entries that it never receives", async () => {
  const it = await replicated()
  await it.run.read(2)
  await it.act(2, { commit: 3, machine: [2, 3] }, { applied: [[2, 2]], reads: [[1, 3]] })
  expect(it.run.finish()).toBeUndefined()
})

test.for([7, [7], [[7]], [[0, 1]], [[1, -1]], [[1, "2"]]].map((reads) => ({ reads })))("%j is malformed", (reply) => {
  expect(() => parseOutcome({ state: blank, ...reply }, 3)).toThrow(/^reads(\[0])? is .*, and must be [^\n]+$/)
})

test.for([{ reads: true }, { reads: "lease" }, { transfer: 1 }, { recoveryMs: -1 }])(
  "the trait %j is refused",
  (it) => {
    const traits = { electionTimeoutMs: 300, heartbeatMs: 50, transport: "calls", restart: true, ...it }
    expect(() => parseTraits({ traits })).toThrow(`traits.${Object.keys(it)[0]} is`)
  }
)

test("reads and transfers need their traits, a new number and another server", async () => {
  const [{ run: plain }, { run }] = [await puppet(), await replicated()]
  expect([await plain.read(1), await plain.transfer(1, 2)]).toEqual([false, false])
  expect([await run.read(1), await run.do({ op: "read", server: 2, read: 1 })]).toEqual([true, false])
  expect([await run.transfer(1, 2), await run.transfer(1, 1), await run.transfer(1, 4)]).toEqual([true, false, false])
})

test("an ignored stale read does not hide a history that is not linearizable", async () => {
  const unordered = "NotLinearizable"
  const { act, run } = await puppet({ traits: { reads: "quorum" }, aside: allRules.filter((it) => it !== unordered) })
  await run.propose(1)
  await act(1, { log: [[1, null], [1, 1]], commit: 2 }, { acked: [1] })
  await act({ op: "read", server: 2, read: 1 }, {}, { reads: [[1, 0]] })
  await run.propose(1)
  await act(2, { log: [[1, 2]], commit: 1 }, { acked: [2] })
  expect([run.loss?.rule, run.finish()?.rule]).toEqual(["StaleRead", unordered])
})
