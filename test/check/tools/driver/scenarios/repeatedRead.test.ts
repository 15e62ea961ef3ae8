import { expect, test } from "vitest"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Reply } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { drive, pageOf, parseSavedRun, replay, savedRunText, textOf } from "../../../../../entries/drive.ts"
import { actionsOf, perform } from "../../../../../check/tools/driver/moves/actions.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { repeatedRead } from "../../../../../check/tools/driver/scenarios/repeatedRead.ts"
import { exampleWith } from "../campaign/exampleWith.ts"

const played = async (adapter: Adapter, servers = 3): Promise<readonly [isReached: boolean, reason?: string]> => {
  const run = await Run.begin(adapter, { servers, seed: 1 })
  return [await repeatedRead(run), run.finish()?.reason ?? "none"]
}

const stale = [true, expect.stringMatching(/^s1 serves read \d at index 1, without value 2 at index 2/)]

test.each([3, 5])(
  "old confirmations make a stale read among %i servers, but not in a correct Raft",
  async (servers) => {
    expect(await played(exampleWith({ bug: "repeated-read" }), servers)).toEqual(stale)
    expect(await played(exampleWith(), servers)).toEqual([true, "none"])
  }
)

test("a read without confirmations is stale over connections too", async () => {
  expect(await played(exampleWith({ bug: "unconfirmed-read", traits: { transport: "connections" } }))).toEqual(stale)
})

test("among five servers, a follower that is cut off with the old leader forwards a read", async () => {
  const run = await Run.begin(exampleWith(), { servers: 5, seed: 1 })
  await repeatedRead(run)
  const forwarded = run.transcript.findLast(({ message }) => message?.text.startsWith("ReadIndex"))!
  expect([forwarded.message!.from, forwarded.step.server, run.counts.acked]).toEqual([3, 1, 2])
  expect(forwarded.outcome.state).toMatchObject({ leader: true, term: 1 })
})

test("the scenario needs no acknowledgments", async () => {
  const { ask, close } = exampleWith({ bug: "repeated-read" })
  expect(await played({ ask: (request) => ({ ...ask(request) as Reply, acked: null }), close })).toEqual(stale)
})

test.for(["early-read", "unconfirmed-read", "repeated-read"] as const)(
  "a search finds %s, and its shrunk run is reported, saved and replayed",
  async (bug) => {
    const report = await drive(exampleWith({ bug }))
    if (report.verdict !== "violated") throw new Error(report.verdict)
    const { loss, saved, transcript, violation } = report.finding
    expect([violation.rule, loss]).toEqual(["StaleRead", undefined])
    expect(transcript.length).toBeLessThan(35)
    for (const shown of [textOf(report), pageOf(report)]) expect(shown).toMatch(/begins read \d+ at s.*serves read/s)
    const parsed = parseSavedRun(savedRunText(saved))
    expect(await replay(exampleWith({ bug }), parsed)).toMatchObject({ finding: { violation }, differsAt: undefined })
    expect((await replay(exampleWith(), parsed)).verdict).not.toBe("violated")
  }
)

test("the report names the messages that arrive again", async () => {
  const report = await drive(exampleWith({ bug: "repeated-read" }), { scenario: "repeated-read" })
  expect(textOf(report)).toMatch(/s1 receives from s2 [^\n]*ReadIndex.*s1 receives again from s2 [^\n]*ReadIndex/s)
})

test("a saved run keeps a leadership transfer", async () => {
  const report = await drive(exampleWith({ bug: "repeated-read" }), { scenario: "repeated-read" })
  if (report.verdict !== "violated") throw new Error(report.verdict)
  const setup = { servers: 3, seed: 1 }
  const [run, again] = [await Run.begin(exampleWith(), setup), await Run.begin(exampleWith(), setup)]
  await run.transfer(1, 3)
  const text = savedRunText({ ...report.finding.saved, actions: actionsOf(run) })
  await perform(again, parseSavedRun(text).actions)
  expect(again.steps).toEqual([{ op: "transfer", server: 1, to: 3 }])
  expect(() => parseSavedRun(text.replace('"server":1,"to":3', '"server":1,"to":4'))).toThrow(/to.* from 1 to 3/)
})
