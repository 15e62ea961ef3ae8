// Goal: a cluster must recover without further writes, and then answer reads. Method: variants of the example.
import { expect, test } from "vitest"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Reply, Traits } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { replay } from "../../../../../check/tools/driver/campaign/replay.ts"
import { parseSavedRun, savedRunText } from "../../../../../check/tools/driver/report/savedRun.ts"
import { textOf } from "../../../../../check/tools/driver/report/text.ts"
import { exampleWith } from "../campaign/exampleWith.ts"
import { exampleAs, original } from "./variants.ts"

const quick = { recoveryMs: 3000, compact: false }
const search = { runs: 16, steps: 40, scenario: "none" }

/** A leader's heartbeats carry no entries. */
const emptyHeartbeats = (): Adapter =>
  exampleAs({
    tick(ms) {
      Object.assign(this, { entriesAfter: () => [] })
      original.tick.call(this, ms)
      Reflect.deleteProperty(this, "entriesAfter")
    }
  }, quick)

/** The servers answer only the reads that `answers` selects. */
const answering = (answers: (isLeader: boolean, read: number) => boolean, traits: Partial<Traits>): Adapter => {
  const example = exampleWith({ traits: { ...quick, ...traits } })
  return {
    ...example,
    ask: (request) => {
      const reply = example.ask(request) as Reply
      return { ...reply, reads: reply.reads?.filter(([read]) => answers(reply.state!.leader, read)) }
    }
  }
}

test.for(
  [
    ["followers catch up only with the next write", emptyHeartbeats(), /no new value .* no further write/],
    ["followers answer no read", answering((isLeader) => isLeader, { followerReads: true }), /answers? no read/],
    ["no server answers a read", answering(() => false, { followerReads: false }), /answer no read/]
  ] as const
)("a cluster is stuck if %s", async ([, adapter, reason]) => {
  const report = await drive(adapter, search)
  if (report.verdict !== "violated") expect.unreachable(report.verdict)
  const { violation } = report.finding
  expect(violation).toMatchObject({ rule: "Stuck", reason: expect.stringMatching(reason) })
  const saved = parseSavedRun(savedRunText(report.finding.saved), "run.json")
  expect(await replay(adapter, saved)).toMatchObject({ finding: { violation } })
  expect((await replay(exampleWith(), saved)).verdict).toBe("passed")
  // A file without the field `idle` keeps its meaning.
  const { losesAll, servers } = saved.calm!
  expect((await replay(adapter, { ...saved, calm: { losesAll, servers } })).verdict).toBe("passed")
})

test("only the leader needs to answer reads without the trait followerReads, and the report says so", async () => {
  const report = await drive(answering((isLeader) => isLeader, { followerReads: false }), search)
  expect(report).toMatchObject({ verdict: "passed", summary: { recovery: { recovered: 16 } } })
  expect(textOf(report)).toContain('no trait "followerReads"')
})

test("a server may drop some reads", async () => {
  const report = await drive(answering((_, read) => read % 7 === 0, { followerReads: true }), search)
  expect(report).toMatchObject({ verdict: "passed", summary: { recovery: { recovered: 16 } } })
})
