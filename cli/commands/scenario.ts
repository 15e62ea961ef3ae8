/** `lockstep scenario`: runs stories in plain text, and compares or rewrites their output. */
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { isSameLine } from "../../check/models/story/Notation.ts"
import { ScenarioError, Stuck } from "../../check/models/story/Parse.ts"
import { runScenario } from "../../check/models/story/Scenario.ts"
import type { Difference } from "../../check/models/story/Scenario.ts"
import { html } from "../common/html.ts"
import { readFile } from "../common/readFile.ts"
import { replaceFile } from "../common/replaceFile.ts"
import { badInput, violated } from "../common/Ending.ts"
import { json, result } from "../common/results.ts"
import { writePlayground } from "../common/writePlayground.ts"

const files = Argument.String("file").pipe(
  Argument.withDescription("scenario files (check/models/scenarios has some)"),
  Argument.variadic({ min: 1 })
)
const rewrite = Flag.Boolean("rewrite").pipe(
  Flag.withDescription("write the output that comes into the files; read the difference before you commit it"),
  Flag.withDefault(false)
)

/** A block's differing lines, those expected and those found. */
const differing = ({ expected, found, isOpen, line }: Difference): ReadonlyArray<string> => [
  isOpen === true ? `  the last commands have no "----" with their output behind it; --rewrite adds it:` : `  from line ${line}:`,
  ...expected.filter((text) => !found.some((line) => isSameLine(text, line))).map((text) => `    - ${text}`),
  ...found.filter((text) => !expected.some((line) => isSameLine(line, text))).map((text) => `    + ${text}`)
]

/** What became of one file. */
interface Ran {
  readonly file: string
  readonly differences: ReadonlyArray<Difference>
  readonly violations: ReadonlyArray<string>
  /** The file's text with the output as it is now; absent when the story couldn't go on. */
  readonly text?: string
  /** Where it couldn't, and why. */
  readonly stuck?: { readonly line: number; readonly reason: string }
}

/** Runs one file; fails when it can't be read as a scenario. */
const runFile = Effect.fnUntraced(function*(file: string, write: boolean) {
  const text = yield* readFile(file)
  const ran = yield* Effect.try({
    try: () => runScenario(text, file),
    catch: (error) => error instanceof ScenarioError ? error : new ScenarioError(file, 1, String(error))
  }).pipe(Effect.catch((error) => error instanceof Stuck ? Effect.succeed(error) : Effect.fail(badInput(error.message))))
  if (ran instanceof Stuck) {
    return { file, differences: [], violations: [], stuck: { line: ran.line, reason: ran.reason } } satisfies Ran
  }
  if (write && ran.text !== text) yield* replaceFile(file, ran.text)
  return { file, differences: write ? [] : ran.differences, violations: ran.violations, text: ran.text } satisfies Ran
})

const isGood = ({ differences, stuck, violations }: Ran): boolean =>
  differences.length + violations.length === 0 && stuck === undefined

export const scenario = Command.make("scenario", { files, rewrite, html, json }, (flags) =>
  Effect.gen(function*() {
    const all = yield* Effect.forEach(flags.files, (file) => Effect.result(runFile(file, flags.rewrite)))
    const ran: ReadonlyArray<Ran> = all.flatMap((outcome) => Result.isSuccess(outcome) ? [outcome.success] : [])
    const unreadable = all.flatMap((outcome) => Result.isFailure(outcome) ? [outcome.failure.message] : [])
    const lines = ran.flatMap((r) => [
      `${isGood(r) ? "ok" : "FAILED"}  ${r.file}`,
      ...r.differences.flatMap(differing),
      ...r.violations.map((violation) => `  ${violation}`),
      ...(r.stuck === undefined ? [] : [`  ${r.file}:${r.stuck.line}: ${r.stuck.reason}`])
    ])
    if (ran.length > 0) yield* result(flags.json, ran, lines.join("\n"))
    const shown = ran.find((r) => !isGood(r)) ?? ran[0]
    if (shown !== undefined) {
      const text = shown.text ?? (yield* readFile(shown.file))
      yield* writePlayground(flags.html, () => ({ scenario: text }))
    }
    if (unreadable.length > 0) return yield* badInput(unreadable.join("\n"))
    if (!ran.every(isGood)) return yield* violated
  }))
