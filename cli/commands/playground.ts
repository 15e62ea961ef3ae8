/** `lockstep playground`: opens the playground and the course in a browser, or writes them to a file or a site. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { spawn } from "node:child_process"
import { mkdtempSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { mutantOf, openScenarios } from "../../check/models/scenarios/runner/Stepper.ts"
import { ScenarioError, Stuck } from "../../check/models/scenarios/story/Parse.ts"
import type { Opened } from "../../check/playground/Data.ts"
import { lessonIds } from "../../check/playground/lessonIds.ts"
import { lessonName, lessonNamed } from "../../check/playground/lessonNames.ts"
import { playgroundPage } from "../../check/playground/playgroundPage.ts"
import { site } from "../../check/playground/site.ts"
import { claimReports } from "../common/claimReports.ts"
import { badInput } from "../common/Ending.ts"
import { readFile } from "../common/readFile.ts"
import { replaceFile } from "../common/replaceFile.ts"
import { json, result } from "../common/results.ts"
import { writePlayground } from "../common/writePlayground.ts"
import { writeSite } from "../common/writeSite.ts"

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

const siteDirectory = Flag.String("site").pipe(
  Flag.withDescription("write the playground and the manual to this directory, as a static site"),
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
  const ids = lessonIds()
  return lessonNamed(name.replace(/^#/, ""), ids)
    ?? (yield* badInput(`--lesson: ${JSON.stringify(name)} is not one of ${ids.map(lessonName).join(", ")}`))
})

const temporaryDirectory = Effect.try({
  try: () => mkdtempSync(join(tmpdir(), "lockstep-")),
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

/** Some programs that open a `file:` URL drop its fragment, so a page leads to the lesson's address. */
const redirectTo = (id: string): string => {
  const url = `playground.html#${lessonName(id)}`
  return `<!doctype html>\n<meta http-equiv="refresh" content="0; url=${url}">\n<a href="${url}">Open the lesson</a>\n`
}

/** Writes the site into a new directory, and returns the file that opens the lesson or the scenario. */
const writeTemporarySite = Effect.fnUntraced(function*(opened: Opened) {
  const directory = yield* temporaryDirectory
  yield* writeSite(directory, (yield* Effect.promise(site)).files)
  if (opened.lesson === undefined && opened.scenario === undefined) return join(directory, "playground.html")
  const start = join(directory, "start.html")
  const page = opened.lesson === undefined
    ? yield* Effect.promise(() => playgroundPage(opened, true))
    : redirectTo(opened.lesson)
  yield* replaceFile(start, page)
  return start
})

const publish = Effect.fnUntraced(function*(directory: string, asJson: boolean) {
  if (directory === "") return yield* badInput("--site needs the name of a directory")
  const { files, problems } = yield* Effect.promise(site)
  yield* writeSite(directory, files)
  for (const problem of problems) yield* Console.error(`warning: ${problem}`)
  const file = join(directory, "index.html")
  const value = { file: resolve(file), opened: false, site: resolve(directory) }
  yield* result(asJson, value, `Publish the directory ${directory}, or open this file in a browser: ${file}`)
})

export const playground = Command.make(
  "playground",
  { scenario, lesson, html, site: siteDirectory, json },
  (flags) =>
    Effect.gen(function*() {
      if (Option.isSome(flags.site)) {
        return yield* [flags.scenario, flags.lesson, flags.html].some(Option.isSome)
          ? badInput("--site takes no scenario, --lesson or --html")
          : publish(flags.site.value, flags.json)
      }
      if (Option.isSome(flags.scenario) && Option.isSome(flags.lesson)) {
        return yield* badInput("give a scenario or --lesson, not both")
      }
      yield* claimReports(flags)
      const opened = {
        ...Option.isSome(flags.scenario) && { scenario: yield* readScenario(flags.scenario.value) },
        ...Option.isSome(flags.lesson) && { lesson: yield* findLesson(flags.lesson.value) }
      }
      yield* writePlayground(flags.html, () => opened)
      const file = Option.isSome(flags.html) ? flags.html.value : yield* writeTemporarySite(opened)
      const isOpen = Option.isNone(flags.html) && (yield* Effect.promise(() => openInBrowser(file)))
      const line = isOpen ? `The playground is open in your browser: ${file}` : `Open this file in a browser: ${file}`
      yield* result(flags.json, { file: resolve(file), opened: isOpen }, line)
    })
)
