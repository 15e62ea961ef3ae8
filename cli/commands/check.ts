/** `lockstep check`: the main job. */
import * as Effect from "effect/Effect"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { nameOf, verdicts } from "../../check/suite/rows/Row.ts"
import { suiteOf, tlcAvailable } from "../../check/suite/Suite.ts"
import { layerLine, summary } from "../../check/suite/Summary.ts"
import { honouringInterrupts, interrupted, missingTool, undecided, violated } from "../common/Ending.ts"
import { progress } from "../common/progress.ts"
import { progressReporter } from "../common/progressReporter.ts"
import { json, result } from "../common/results.ts"

const toggle = (name: string, description: string): Flag.Flag<boolean> =>
  Flag.Boolean(name).pipe(Flag.withDescription(description), Flag.withDefault(false))

const parameters = {
  names: Argument.String("name").pipe(
    Argument.withDescription(
      "groups of checks (layers) or single checks (rows) to run, such as labs or election (default: quick, three to five minutes)"
    ),
    Argument.variadic()
  ),
  all: toggle("all", "run every check"),
  deep: toggle("deep", "run every check, or the named ones, at full size, which takes hours"),
  requireTlc: toggle(
    "require-tlc",
    "run every check, or the named ones, with TLC on all models except those of --deep; fail without Java or TLC"
  ),
  list: toggle("list", "list every check, or the named ones, and run nothing"),
  seed: Flag.Int("seed").pipe(Flag.withDescription("seed of the random executions (default 1)"), Flag.withDefault(1)),
  json
}

export const check = Command.make(
  "check",
  parameters,
  ({ all, deep, json, list, names, requireTlc, seed }) =>
    Effect.gen(function*() {
      if (requireTlc) yield* tlcAvailable.pipe(Effect.mapError((error) => missingTool(error.message)))
      const started = performance.now()
      const byDefault = deep || requireTlc || list ? "all" : "quick"
      const wanted = all ? ["all", ...names] : names.length > 0 ? names : [byDefault]
      const output = json ? process.stderr : process.stdout
      // Plain `check` shows only its progress and its report, which fit on one screen.
      const isPlain = wanted.join() === "quick"
      const suite = (signal: AbortSignal) =>
        suiteOf(wanted, { deep, requireTlc, seed, signal, onProgress: progressReporter() }, (layer) => {
          if (isPlain && layer.every(({ status }) => status !== "failed")) return
          progress("")
          output.write(`${layerLine(layer)}\n`)
        })
      if (list) {
        const { checks } = yield* suite(AbortSignal.abort())
        const rows = checks.map(({ check, section }) => ({ section, check }))
        return yield* result(json, { rows }, rows.map(nameOf).sort().join("\n"))
      }
      if (isPlain) output.write("Checking Raft, the key-value store and the sharded store. This takes a few minutes.\n")
      const { value: { noTlc, rows }, wasInterrupted } = yield* honouringInterrupts((signal) =>
        Effect.flatMap(suite(signal), ({ noTlc, run }) => Effect.map(run, (rows) => ({ noTlc, rows })))
      )
      progress("")
      const seconds = (performance.now() - started) / 1000
      const withVerdicts = rows.map((row) => ({ ...row, shown: undefined, verdict: verdicts[row.status] }))
      yield* result(json, { rows: withVerdicts, seconds }, summary(rows, seconds, isPlain, noTlc))
      if (rows.some(({ status }) => status === "failed")) return yield* violated
      if (wasInterrupted) return yield* interrupted
      if (rows.some(({ status }) => status === "undecided")) return yield* undecided
      if (!rows.some(({ status }) => status === "ran" || status === "pinned")) {
        return yield* missingTool("nothing was checked: every selected row was skipped")
      }
    })
)
