/** `lockstep conform`: checks the state logs of any Raft implementation against the Raft protocol. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { BadFile } from "../../check/tools/conformance/LineFile.ts"
import { judge } from "../../check/tools/conformance/judge.ts"
import type { Verdict } from "../../check/tools/conformance/judge.ts"
import { nameOfAll, verdictData, verdictPicture, verdictText } from "../../check/tools/conformance/report.ts"
import { HistoryError } from "../../check/tools/linearizability/history/History.ts"
import type { Picture } from "../../check/tools/pages/Picture.ts"
import { amount, printable, printableText } from "../../check/tools/pages/text.ts"
import { claimReports } from "../common/claimReports.ts"
import { badInput, Ending, honouringInterrupts, interrupted, undecided, violated } from "../common/Ending.ts"
import { html, writePage } from "../common/html.ts"
import { progress } from "../common/progress.ts"
import { json } from "../common/results.ts"
import { verifiedPicture } from "../common/verifiedPicture.ts"
import { defaults, verifyHistories } from "../common/verifying.ts"
import type { Verified } from "../common/verifying.ts"

const files = Argument.String("file").pipe(
  Argument.withDescription(
    "state logs of one run, in one file or one per server (plain or gzip), or - for standard input"
  ),
  Argument.variadic({ min: 1 })
)
const history = Flag.String("history").pipe(
  Flag.withDescription("client history of the same run, which is also checked, as by lockstep verify"),
  Flag.optional
)

/** So many lines are drawn. */
const drawn = 60

/** Undefined: interrupted. */
const judged = (paths: ReadonlyArray<string>, signal: AbortSignal): Effect.Effect<Verdict | undefined, Ending> =>
  Effect.tryPromise({
    try: () => judge(paths, { recent: drawn, signal, onProgress: (lines) => progress(amount(lines, "line")) }),
    catch: (error) => error
  }).pipe(Effect.catch((error) => {
    if (signal.aborted) return Effect.succeed(undefined)
    return error instanceof BadFile || error instanceof HistoryError
      ? Effect.fail(badInput(printable(error.message)))
      : Effect.die(error)
  }))

const verified = (path: string, asJson: boolean, signal: AbortSignal): Effect.Effect<Verified> =>
  Effect.promise(() =>
    verifyHistories({
      ...defaults,
      paths: [path],
      json: asJson,
      verdictOnly: false,
      model: undefined,
      level: undefined,
      format: undefined,
      fail: undefined,
      nil: undefined,
      keys: undefined,
      init: undefined,
      key: undefined,
      staleBound: undefined
    }, signal)
  )

/** The page has the results of the logs and of the history. It begins with the history if that decides the exit code. */
const pageContent = async (
  paths: ReadonlyArray<string>,
  verdict: Verdict,
  beside: Verified | undefined
): Promise<{ readonly picture: Picture; readonly report: string }> => {
  const logs = { picture: verdictPicture(nameOfAll(paths), verdict), report: verdictText(paths, verdict) }
  if (beside === undefined) return logs
  const picture = verifiedPicture(beside)
  const text = await beside.plainText?.() ?? `not checked: ${beside.message}`
  const isHistoryFirst = beside.ending !== undefined && verdict.status !== "rejected"
  const sheets = isHistoryFirst
    ? [...picture.sheets, ...logs.picture.sheets]
    : [...logs.picture.sheets, ...picture.sheets]
  const [summary, ...rest] = text.split("\n\n")
  const summaries = isHistoryFirst ? [summary, logs.report] : [logs.report, summary]
  return {
    picture: { ...picture, title: logs.picture.title, sheets },
    report: [summaries.join("\n"), ...rest].join("\n\n")
  }
}

export const conform = Command.make("conform", { files, history, html, json }, (flags) =>
  Effect.gen(function*() {
    yield* claimReports(flags)
    const { value: verdict } = yield* honouringInterrupts((signal) => judged(flags.files, signal))
    progress("")
    if (verdict === undefined) return yield* interrupted
    const beside = Option.isNone(flags.history)
      ? undefined
      : (yield* honouringInterrupts((signal) => verified(Option.getOrThrow(flags.history), flags.json, signal))).value
    if (flags.json) {
      const answers = {
        conformance: verdictData(verdict),
        ...beside?.text === undefined ? {} : { history: JSON.parse(beside.text) as unknown }
      }
      yield* Console.log(printableText(JSON.stringify(answers, null, 2)))
    } else {
      yield* Console.log(
        [verdictText(flags.files, verdict), ...beside?.text === undefined ? [] : [beside.text]].join("\n")
      )
    }
    if (Option.isSome(flags.html)) {
      const { picture, report } = yield* Effect.promise(() => pageContent(flags.files, verdict, beside))
      yield* writePage(flags.html, () => picture, report)
    }
    if (beside?.ending === "badInput" || beside?.ending === "interrupted")
      return yield* new Ending({ ending: beside.ending, message: beside.message })
    if (verdict.status === "rejected" || beside?.ending === "violated")
      return yield* violated
    if (verdict.status === "nothing" || beside?.ending === "undecided")
      return yield* undecided
  }))
