/** `lockstep playground`: opens the playground in a browser, or writes it to a file. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { spawn } from "node:child_process"
import { mkdtempSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { mutantOf, openScenarios } from "../../check/models/scenario/Stepper.ts"
import { ScenarioError, Stuck } from "../../check/models/story/Parse.ts"
import { lessonName, lessonNamed } from "../../check/playground/lessonNames.ts"
import { playgroundData } from "../../check/playground/playgroundPage.ts"
import { badInput } from "../common/Ending.ts"
import { readFile } from "../common/readFile.ts"
import { json, result } from "../common/results.ts"
import { writePlayground } from "../common/writePlayground.ts"

const scenario = Argument.String("scenario").pipe(
  Argument.withDescription("scenario file to open (default: the first lesson)"),
  Argument.optional
)

const lesson = Flag.String("lesson").pipe(
  Flag.withDescription("name of the lesson to open, such as snapshots"),
  Flag.optional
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

const findLesson = Effect.fnUntraced(function*(name: string) {
  const ids = Object.keys((yield* Effect.promise(playgroundData)).lessons)
  return lessonNamed(name.replace(/^#/, ""), ids)
    ?? (yield* badInput(`--lesson: ${JSON.stringify(name)} is not one of ${ids.map(lessonName).join(", ")}`))
})

const temporaryFile = Effect.try({
  try: () => join(mkdtempSync(join(tmpdir(), "lockstep-")), "playground.html"),
  catch: (error) => badInput(`${tmpdir()}: cannot be written: ${(error as Error).message}; use --html FILE`)
})

/** The program that opens a URL, with its first arguments; none without a display. */
const opener = (): ReadonlyArray<string> => {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY } = process.env
  if (BROWSER) return [BROWSER]
  if (process.platform === "darwin") return ["open"]
  if (process.platform === "win32") return ["rundll32", "url.dll,FileProtocolHandler"]
  return DISPLAY || WAYLAND_DISPLAY ? ["xdg-open"] : []
}

/**
 * Opens a file in the user's browser. Resolves to whether a browser started. A program that still runs after a second
 * counts as one.
 */
const openInBrowser = (file: string): Promise<boolean> =>
  new Promise((resolve) => {
    const [program, ...args] = opener()
    if (program === undefined) return resolve(false)
    const child = spawn(program, [...args, pathToFileURL(file).href], { detached: true, stdio: "ignore" })
    const timer = setTimeout(resolve, 1000, true)
    const end = (code: unknown): void => {
      clearTimeout(timer)
      resolve(code === 0)
    }
    child.on("error", end).on("exit", end).unref()
  })

export const playground = Command.make(
  "playground",
  { scenario, lesson, html, json },
  (flags) =>
    Effect.gen(function*() {
      if (Option.isSome(flags.scenario) && Option.isSome(flags.lesson)) {
        return yield* badInput("give a scenario or --lesson, not both")
      }
      const opened = {
        ...Option.isSome(flags.scenario) && { scenario: yield* readScenario(flags.scenario.value) },
        ...Option.isSome(flags.lesson) && { lesson: yield* findLesson(flags.lesson.value) }
      }
      const file = Option.isSome(flags.html) ? flags.html.value : yield* temporaryFile
      yield* writePlayground(Option.some(file), () => opened, Option.isNone(flags.html))
      const isOpen = Option.isNone(flags.html) && (yield* Effect.promise(() => openInBrowser(file)))
      const line = isOpen ? `The playground is open in your browser: ${file}` : `Open this file in a browser: ${file}`
      yield* result(flags.json, { file: resolve(file), opened: isOpen }, line)
    })
)
