// Goal: a replay calls a finding gone only with evidence. Method: the example's bugs, present in chosen runs.
import { expect, test } from "vitest"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import { drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { beginning } from "../../../../../check/tools/driver/campaign/finding.ts"
import { replay, withRepeatability } from "../../../../../check/tools/driver/campaign/replay.ts"
import type { Finding } from "../../../../../check/tools/driver/campaign/Report.ts"
import { parseSavedRun, savedRunText } from "../../../../../check/tools/driver/report/savedRun.ts"
import { textOf } from "../../../../../check/tools/driver/report/text.ts"
import { BUGS } from "../../../../../examples/adapters/typescript/raft.ts"
import { exampleWith } from "./exampleWith.ts"

const traits = { deterministic: false }

const found = async (adapter: Adapter): Promise<Finding> => {
  const report = await drive(adapter)
  if (report.verdict !== "violated") throw new Error(`the verdict is ${report.verdict}`)
  return report.finding
}

/** An adapter with threads, whose bug shows in one of so many runs. */
const racing = (period: number): Adapter => {
  const [buggy, fixed] = [exampleWith({ bug: "unsaved-vote", traits }), exampleWith({ traits })]
  let runs = 0
  return {
    ...fixed,
    ask: (request) => {
      if (request.op === "reset") runs++
      return (runs % period === 0 ? buggy : fixed).ask(request)
    }
  }
}

test.for(BUGS)("the finding of %s is gone after the fix", async (bug) => {
  const { saved } = await found(exampleWith({ bug }))
  expect(await replay(exampleWith(), saved)).toMatchObject({ verdict: "passed", gone: saved.rule })
})

test("with threads, a repeatable finding is gone only if no attempt shows it", async () => {
  const saved = parseSavedRun(savedRunText((await found(racing(1))).saved), "run")
  expect(textOf(await replay(exampleWith({ traits }), saved), { isReplay: true }))
    .toMatch(/^passed +the finding \(votedFor\) is gone from this run: no rule was violated in 20 replays/)
  expect(await replay(racing(20), saved)).toMatchObject({ verdict: "violated", gone: undefined })
  expect(await replay(racing(1), saved, { ignore: ["votedFor"] })).toMatchObject({ verdict: "passed", gone: undefined })
  expect((await replay(exampleWith({ traits: { ...traits, restart: false } }), saved)).verdict).toBe("undecided")
})

test("with threads, the absence of a rare finding, or of one that was never measured, is undecided", async () => {
  const { saved } = await withRepeatability(await found(racing(1)), beginning(racing(3), undefined))
  const { repeatable, ...older } = saved
  expect(repeatable).toBe(false)
  for (const run of [saved, older]) expect((await replay(racing(21), run)).verdict).toBe("undecided")
})
