/** `lockstep validate`: are these traces behaviours of the specification? */
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { aborted } from "../../check/suite/rows/Interrupt.ts"
import { projectJar } from "../../check/models/compare/TlcModel.ts"
import { mergeTraces } from "../../check/runs/trace/merge.ts"
import { readTrace } from "../../check/runs/trace/TraceReader.ts"
import { validateTraces } from "../../check/runs/trace/validate.ts"
import { badInput, honouringInterrupts, interrupted, violated } from "../common/Ending.ts"
import { progress } from "../common/progress.ts"
import { readFile } from "../common/readFile.ts"
import { json, result } from "../common/results.ts"
import { amount, grouped } from "../../check/tools/pages/text.ts"

const files = Argument.String("trace").pipe(
  Argument.withDescription("trace files (format: docs/reference/formats.md)"),
  Argument.variadic({ min: 1 })
)

const merge = Flag.Boolean("merge").pipe(
  Flag.withDescription("merge the files, which are the per-server traces of one run (lockstep serve --trace)"),
  Flag.withDefault(false)
)

/** What was found under a name; or the command ends with what is wrong with it. */
const orBadInput = <A>(found: Result.Result<A, { readonly message: string }>) =>
  Effect.fromResult(Result.mapError(found, ({ message }) => badInput(message)))

export const validate = Command.make("validate", { files, merge, json }, (flags) =>
  Effect.gen(function*() {
    const texts = yield* Effect.forEach(flags.files, (file) => Effect.map(readFile(file, { mayBeTorn: flags.merge }), (text) => ({ file, text })))
    const whole = flags.merge ? [{ file: "merged", text: yield* orBadInput(mergeTraces(texts)) }] : texts
    const traces = yield* Effect.forEach(whole, ({ file, text }) => orBadInput(readTrace(text, file)))
    const jar = yield* projectJar
    // Nothing is known before TLC has ended: an interrupt ends it, and leaves no verdict.
    const { value: found } = yield* honouringInterrupts((signal) =>
      validateTraces(traces, {
        jar,
        onProgress: (done) => Effect.sync(() => progress(`${grouped(done.lines)} of ${grouped(done.of)} events`))
      }).pipe(Effect.raceFirst(Effect.as(aborted(signal), undefined)))
    )
    progress("")
    if (found === undefined) return yield* interrupted
    const { distinctSteps, lines, verdicts } = found
    const text = [
      ...verdicts.map((v, n) => v.status === "accepted" ? `accepted  ${whole[n]!.file}: ${amount(v.lines, "step")}` : `REJECTED  ${v.message}`),
      `${amount(lines, "step")}, ${grouped(distinctSteps)} different ones`
    ]
    yield* result(flags.json, { traces: verdicts.map((v, n) => ({ file: whole[n]!.file, ...v })), lines, distinctSteps }, text.join("\n"))
    if (verdicts.some((v) => v.status === "rejected")) return yield* violated
  }))
