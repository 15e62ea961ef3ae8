/** `lockstep explore`: every reachable world of a model of the TypeScript core. */
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import type { Options } from "../../check/tools/explorer/Result.ts"
import { exploreModel, exploreModelInParallel } from "../../check/models/checkModel.ts"
import { boundsOf } from "../../check/models/Bounds.ts"
import { modelOf } from "../../check/models/Layer.ts"
import { badInput, honouringInterrupts, interrupted, undecided, violated } from "../common/Ending.ts"
import { html } from "../common/html.ts"
import { boundedModel, bounds, boundsLines, countedWithin } from "../common/bounds.ts"
import { exploreProgress, liveness, withProgress } from "../common/liveness.ts"
import { modelName, scenarioOfViolations, shown, summary } from "../common/models.ts"
import { progress } from "../common/progress.ts"
import { json, result } from "../common/results.ts"
import { writePlayground } from "../common/writePlayground.ts"
import { amount, grouped, seconds } from "../../check/tools/pages/text.ts"

const workers = Flag.Int("workers").pipe(
  Flag.withDescription("number of threads; several help from about a million states (default 1)"),
  Flag.withDefault(1)
)

const memory = Flag.Int("memory").pipe(
  Flag.withDescription("memory limit of the state tables in MiB; at the limit the result is undecided (default 4096)"),
  Flag.withDefault(4096)
)

export const explore = Command.make("explore", { model: modelName, bounds, workers, memory, liveness, html, json }, (flags) =>
  Effect.gen(function*() {
    const bounded = yield* boundedModel(flags.model, flags.bounds)
    const { own, spec } = bounded
    if (flags.workers < 1) return yield* badInput(`--workers ${flags.workers}: expected at least 1`)
    if (flags.memory < 1) return yield* badInput(`--memory ${flags.memory}: expected at least 1`)
    if (flags.liveness) return yield* exploreProgress(yield* withProgress(spec), flags)
    const { value: found, wasInterrupted } = yield* honouringInterrupts((signal) => {
      const options: Options = {
        signal,
        memory: flags.memory * 2 ** 20,
        onProgress: ({ generated, level, queue, states, statesPerSecond }) =>
          progress(
            `${spec.name}: level ${level}, ${grouped(states)} states, ${grouped(generated)} generated, `
              + `${grouped(queue)} to go, ${grouped(statesPerSecond)} states/s`
          )
      }
      return flags.workers === 1
        ? Effect.map(exploreModel(spec, options), ({ result }) => result)
        : exploreModelInParallel(spec, flags.workers, options)
    })
    progress("")
    const { complete, depth, distinct, generated, labels, model, mustReach } = found
    const violations = countedWithin(bounded, found.violations)
    const unreached = complete ? mustReach.filter((m) => m.depth === undefined).map(({ name }) => name) : []
    const properties = modelOf(spec).properties.map(({ name }) => name)
    const counted = `${model}: ${grouped(distinct)} distinct ${distinct === 1 ? "state" : "states"}, ${grouped(generated)} generated, depth ${depth}, ${seconds(found.seconds)}`
    const lines = [
      counted,
      ...boundsLines(bounded),
      ...(violations.length > 0 ? [] : [
        complete
          ? `all ${properties.length} properties hold: ${properties.join(", ")}`
          : `no violation so far of ${properties.length} properties: ${properties.join(", ")}`
      ]),
      `edges: ${Object.entries(labels).map(([label, n]) => `${label} ${grouped(n)}`).join(", ")}`,
      `reached: ${mustReach.filter((m) => m.depth !== undefined).map((m) => `${m.name} at depth ${m.depth}`).join(", ")}`,
      ...(own && unreached.length > 0 ? [`not reached within these bounds: ${unreached.join(", ")}`] : []),
      ...(complete ? [] : [
        `stopped (${found.stopped}): ${amount(found.levels, "level")} complete, ${amount(found.queue, "state")} not expanded`
      ]),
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
      stopped: found.stopped ?? null,
      levels: found.levels,
      queue: found.queue,
      peakBytes: found.peakBytes,
      labels,
      mustReach,
      violations: violations.map((v) => ({ ...v, summary: summary(v) }))
    }, lines.join("\n"))
    yield* writePlayground(flags.html, () => ({ scenario: scenarioOfViolations(spec, violations) }))
    if (violations.length > 0) return yield* violated
    if (wasInterrupted) return yield* interrupted
    if (!complete) return yield* undecided
  }))
