/** Grades the fifth stage, the starter's `store.ts`. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { commandLine } from "../../check/tools/driver/report/quoted.ts"
import { stages } from "../../check/tools/driver/stages/grade.ts"
import { gradeInChild } from "../../check/tools/driver/stages/gradeInChild.ts"
import { starterFiles } from "../../check/tools/driver/stages/starter.ts"
import type { FileGrade } from "../../check/tools/driver/store/gradeFile.ts"
import { storeText } from "../../check/tools/driver/store/report.ts"
import { printable } from "../../check/tools/pages/text.ts"
import { badInput, honouringInterrupts, interrupted, undecided, violated } from "../common/Ending.ts"
import { result } from "../common/results.ts"
import type { Flags } from "./flags.ts"
import { replayWords, searchOptions } from "./run.ts"
import { storeFile, storeStage } from "./storeStage.ts"

type Graded = FileGrade & { readonly raft: "own" | "example" }

/** A process that hangs has no grade. The next one has a watchdog, which names the method. */
const gradeOn = async (given: Flags, directory: string, signal: AbortSignal): Promise<FileGrade | undefined> => {
  const attempt = (hasWatchdog: boolean): Promise<FileGrade | undefined> => {
    const store = { file: resolve(storeFile(given.words)), hasWatchdog }
    return gradeInChild<FileGrade>(directory, "snapshots", { ...searchOptions(given), signal, store })
  }
  return await attempt(false) ?? attempt(true)
}

/** The student's Raft serves if it has just passed its stages, and can be loaded beside the store. */
const gradeOnSomeRaft = async (given: Flags, signal: AbortSignal): Promise<Graded | undefined> => {
  const own = Option.isNone(given.stage) ? await gradeOn(given, given.words[0]!, signal) : undefined
  if (own !== undefined) return { ...own, raft: "own" }
  // Node loads no TypeScript from node_modules, where an installed example is.
  const directory = mkdtempSync(join(tmpdir(), "lockstep-raft-"))
  try {
    for (const [name, text] of Object.entries(starterFiles(stages.length))) writeFileSync(join(directory, name), text)
    const grade = await gradeOn(given, directory, signal)
    return grade && { ...grade, raft: "example" }
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

export const gradeSessions = Effect.fnUntraced(function*(given: Flags, passed: ReadonlyArray<string>) {
  if (!given.json) yield* Console.log(`Stage ${stages.length + 1} of ${stages.length + 1}: ${storeStage}`)
  const { value: grade, wasInterrupted } = yield* honouringInterrupts((signal) =>
    Effect.promise(() => gradeOnSomeRaft(given, signal))
  )
  const fields = { stage: storeStage, passed: grade?.verdict === "passed" ? [...passed, storeStage] : passed }
  if (wasInterrupted) {
    yield* result(given.json, { ...fields, verdict: "undecided", reason: "interrupted" }, "undecided interrupted")
    return yield* interrupted
  }
  if (grade === undefined || grade.verdict === "unloadable") {
    const reason = grade?.reason ?? "it ends the process, writes to process.stdout, or never yields outside its methods"
    return yield* badInput(printable(`${storeFile(given.words)} cannot be graded: ${reason}`))
  }
  const replay = "finding" in grade ? commandLine(replayWords(given, undefined)) : undefined
  const raft = `The store ran on ${grade.raft === "own" ? "your" : "the example's"} Raft.`
  yield* result(given.json, { ...fields, ...grade, replay }, storeText(grade, raft, replay))
  if (grade.verdict !== "passed") return yield* (grade.verdict === "undecided" ? undecided : violated)
})
