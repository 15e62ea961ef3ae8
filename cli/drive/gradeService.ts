/** Grades a stage that has a file of its own, such as `store.ts`. */
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { mkdtempDisposableSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { commandLine } from "../../check/tools/driver/report/quoted.ts"
import type { FileGrade } from "../../check/tools/driver/service/gradeFile.ts"
import { stages } from "../../check/tools/driver/stages/grade.ts"
import { gradeInChild } from "../../check/tools/driver/stages/gradeInChild.ts"
import { services, type ServiceStage } from "../../check/tools/driver/stages/services.ts"
import { starterFiles } from "../../check/tools/driver/stages/starter.ts"
import { printable } from "../../check/tools/pages/text.ts"
import { badInput, honouringInterrupts, interrupted, undecided, violated } from "../common/Ending.ts"
import { result } from "../common/results.ts"
import type { Flags } from "./flags.ts"
import { replayWords, searchOptions } from "./run.ts"
import { serviceFile } from "./serviceFile.ts"

type Graded = FileGrade & { readonly raft?: "own" | "example" }

/** A process that hangs has no grade. The next one has a watchdog, which names the method. */
const gradeOn = async (
  given: Flags,
  stage: ServiceStage,
  directory: string | undefined,
  signal: AbortSignal
): Promise<FileGrade | undefined> => {
  const attempt = (hasWatchdog: boolean): Promise<FileGrade | undefined> => {
    const store = { stage, path: resolve(serviceFile(given.words, stage)), hasWatchdog }
    return gradeInChild<FileGrade>(directory, "snapshots", { ...searchOptions(given), signal, store })
  }
  return await attempt(false) ?? attempt(true)
}

/** The student's Raft serves if it has just passed its stages, and can be loaded beside the store. */
const gradeOnSomeRaft = async (given: Flags, stage: ServiceStage, signal: AbortSignal): Promise<Graded | undefined> => {
  const own = Option.isNone(given.stage) ? await gradeOn(given, stage, given.words[0]!, signal) : undefined
  if (own !== undefined) return { ...own, raft: "own" }
  // Node loads no TypeScript from node_modules, where an installed example is.
  using directory = mkdtempDisposableSync(join(tmpdir(), "lockstep-raft-"))
  for (const [name, text] of Object.entries(starterFiles(stages.length)))
    writeFileSync(join(directory.path, name), text)
  const grade = await gradeOn(given, stage, directory.path, signal)
  return grade && { ...grade, raft: "example" }
}

/** Fails unless the stage passes. With `--json`, only the last stage that is graded prints a document. */
export const gradeService = Effect.fnUntraced(
  function*(given: Flags, stage: ServiceStage, passed: ReadonlyArray<string>, isLast: boolean) {
    const service = services[stage]
    const { value: grade, wasInterrupted } = yield* honouringInterrupts((signal) =>
      Effect.promise<Graded | undefined>(() =>
        service.needsRaft ? gradeOnSomeRaft(given, stage, signal) : gradeOn(given, stage, undefined, signal)
      )
    )
    const fields = { stage, passed: grade?.verdict === "passed" ? [...passed, stage] : passed }
    if (wasInterrupted) {
      yield* result(given.json, { ...fields, verdict: "undecided", reason: "interrupted" }, "undecided interrupted")
      return yield* interrupted
    }
    if (grade === undefined || grade.verdict === "unloadable") {
      const reason = grade?.reason
        ?? "it ends the process, writes to process.stdout, or never yields outside its methods"
      return yield* badInput(printable(`${serviceFile(given.words, stage)} cannot be graded: ${reason}`))
    }
    const replay = "finding" in grade ? commandLine(replayWords(given, undefined)) : undefined
    const note = grade.raft && `The store ran on ${grade.raft === "own" ? "your" : "the example's"} Raft.`
    const text = service.text(grade, note, replay)
    if (grade.verdict === "passed" && !isLast) return given.json ? undefined : yield* Console.log(`${text}\n`)
    yield* result(given.json, { ...fields, ...grade, replay }, text)
    if (grade.verdict !== "passed") return yield* (grade.verdict === "undecided" ? undecided : violated)
  }
)
