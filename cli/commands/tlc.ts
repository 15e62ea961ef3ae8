/** `lockstep tlc`: checks a model or a user's module with TLC, on one machine or distributed, or saves a model as files. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { availableParallelism } from "node:os"
import { join } from "node:path"
import { aborted } from "../../check/suite/rows/Interrupt.ts"
import { layerOf } from "../../check/models/compare/Layer.ts"
import type { AnyWorld } from "../../check/models/scenarios/runner/ModelRunLayers.ts"
import { counterexampleText } from "../../check/models/counterexample/counterexampleText.ts"
import { saveModel } from "../../check/models/compare/ExportModel.ts"
import { serveModel } from "../../check/models/compare/DistributedModel.ts"
import type { ModelSpec } from "../../check/models/table/Table.ts"
import { projectJar, tlcModel } from "../../check/models/compare/TlcModel.ts"
import { conflictIn } from "../../check/tools/protocol/check/method.ts"
import { joinServer } from "../../check/tools/tlc/distributed/Join.ts"
import { serverAddress, usualPort } from "../../check/tools/tlc/distributed/Main.ts"
import { newsLines } from "../../check/tools/tlc/distributed/Serve.ts"
import type { DistributedResult } from "../../check/tools/tlc/distributed/Serve.ts"
import type { Progress } from "../../check/tools/tlc/Report.ts"
import { textOf } from "../../src/wire/Address.ts"
import type { Address } from "../../src/wire/Address.ts"
import { claimReports } from "../common/claimReports.ts"
import { badInput, honouringInterrupts, interrupted, undecided, violated } from "../common/Ending.ts"
import { boundedModel, bounds, boundsLines } from "../common/bounds.ts"
import type { Bounded } from "../common/bounds.ts"
import { scenarioOfWorlds } from "../common/models.ts"
import { progress } from "../common/progress.ts"
import { result } from "../common/results.ts"
import { writePlayground } from "../common/writePlayground.ts"
import { builtInModel, checkFiles, findingFlags, flagOf, isFile, modelOr, moduleFlags, moduleOf, onlyFor, walkFlags, walkOptions } from "../protocols/flags.ts"
import { grouped, seconds } from "../../check/tools/pages/text.ts"

const workers = Flag.Int("workers").pipe(
  Flag.withDescription(
    "number of TLC threads; with several, the reported depth may vary (default 1; with --join, one per core)"
  ),
  Flag.optional
)

const save = Flag.String("save").pipe(
  Flag.withDescription(
    "write the model's TLA+ module, configuration and dependencies to this directory instead of running TLC"
  ),
  Flag.optional
)

const distributed = Flag.Boolean("distributed").pipe(
  Flag.withDescription("run distributed TLC: wait for workers, started on any machine with lockstep tlc --join"),
  Flag.withDefault(false)
)

const listen = Flag.String("listen").pipe(
  Flag.withDescription(
    `HOST[:PORT] on which --distributed accepts workers, without authentication (default 127.0.0.1:${usualPort})`
  ),
  Flag.optional
)

const joined = Flag.String("join").pipe(
  Flag.withDescription("run as a worker for the --distributed server at HOST[:PORT]; takes no model"),
  Flag.optional
)

const worldsOf = (spec: ModelSpec, found: DistributedResult): ReadonlyArray<AnyWorld> => {
  const { worldOf } = layerOf(spec)
  return (found.counterexample?.states ?? []).map(({ variables }) => worldOf(variables))
}

/** The counterexample, told like one of ours. */
const counterexample = (spec: ModelSpec, found: DistributedResult): ReadonlyArray<string> => {
  if (found.counterexample === undefined) return []
  return [counterexampleText(spec, worldsOf(spec, found), `${spec.name} violates ${found.violated ?? (found.outcome === "error" ? "nothing: TLC could not go on" : "a property")} in TLC`, found.violated)]
}

/** The last step, which is all that there is of a counterexample in the distributed mode: state by state. */
const lastStep = (spec: ModelSpec, found: DistributedResult): ReadonlyArray<string> => {
  const { worldLines, worldOf } = layerOf(spec)
  return (found.counterexample?.states ?? []).map(({ variables }, n) =>
    [n === 0 ? "before" : "after", ...worldLines(worldOf(variables)).map((line) => `  ${line}`)].join("\n")
  )
}

const addressIn = (flag: string, text: string) => {
  const address = serverAddress(text)
  return address === undefined ? Effect.fail(badInput(`--${flag} ${text}: expected HOST or HOST:PORT`)) : Effect.succeed(address)
}

/** `lockstep tlc --join`. */
const work = Effect.fnUntraced(function*(server: Address, threads: number, asJson: boolean) {
  const jar = yield* projectJar
  const { wasInterrupted } = yield* honouringInterrupts((signal) =>
    Effect.raceFirst(joinServer({ jar, server, threads, onNews: (line) => console.error(line) }), aborted(signal))
  )
  if (wasInterrupted) return yield* interrupted
  yield* result(asJson, { server: textOf(server), threads }, `the server at ${textOf(server)} has finished; see its output for the result`)
})

