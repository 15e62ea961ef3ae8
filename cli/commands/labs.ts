/** `lockstep labs`: the scenarios of the MIT labs, the papers and other implementations, on virtual time. */
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { labs as allLabs, runLabs } from "../../check/runs/labs/run.ts"
import { isNamed } from "../../check/runs/labs/testNames.ts"
import { badInput, honouringInterrupts, interrupted, violated } from "../common/Ending.ts"
import { progress } from "../common/progress.ts"
import { json, result } from "../common/results.ts"
import { seconds, table } from "../../check/tools/pages/text.ts"

const only = Flag.String("only").pipe(
  Flag.withDescription("ID or test name of a scenario to run, in any letter case; repeatable (default: all)"),
  Flag.between(0, Infinity)
)
const seed = Flag.Int("seed").pipe(
  Flag.withDescription("first seed; the same seed gives the same runs (default 1)"),
  Flag.withDefault(1)
)
const runs = Flag.Int("runs").pipe(
  Flag.withDescription("number of seeds per scenario (default 1)"),
  Flag.withDefault(1)
)

export const labs = Command.make("labs", { only, seed, runs, json }, (flags) =>
  Effect.gen(function*() {
    const ids = [...new Set(allLabs.map(({ id }) => id))]
    const unknown = flags.only.find((name) => !allLabs.some((lab) => isNamed(lab, name)))
    if (unknown !== undefined) return yield* badInput(`no scenario ${unknown}: give a test's name, such as TestBackup2B or Figure8Unreliable, or an id (${ids.join(", ")})`)
    for (const [name, value, most] of [["seed", flags.seed, 2 ** 32], ["runs", flags.runs, 1e6]] as const) {
      if (value < 1 || value > most) return yield* badInput(`--${name} ${value}: expected 1 to ${most}`)
    }
    const wanted = allLabs.filter((lab) => flags.only.length === 0 || flags.only.some((name) => isNamed(lab, name)))
    const { value: results, wasInterrupted } = yield* honouringInterrupts((signal) =>
      Effect.promise(() =>
        runLabs(wanted, {
          seed: flags.seed,
          runs: flags.runs,
          signal,
          onProgress: ({ lab, runs }) => progress(`${lab.id}: ${runs} of ${flags.runs} seeds`)
        })
      )
    )
    progress("")
    const failures = results.flatMap(({ failure }) => failure === undefined ? [] : [failure.text])
    const rows = results.map((r) => [
      r.id,
      r.failure === undefined ? "holds" : "FAILS",
      String(r.runs),
      seconds(r.seconds),
      r.title,
      r.measured
    ])
    const lines = [table(["id", "", "seeds", "time", "claims", "measured with the last seed"], rows), ...failures.map((text) => `\n${text}`)]
    yield* result(flags.json, { results }, lines.join("\n"))
    if (failures.length > 0) return yield* violated
    if (wasInterrupted) return yield* interrupted
  }))
