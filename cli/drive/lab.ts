/** `lockstep drive DIRECTORY` for a Go solution of the MIT lab: builds its adapter, and says what was assumed. */
import * as Effect from "effect/Effect"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { BadDraft, buildLab, MissingGo } from "../../check/tools/driver/lab/build.ts"
import type { Built } from "../../check/tools/driver/lab/build.ts"
import { LabError, readLab } from "../../check/tools/driver/lab/Lab.ts"
import type { Lab } from "../../check/tools/driver/lab/Lab.ts"
import { hasSlowService, stateFile } from "../../check/tools/driver/lab/overlay.ts"
import { printable } from "../../check/tools/pages/text.ts"
import { badInput, honouringInterrupts, interrupted, missingTool } from "../common/Ending.ts"
import type { Ending } from "../common/Ending.ts"
import { progress } from "../common/progress.ts"
import type { Flags } from "./flags.ts"

const notes = (lab: Lab, { draft, measurement, misfit }: Built, file: string): ReadonlyArray<string> => [
  draft === undefined
    ? `${file} reads the state.`
    : `This draft reads the state. If a name is wrong, save a corrected copy as ${file}.\n\n${draft}`,
  `Lab of ${lab.year}: election timeout up to ${measurement.electionTimeoutMs} ms, heartbeat every ${measurement.heartbeatMs} ms.`,
  ...misfit === undefined ? [] : [
    `Random numbers are not seeded: the edit of ${misfit} does not fit this version of Go.`,
    "A seed may not repeat a run, and a replay may be `undecided`."
  ],
  ...measurement.timed ? [] : ["The timeouts are guesses: no leader, heartbeat or second election was observed."],
  ...measurement.restart ? [] : ["Persistence is not judged: the Raft saves nothing, or NoRestarts is set."],
  ...measurement.compact ? [] : ["Snapshots are not judged: Snapshot is missing or has no effect."],
  ...hasSlowService(lab) ? [] : ["A slow service is not judged: it needs a Raft whose mutexes are those of sync."]
]

const refusal = (error: unknown, file: string): Effect.Effect<never, Ending> => {
  if (error instanceof MissingGo) return Effect.fail(missingTool(printable(error.message)))
  if (error instanceof BadDraft) {
    process.stderr.write(`${error.draft}\n`)
    return Effect.fail(badInput(`check the draft above, and save it as ${file}: ${printable(error.message)}`))
  }
  const isInput = error instanceof LabError || error instanceof Error && "syscall" in error
  return isInput ? Effect.fail(badInput(printable(error.message))) : Effect.die(error)
}

/** The flags with the lab's adapter, which exists until the scope ends. */
export const withLabAdapter = Effect.fnUntraced(function*(given: Flags) {
  const [path, extra] = given.words
  if (extra !== undefined) return yield* badInput(printable(`${extra}: a lab takes no arguments; put flags before --`))
  const file = printable(join(path!, stateFile))
  const attempt = <A>(action: () => A): Effect.Effect<A, Ending> =>
    Effect.try({ try: action, catch: (error) => error }).pipe(Effect.catch((error) => refusal(error, file)))
  const lab = yield* attempt(() => readLab(path!))
  const scratch = yield* Effect.acquireRelease(
    attempt(() => mkdtempSync(resolve(tmpdir(), "lockstep-lab-"))),
    (directory) => Effect.sync(() => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }))
  )
  progress("building and measuring the lab")
  const { value: built, wasInterrupted } = yield* honouringInterrupts((signal) =>
    Effect.tryPromise({
      try: () => buildLab(lab, scratch, signal).finally(() => progress("")),
      catch: (error) => error
    })
      .pipe(Effect.catch((error) => signal.aborted ? Effect.fail(interrupted) : refusal(error, file)))
  )
  if (wasInterrupted) return yield* interrupted
  process.stderr.write(`${notes(lab, built, file).join("\n")}\n\n`)
  return { ...given, adapter: built.command }
})