/** `lockstep tlc MODEL --save`. */
const saveFiles = Effect.fnUntraced(function*({ spec }: Bounded, dir: string, asJson: boolean) {
  const module = yield* saveModel(spec, dir).pipe(
    Effect.catchTag("PlatformError", (error) => Effect.fail(badInput(`${dir}: cannot be written: ${error.message}`)))
  )
  const written = `wrote ${join(dir, module)}.tla, its configuration ${module}.cfg, and the modules that it needs`
  const command = `java -cp tla2tools.jar tlc2.TLC -config ${module}.cfg ${module}.tla`
  yield* result(asJson, { model: spec.name, dir, module }, `${written}\nto run it in that directory, with TLC's jar: ${command}`)
})

const model = modelOr("your TLA+ module").pipe(Argument.optional)

export const tlc = Command.make(
  "tlc",
  { model, workers, save, distributed, listen, join: joined, ...walkFlags, ...moduleFlags, ...findingFlags, bounds },
  (flags) =>
    Effect.gen(function*() {
      const threads = Option.getOrUndefined(flags.workers)
      if (threads !== undefined && threads < 1) return yield* badInput(`--workers ${threads}: expected at least 1`)
      if (Option.isSome(flags.model) && isFile(flags.model.value)) {
        if (Option.isSome(flags.join)) return yield* badInput("--join takes no model: the server supplies it")
        yield* onlyFor(builtInModel, { ...flags.bounds, save: flags.save })
        const [listen, maxStates] = [Option.getOrUndefined(flags.listen), Option.getOrUndefined(flags.maxStates)]
        const options = { workers: threads ?? 1, distributed: flags.distributed, listen, ...yield* walkOptions(flags) }
        const conflict = conflictIn({ ...options, maxStates }, flagOf)
        if (conflict !== undefined) return yield* badInput(conflict)
        const spec = moduleOf(flags.model.value, flags)
        return yield* checkFiles({ tool: "tlc", spec, options }, flags)
      }
      const { config, itf, library, maxDepth, maxStates, memory, nil, seed, timeout, walks } = flags
      yield* onlyFor("a .tla file", { config, itf, library, maxStates, memory, nil, timeout, walks, seed, maxDepth })
      if (Option.isSome(flags.join)) {
        if (Option.isSome(flags.model)) return yield* badInput("--join takes no model: the server supplies it")
        return yield* work(yield* addressIn("join", flags.join.value), threads ?? availableParallelism(), flags.json)
      }
      if (Option.isNone(flags.model)) return yield* badInput("a model name is required (lockstep models lists them)")
      const bounded = yield* boundedModel(flags.model.value, flags.bounds)
      const { spec } = bounded
      if (Option.isSome(flags.save)) return yield* saveFiles(bounded, flags.save.value, flags.json)
      yield* claimReports(flags)
      if (Option.isSome(flags.listen) && !flags.distributed) return yield* badInput("--listen goes with --distributed")
      if (threads !== undefined && flags.distributed) return yield* badInput("--workers: with --distributed, each worker sets its own number of threads")
      const address = yield* addressIn("listen", Option.getOrElse(flags.listen, () => "127.0.0.1"))
      const lineOf = newsLines(spec.name, address)
      const { value: found, wasInterrupted } = yield* honouringInterrupts((signal) => {
        const options = {
          stop: aborted(signal),
          onProgress: ({ depth, distinct, generated, queue }: Progress) =>
            Effect.sync(() =>
              progress(
                `${spec.name}: level ${depth}, ${grouped(distinct)} states, ${grouped(generated)} generated, ${grouped(queue)} to go`
              )
            )
        }
        return flags.distributed
          ? serveModel(spec, address, { ...options, onNews: (news) => console.error(lineOf(news)) })
          : tlcModel(spec, { ...options, workers: threads ?? 1 })
      })
      progress("")
      const { depth, distinct, generated, outcome } = found
      const told = flags.distributed ? lastStep(spec, found) : counterexample(spec, found)
      const verdict = outcome === "ok" && found.graveWarning !== undefined ? "undecided" : outcome
      const counted = `${spec.name}: ${verdict}${found.violated === undefined ? "" : ` ${found.violated}`}, ${grouped(distinct)} distinct states, `
        + `${grouped(generated)} generated, depth ${depth}, ${seconds(found.seconds)}`
      const lines = [
        counted,
        ...boundsLines(bounded),
        ...(found.message === undefined ? [] : [found.message]),
        ...told,
        ...(found.warnings ?? []).map((warning) => `warning: ${warning}`)
      ]
      yield* result(flags.json, { model: spec.name, ...found }, lines.join("\n"))
      // A distributed run has only the last step of a counterexample.
      const behaviour = flags.distributed ? [] : worldsOf(spec, found)
      yield* writePlayground(flags.html, () => ({ scenario: scenarioOfWorlds(spec, behaviour, counted) }))
      if (wasInterrupted) return yield* interrupted
      if (verdict === "undecided" || outcome === "stopped") return yield* undecided
      if (outcome !== "ok") return yield* violated
    })
)
