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
import { amount, printable, printableText } from "../../check/tools/pages/text.ts"
import { claimReports } from "../common/claimReports.ts"
import { badInput, Ending, honouringInterrupts, interrupted, undecided, violated } from "../common/Ending.ts"
import { html, writePage } from "../common/html.ts"
import { progress } from "../common/progress.ts"
import { json } from "../common/results.ts"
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
      format: undefined,
      fail: undefined,
      nil: undefined,
      keys: undefined,
      init: undefined,
      key: undefined,
      staleBound: undefined
    }, signal)
  )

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
    yield* writePage(flags.html, () => verdictPicture(nameOfAll(flags.files), verdict))
    if (beside?.ending === "badInput" || beside?.ending === "interrupted")
      return yield* new Ending({ ending: beside.ending, message: beside.message })
    if (verdict.status === "rejected" || beside?.ending === "violated")
      return yield* violated
    if (verdict.status === "nothing" || beside?.ending === "undecided")
      return yield* undecided
  }))
