/** `lockstep explore`: every reachable state of one or all models of the TypeScript core, or of a user's protocol. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { explore as exploreInThisThread } from "../../check/tools/explorer/Explore.ts"
import type { Options } from "../../check/tools/explorer/Result.ts"
import { exploreModelInParallel } from "../../check/models/compare/checkModel.ts"
import { boundsOf } from "../../check/models/compare/Bounds.ts"
import { brokenOpening } from "../../check/models/families/brokenOpening.ts"
import { modelOf } from "../../check/models/compare/Layer.ts"
import { claimReports } from "../common/claimReports.ts"
import { badInput, honouringInterrupts, interrupted, undecided, violated } from "../common/Ending.ts"
import { boundedModel, bounds, boundsLines, countedWithin } from "../common/bounds.ts"
import { exploreAll } from "../common/exploreAll.ts"
import { fullFlags, plainValues } from "../common/fullFlags.ts"
import { exploreProgress, liveness, withProgress } from "../common/liveness.ts"
import { modelWith, scenarioOfViolations, shown, summary } from "../common/models.ts"
import { memoryAdvice } from "../common/watchMemory.ts"
import { progress } from "../common/progress.ts"
import { result } from "../common/results.ts"
import { timeLimit } from "../common/timeLimit.ts"
import { writePlayground } from "../common/writePlayground.ts"
import { exploreFlags, exploreTask } from "../protocols/exploreFlags.ts"
import { builtInModel, checkFiles, findingFlags, isFile, modelOr, onlyFor, walkFlags, walkOptions } from "../protocols/flags.ts"
import { defaultMemoryMb } from "../protocols/Task.ts"
import { amount, grouped, seconds } from "../../check/tools/pages/text.ts"

const { audit, deadlock, fingerprints, workers } = fullFlags(exploreFlags)

const property = Flag.String("property").pipe(
  Flag.withDescription("check only this property of the named model, and search past violations of the others"),
  Flag.optional
)

const model = modelOr("a .ts or .js file whose default export is your protocol (default: all models)").pipe(Argument.optional)

const { html, json, memory, timeout: anyTimeout, ...fileFlags } = findingFlags

const timeout = anyTimeout.pipe(Flag.withDescription("time limit in seconds; the result then says how deep the search got (default: none)"))

/** In the order of the help: the common flags, those for a user's protocol, and the custom bounds. */
const parameters = { model, html, json, liveness, property, workers, timeout, memory, deadlock, fingerprints, audit, ...walkFlags, ...fileFlags, bounds }

