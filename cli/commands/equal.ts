/** `lockstep equal`: the two graphs of a model, or of a user's module and its twin, and where they differ. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { aborted } from "../../check/suite/rows/Interrupt.ts"
import { fileURLToPath } from "node:url"
import { compareModel, holds, pinnedFrom } from "../../check/models/compare/checkModel.ts"
import { loadModels, modelsFile } from "../../check/models/table/load.ts"
import type { KVSpec, RaftSpec } from "../../check/models/table/Table.ts"
import { hasOwnJar } from "../../check/models/compare/TlcModel.ts"
import { badInput, honouringInterrupts, interrupted, violated } from "../common/Ending.ts"
import { progress } from "../common/progress.ts"
import { boundedModel, bounds, boundsLines, countedWithin } from "../common/bounds.ts"
import { equalProgress, liveness, withProgress } from "../common/liveness.ts"
import { shown } from "../common/models.ts"
import { replaceFile } from "../common/replaceFile.ts"
import { result } from "../common/results.ts"
import {
  builtInModel, checkFiles, findingFlags, isFile, modelOr, moduleFlags, moduleOf, noProperties, onlyFor
} from "../protocols/flags.ts"
import { grouped, seconds } from "../../check/tools/pages/text.ts"

const edges = Flag.Boolean("edges").pipe(
  Flag.withDescription(
    "compare states and labelled edges as well as their counts (default: as set in spec/models.json)"
  ),
  Flag.withDefault(false)
)

const pin = Flag.Boolean("pin").pipe(
  Flag.withDescription("if the graphs are equal, record their counts in spec/models.json"),
  Flag.withDefault(false)
)

const twin = Argument.String("twin").pipe(
  Argument.withDescription("after a module: a .ts or .js file whose default export is the module's twin"),
  Argument.optional
)

const model = modelOr("your TLA+ module")
const parameters = { model, twin, bounds, edges, pin, liveness, noProperties, ...moduleFlags, ...findingFlags }

export const equal = Command.make("equal", parameters, (flags) =>
  Effect.gen(function*() {
    if (isFile(flags.model)) {
      yield* onlyFor(builtInModel, { ...flags.bounds, edges: flags.edges, pin: flags.pin, liveness: flags.liveness })
      if (Option.isNone(flags.twin)) return yield* badInput("expected two files: lockstep equal Module.tla twin.ts")
      const [spec, options] = [moduleOf(flags.model, flags), { properties: !flags.noProperties }]
      return yield* checkFiles({ tool: "equal", spec, file: flags.twin.value, options }, flags)
    }
    if (Option.isSome(flags.twin)) return yield* badInput(`${flags.model}: expected a .tla file before the twin`)
    const { config, html, itf, library, maxStates, memory, nil, noProperties, timeout } = flags
    yield* onlyFor("a .tla file", { config, html, itf, library, maxStates, memory, nil, noProperties, timeout })
    const bounded = yield* boundedModel(flags.model, flags.bounds)
    const { own, spec } = bounded
    if (own && flags.pin) return yield* badInput(`--pin: spec/models.json has the numbers of ${spec.name} with its own bounds`)
    if (flags.pin && (yield* hasOwnJar)) return yield* badInput("--pin: pins need the default jar; unset TLA2TOOLS_JAR")
    const write = (to: Partial<RaftSpec> | Partial<KVSpec>) =>
      replaceFile(
        fileURLToPath(modelsFile),
        `${JSON.stringify(loadModels().map((m) => m.name === spec.name ? { ...m, ...to } : m), null, 2)}\n`
      )
    if (flags.liveness) {
      const raft = yield* withProgress(spec)
      const distinct = yield* equalProgress(raft, flags.json)
      if (flags.pin) yield* write({ liveness: { scope: raft.liveness?.scope ?? "deep", distinct } })
      return
    }
    const { value: found, wasInterrupted } = yield* honouringInterrupts((signal) =>
      compareModel(spec, flags.edges || spec.edges, {
        stop: aborted(signal),
        onProgress: ({ distinct, queue }) =>
          Effect.sync(() => progress(`${spec.name}: TLC has ${grouped(distinct)} states, ${grouped(queue)} to go`))
      })
    )
    progress("")
    const comparison = { ...found, typescript: { ...found.typescript, violations: countedWithin(bounded, found.typescript.violations) } }
    const { differences, tlc, typescript } = comparison
    const numbers = (of: { distinct: number; generated: number; depth: number; seconds: number }) =>
      `${grouped(of.distinct)} distinct, ${grouped(of.generated)} generated, depth ${of.depth}, ${seconds(of.seconds)}`
    const equalText = `equal: ${comparison.edges ? "numbers, states and edges" : "numbers"}`
    const verdict = holds(comparison)
      ? equalText
      : typescript.violations.length > 0
      ? `NOT COMPARED: the code violates ${typescript.violations.map((v) => v.name).join(", ")}`
      : wasInterrupted
      ? "interrupted, not compared"
      : differences.length > 0
      ? "NOT EQUAL"
      : `NOT COMPARED: TLC ended with ${tlc?.outcome ?? "nothing"} ${tlc?.violated ?? ""}`
    const lines = [
      `${spec.name}: ${verdict}`,
      ...boundsLines(bounded).map((line) => `  ${line}`),
      `  TypeScript ${numbers(typescript)}`,
      `  TLC        ${tlc === undefined ? "-" : `${numbers(tlc)}${tlc.outcome === "ok" ? "" : `, ${tlc.outcome} ${tlc.violated ?? ""}`}`}`,
      ...(tlc?.message === undefined ? [] : [`  ${tlc.message}`]),
      ...differences.flatMap((d) =>
        d.detail === undefined
          ? [`  ${d.what}`, `    TLC:        ${d.tlc}`, `    TypeScript: ${d.typescript}`]
          : [`  ${d.what}`, ...d.detail.map((line) => `    ${line}`)]
      ),
      ...typescript.violations.map((v) => shown(spec, v))
    ]
    yield* result(flags.json, comparison, lines.join("\n"))
    if (wasInterrupted) return yield* interrupted
    if (!holds(comparison)) return yield* violated
    if (flags.pin) yield* write({ pinned: pinnedFrom(comparison) })
  }))
