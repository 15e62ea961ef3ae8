/** Coverage: every branch of the code, every guard of the specification. */
import * as Effect from "effect/Effect"
import { codeCoverage, sourcesAreHere } from "../../runs/coverage/CodeCoverage.ts"
import { specCoverage } from "../../runs/coverage/SpecCoverage.ts"
import { raftModels } from "../../models/table/load.ts"
import type { RaftSpec } from "../../models/table/Table.ts"
import { projectJar } from "../../models/compare/TlcModel.ts"
import { aborted } from "./Interrupt.ts"
import { row } from "./Row.ts"
import { scaled } from "./Options.ts"
import type { SuiteOptions } from "./Options.ts"
import { grouped } from "../../tools/support/figures.ts"

export const codeCoverageRow = ({ signal }: SuiteOptions) =>
  row("coverage", "branches of src/raft and src/kv", Effect.gen(function*() {
    if (!sourcesAreHere) return { status: "skipped", found: "needs the sources" }
    const found = yield* Effect.tryPromise({ try: () => codeCoverage(signal), catch: (error) => error as Error }).pipe(
      Effect.catch((error) => signal.aborted ? Effect.succeed(undefined) : Effect.fail(error))
    )
    if (found === undefined) return { status: "stopped", found: "interrupted" }
    const { blocks, exceptions, faults, files } = found
    return faults.length === 0
      ? { status: "ran", found: `all of ${grouped(blocks)} blocks in ${files} files, with ${exceptions} exception` }
      : { status: "failed", found: faults[0]!, detail: faults.join("\n") }
  }))

/** The models that have the settings of one of these are covered, for each kind of settings takes a run of TLC. */
const representatives = { minutes: ["byte-window", "chunks", "figure-8", "returning-server", "window"], ci: ["byte-window", "chunks", "figure-8", "returning-server", "window", "install"] }

const modelsToCover = (options: SuiteOptions): ReadonlyArray<RaftSpec> => {
  const { deep } = options
  const all = raftModels()
  const names = scaled(options, representatives.minutes, representatives.ci, [])
  const settings = all.filter(({ name }) => names.includes(name)).map((spec) => JSON.stringify(spec.settings))
  return all.filter((spec) =>
    deep || (spec.edges && spec.scope === "check" && settings.includes(JSON.stringify(spec.settings)))
  )
}

export const specCoverageRow = (options: SuiteOptions) =>
  row("coverage", "guards of the specification", Effect.gen(function*() {
    const found = yield* specCoverage(modelsToCover(options), { all: options.deep, jar: yield* projectJar })
      .pipe(Effect.raceFirst(Effect.as(aborted(options.signal), undefined)))
    if (found === undefined) return { status: "stopped", found: "interrupted" }
    const { bothWays, executed, guards, hidden, missing, modelled } = found
    const figures = `${bothWays} of ${guards} guards both true and false, all that models reach (${hidden.length} not reported by TLC); `
      + `${grouped(executed)} steps of executions, ${grouped(modelled)} of models`
    return missing.length === 0
      ? { status: "ran", found: figures }
      : { status: "failed", found: missing[0]!, detail: missing.join("\n") }
  }))
