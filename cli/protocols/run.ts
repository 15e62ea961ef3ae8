/** Runs a task for a command: checks its files and limits, shows progress, writes the result and sets the exit code. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { lstatSync, writeFileSync } from "node:fs"
import { printable } from "../../check/tools/pages/text.ts"
import { countsText, itfTrace, jsonOf, pageOf, textOf } from "../../check/tools/protocol/finding/index.ts"
import type { Finding } from "../../check/tools/protocol/finding/index.ts"
import { installCommands } from "../../check/tools/protocol/spec/community.ts"
import { claimReports } from "../common/claimReports.ts"
import { badInput, honouringInterrupts, interrupted, missingTool, undecided, violated } from "../common/Ending.ts"
import { exitCodeOf } from "../common/exitCodeOf.ts"
import { progress } from "../common/progress.ts"
import { outputProblem } from "../common/outputs.ts"
import { replaceFile } from "../common/replaceFile.ts"
import { result } from "../common/results.ts"
import { handleSignals } from "../common/signals.ts"
import { inputProblem, isScript, sameFileProblem } from "./files.ts"
import type { FindingFlags } from "./flags.ts"
import { inThread } from "./inThread.ts"
import { subjectOf } from "./Task.ts"
import type { ModuleFiles, Task, TaskLimits } from "./Task.ts"

const oneLine = (message: string): string => printable(message.trim().replaceAll(/\s*\n\s*/g, " "))

const refuse = (problem: string | undefined) =>
  problem === undefined ? Effect.void : Effect.fail(badInput(oneLine(problem)))

const outcomeOf = Effect.fnUntraced(function*(task: Task, limits: TaskLimits) {
  const { value: outcome, wasInterrupted } = yield* honouringInterrupts((signal) =>
    Effect.promise(() =>
      inThread(task, limits, signal, (counts) => progress(printable(`${subjectOf(task)}: ${countsText(counts)}`)))
    )
  )
  progress("")
  if (outcome.kind === "finding" || outcome.kind === "skeleton") return { outcome, wasInterrupted }
  // A terminal's Ctrl-C also ends Java, which a tool may report as a failure.
  if (wasInterrupted) return yield* interrupted
  if (outcome.kind === "defect") return yield* Effect.die(outcome.error)
  if (outcome.finding?.behaviour?.length) yield* Console.error(textOf(outcome.finding))
  // Commands to paste keep their lines.
  const message = outcome.message.split(installCommands).map(oneLine).join(installCommands)
  return yield* (outcome.kind === "badInput" ? badInput : missingTool)(message)
})

const limitsOf = Effect.fnUntraced(function*({ maxStates, memory, timeout }: FindingFlags) {
  for (const [flag, limit] of Object.entries({ timeout, memory, "max-states": maxStates })) {
    if (Option.isSome(limit) && limit.value <= 0) yield* refuse(`--${flag} ${limit.value}: expected more than 0`)
  }
  return {
    timeoutMs: Option.getOrUndefined(Option.map(timeout, (seconds) => 1000 * seconds)),
    memoryMb: Option.getOrUndefined(memory),
    maxStates: Option.getOrUndefined(maxStates)
  }
})

/** About the resident memory of a command before its search starts. */
const startMb = 200

/** Below that size, no other kind of search helps. The limit of `tlc` is that of Java's heap. */
const withAdvice = (finding: Finding, { tool }: Task, { memoryMb = Infinity }: TaskLimits): Finding =>
  finding.limit === "memoryMb" && tool !== "tlc" && memoryMb < startMb
    ? { ...finding, detail: [`the command needs about ${startMb} MiB before its search starts: raise --memory`] }
    : finding

export const check = Effect.fnUntraced(function*(task: Task, flags: FindingFlags) {
  const [html, itf] = [Option.getOrUndefined(flags.html), Option.getOrUndefined(flags.itf)]
  yield* refuse(sameFileProblem(task, html, itf))
  const limits = yield* limitsOf(flags)
  yield* claimReports(flags)
  yield* refuse(inputProblem(task))
  const { outcome, wasInterrupted } = yield* outcomeOf(task, limits)
  if (outcome.kind !== "finding") return yield* Effect.die(`${task.tool} gave no finding`)
  const finding = withAdvice(outcome.finding, task, limits)
  yield* Console.log(flags.json ? JSON.stringify(jsonOf(finding), null, 2) : textOf(finding))
  if (html !== undefined) yield* replaceFile(html, pageOf(finding))
  if (itf !== undefined) yield* replaceFile(itf, `${JSON.stringify(itfTrace(finding))}\n`)
  if (finding.verdict === "violated") return yield* violated
  if (wasInterrupted) return yield* interrupted
  if (finding.verdict !== "holds") return yield* undecided
})

/** Runs `check` outside the command line's runtime, with no flag but `--json`. The result is the exit code. */
export const checkWithDefaults = async (task: Task, json: boolean): Promise<number> => {
  await handleSignals()
  const none = Option.none()
  const flags = { html: none, itf: none, json, maxStates: none, memory: none, timeout: none }
  return exitCodeOf(await Effect.runPromiseExit(check(task, flags)))
}

const shellWord = (word: string): string => /^[\w./:=+,@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`

const equalCommand = ({ config, library, module, nil }: ModuleFiles, file: string): string => {
  const flags = Object.entries({ config: [config], library, nil: [nil] })
    .flatMap(([flag, values]) => values.flatMap((value) => value === undefined ? [] : [`--${flag}`, value]))
  return ["lockstep", "equal", module, file, ...flags].map(shellWord).join(" ")
}

export const writeTwin = Effect.fnUntraced(function*(spec: ModuleFiles, file: string, asJson: boolean) {
  const task = { tool: "twin", spec } as const
  yield* refuse(inputProblem(task) ?? outputProblem(file))
  if (!isScript(file) || !file.endsWith("ts")) yield* refuse(`${file}: expected a .ts or .mts file`)
  if (lstatSync(file, { throwIfNoEntry: false })) yield* refuse(`${file} exists: name another file after the module`)
  const limits = { timeoutMs: undefined, memoryMb: undefined, maxStates: undefined }
  const { outcome, wasInterrupted } = yield* outcomeOf(task, limits)
  if (wasInterrupted) return yield* interrupted
  if (outcome.kind !== "skeleton") return yield* Effect.andThen(Console.error(textOf(outcome.finding)), undecided)
  yield* Effect.try({
    try: () => writeFileSync(file, outcome.text, { flag: "wx" }),
    catch: (error) => badInput(`${file}: cannot be written: ${(error as Error).message}`)
  })
  const next = `write its actions, then run: ${equalCommand(spec, file)}`
  const { notes } = outcome
  const lines = [`wrote ${file}`, next, ...notes.map((note) => `note: ${printable(note)}`)]
  yield* result(asJson, { module: spec.module, file, notes }, lines.join("\n"))
})
