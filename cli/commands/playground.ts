/** `lockstep playground`: opens the playground in a browser, or writes it to a file. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { mkdtempSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { ScenarioError, Stuck } from "../../check/models/story/Parse.ts"
import { mutantOf, openScenarios } from "../../check/models/scenario/Stepper.ts"
import { badInput } from "../common/Ending.ts"
import { openInBrowser } from "../common/openInBrowser.ts"
import { readFile } from "../common/readFile.ts"
import { json, result } from "../common/results.ts"
import { writePlayground } from "../common/writePlayground.ts"

const scenario = Argument.String("scenario").pipe(
  Argument.withDescription("scenario file to open (default: the first lesson)"),
  Argument.optional
)

const html = Flag.String("html").pipe(
  Flag.withDescription("write the playground to this file instead of opening a browser"),
  Flag.optional
)

/** The text of a scenario that the playground can open. Only the page can tell whether a mutant allows a step. */
const readScenario = Effect.fnUntraced(function*(file: string) {
  const text = yield* readFile(file)
  try {
    openScenarios(text, file)
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error
    if (!(error instanceof Stuck) || mutantOf(text) === undefined) return yield* badInput(error.message)
  }
  return text
})

const temporaryFile = Effect.try({
  try: () => join(mkdtempSync(join(tmpdir(), "lockstep-")), "playground.html"),
  catch: (error) => badInput(`${tmpdir()}: cannot be written: ${(error as Error).message}; use --html FILE`)
})

export const playground = Command.make("playground", { scenario, html, json }, (flags) =>
  Effect.gen(function*() {
    const opened = Option.isSome(flags.scenario) ? { scenario: yield* readScenario(flags.scenario.value) } : {}
    const file = Option.isSome(flags.html) ? flags.html.value : yield* temporaryFile
    yield* writePlayground(Option.some(file), () => opened)
    const isOpen = Option.isNone(flags.html) && (yield* Effect.promise(() => openInBrowser(file)))
    const line = isOpen ? `The playground is open in your browser: ${file}` : `Open this file in a browser: ${file}`
    yield* result(flags.json, { file: resolve(file), opened: isOpen }, line)
  }))
