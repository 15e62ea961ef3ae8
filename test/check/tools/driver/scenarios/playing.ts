import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { allRules, lossRules } from "../../../../../check/tools/driver/run/Violation.ts"
import { scenarios } from "../../../../../check/tools/driver/scenarios/index.ts"

/** A run in which only a visible loss is a violation. */
export const lenientRun = (adapter: Adapter, servers: number): Promise<Run> =>
  Run.begin(adapter, { servers, seed: 1, aside: allRules.filter((rule) => !lossRules.includes(rule)) })

export const playScenario = async (name: string, run: Run): Promise<Run> => {
  await scenarios.find((scenario) => scenario.name === name)!.play(run)
  run.finish()
  return run
}

/** The number of steps in which a scenario shows a loss, or infinity. */
export const stepsToLoss = async (name: string, adapter: Adapter, servers: number): Promise<number> =>
  (await playScenario(name, await lenientRun(adapter, servers))).loss?.step ?? Infinity