export const explore = Command.make("explore", parameters, (flags) =>
  Effect.gen(function*() {
    const threads = Option.getOrElse(flags.workers, () => 1)
    if (threads < 1) return yield* badInput(`--workers ${threads}: expected at least 1`)
    const name = Option.getOrUndefined(flags.model)
    const forOneModel = { ...flags.bounds, liveness: flags.liveness, property: flags.property }
    if (name !== undefined && isFile(name)) {
      yield* onlyFor(builtInModel, forOneModel)
      const task = exploreTask(name, plainValues(exploreFlags, flags))
      if (typeof task === "string") return yield* badInput(task)
      return yield* checkFiles({ ...task, options: { ...task.options, ...yield* walkOptions(flags) } }, flags)
    }
    const { deadlock, fingerprints, audit, itf, maxDepth, maxStates, seed, walks } = flags
    yield* onlyFor("a .ts or .js file", { deadlock, fingerprints, audit, itf, maxDepth, maxStates, seed, walks })
    const memory = Option.getOrElse(flags.memory, () => defaultMemoryMb)
    if (memory < 1) return yield* badInput(`--memory ${memory}: expected at least 1`)
    const timeout = Option.getOrUndefined(flags.timeout)
    if (timeout !== undefined && timeout <= 0) return yield* badInput(`--timeout ${timeout}: expected more than 0`)
    yield* claimReports(flags)
    if (name === undefined) {
      yield* onlyFor("a named model, as in `lockstep explore election`", { ...forOneModel, workers: flags.workers })
      return yield* exploreAll(flags, memory, timeLimit(timeout))
    }
    const bounded = yield* boundedModel(name, flags.bounds)
    const { own, spec } = bounded
    const broken = brokenOpening(spec, modelOf)
    if (broken !== undefined) return yield* badInput(`model ${spec.name}: with these rules, ${broken.reason}`)
    if (flags.liveness || threads > 1) yield* onlyFor("a search in one thread, without --liveness", { property: flags.property })
    const checked = yield* modelWith(spec, Option.getOrUndefined(flags.property))
    const timeIsUp = timeLimit(timeout)
    if (flags.liveness) return yield* exploreProgress(yield* withProgress(spec), flags, memory, timeIsUp)
    const { value: found, wasInterrupted } = yield* honouringInterrupts((signal) => {
      const options: Options = {
        signal: AbortSignal.any([signal, timeIsUp]),
        processMemory: memory * 2 ** 20,
        onProgress: ({ generated, level, queue, states, statesPerSecond }) =>
          progress(
            `${spec.name}: level ${level}, ${grouped(states)} states, ${grouped(generated)} generated, `
              + `${grouped(queue)} to go, ${grouped(statesPerSecond)} states/s`
          )
      }
      return threads === 1
        ? Effect.promise(async () => (await exploreInThisThread(checked, options)).result)
        : exploreModelInParallel(spec, threads, options)
    })
    progress("")
    const { complete, depth, distinct, generated, labels, model, mustReach } = found
    const stopped = found.stopped === "aborted" && !wasInterrupted ? "timeout" : found.stopped
    const violations = countedWithin(bounded, found.violations)
    const unreached = complete ? mustReach.filter((m) => m.depth === undefined).map(({ name }) => name) : []
    const properties = checked.properties.map(({ name }) => name)
    const counted = `${model}: ${grouped(distinct)} distinct ${distinct === 1 ? "state" : "states"}, ${grouped(generated)} generated, depth ${depth}, ${seconds(found.seconds)}`
    const lines = [
      counted,
      ...boundsLines(bounded),
      ...(violations.length > 0 ? [] : [
        complete
          ? `${properties.length === 1 ? "1 property holds" : `all ${properties.length} properties hold`}: ${properties.join(", ")}`
          : `no violation so far of ${properties.length} ${properties.length === 1 ? "property" : "properties"}: ${properties.join(", ")}`
      ]),
      `edges: ${Object.entries(labels).map(([label, n]) => `${label} ${grouped(n)}`).join(", ")}`,
      `reached: ${mustReach.filter((m) => m.depth !== undefined).map((m) => `${m.name} at depth ${m.depth}`).join(", ")}`,
      ...(own && unreached.length > 0 ? [`not reached within these bounds: ${unreached.join(", ")}`] : []),
      ...(complete ? [] : [
        `stopped (${stopped}): ${amount(found.levels, "level")} complete, ${amount(found.queue, "state")} not expanded`
      ]),
      ...(complete || violations.length > 0 || found.levels === 0 ? [] : [
        `every state within ${amount(found.levels, "step")} of the initial state was checked`
      ]),
      ...(found.stopped === "memory" ? [memoryAdvice(memory)] : []),
      ...violations.map((v) => shown(spec, v))
    ]
    yield* result(flags.json, {
      model,
      bounds: boundsOf(spec),
      properties,
      distinct,
      generated,
      depth,
      seconds: found.seconds,
      complete,
      stopped: stopped ?? null,
      levels: found.levels,
      queue: found.queue,
      peakBytes: found.peakBytes,
      labels,
      mustReach,
      violations: violations.map((v) => ({ ...v, summary: summary(spec, v) }))
    }, lines.join("\n"))
    yield* writePlayground(flags.html, () => ({ scenario: scenarioOfViolations(spec, violations, lines.join("\n")) }))
    if (violations.length > 0) return yield* violated
    if (wasInterrupted) return yield* interrupted
    if (!complete) return yield* undecided
  }))
