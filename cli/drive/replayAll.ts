/** Replays each saved run of a directory, as regression tests. */
import * as Effect from "effect/Effect"
import { readdirSync } from "node:fs"
import { join } from "node:path"
import { replay } from "../../check/tools/driver/campaign/replay.ts"
import type { Report } from "../../check/tools/driver/campaign/Report.ts"
import { textOf } from "../../check/tools/driver/report/text.ts"
import type { Rule } from "../../check/tools/driver/run/Violation.ts"
import { amount, printable } from "../../check/tools/pages/text.ts"
import { badInput, interrupted, undecided, violated } from "../common/Ending.ts"
import { progress } from "../common/progress.ts"
import { result } from "../common/results.ts"
import type { Flags } from "./flags.ts"
import { failureEnding, readSavedRun, replayWords, withAdapter } from "./run.ts"

type Replayed = Report & { readonly file: string }

const worstFirst = ["violated", "failed", "undecided"] as const

/** A pass takes one line, and any other verdict has its whole report. */
const replayedText = (given: Flags, report: Replayed): string => {
  const text = textOf(report, { isReplay: true, replay: replayWords(given, report.file) })
  return `${printable(report.file)}: ${report.verdict === "passed" ? text.split("\n", 1)[0] : `${text}\n`}`
}

export const replayAll = Effect.fnUntraced(function*(given: Flags, directory: string) {
  const names = yield* Effect.try({
    try: () => readdirSync(directory),
    catch: (error) => badInput(printable(`${directory}: cannot be read: ${(error as Error).message}`))
  })
  const files = names.filter((name) => name.endsWith(".json")).sort().map((name) => join(directory, name))
  if (files.length === 0) return yield* badInput(printable(`${directory}: the directory has no saved run (*.json)`))
  const runs = yield* Effect.forEach(files, readSavedRun)
  const reports: Array<Replayed> = []
  const { wasInterrupted } = yield* withAdapter(given, async (adapter, signal) => {
    for (const [n, file] of files.entries()) {
      progress(`replaying ${printable(file)}`)
      reports.push({ file, ...await replay(adapter, runs[n]!, { ignore: given.ignore as Array<Rule>, signal }) })
    }
  })
  const worst = worstFirst.flatMap((verdict) => reports.filter((report) => report.verdict === verdict))[0]
  if (worst?.verdict === "failed" && worst.failure.failure === "missing") return yield* failureEnding(worst.failure)
  const passed = reports.filter(({ verdict }) => verdict === "passed").length
  const total = `${passed} of ${amount(files.length, "saved run")} passed.`
  const verdict = worst?.verdict ?? (wasInterrupted ? "undecided" : "passed")
  const text = [...reports.map((report) => replayedText(given, report)), total].join("\n")
  yield* result(given.json, { verdict, reports }, text)
  if (wasInterrupted) return yield* interrupted
  if (worst?.verdict === "failed") return yield* failureEnding(worst.failure)
  if (worst !== undefined) return yield* (worst.verdict === "violated" ? violated : undecided)
})
