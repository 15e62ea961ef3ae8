/**
 * Prints the first failure among the runs of `simulate` on a correct machine as JSON, without shrinking it:
 * `replicaBatch.ts OPTIONS`. For a process that has loaded a mutant.
 */
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { runDetailsOf } from "../../../../check/tools/support/fastCheck.ts"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { Audit } from "../../../../check/runs/machine/Audit.ts"
import type { AnyMachine } from "../../../../check/runs/machine/Audit.ts"
import { Finding } from "../../../../check/runs/machine/Finding.ts"
import { Model } from "../../../../check/runs/machine/Model.ts"
import { machinePlans } from "../../../../check/runs/machine/plans.ts"
import type { MachinePlan } from "../../../../check/runs/machine/plans.ts"
import { runOnCluster } from "../../../../check/runs/machine/runs.ts"
import type { ReplicaMistake } from "./replicaMutants.ts"

const { runs, seed, upgrades } = JSON.parse(process.argv[2]!) as {
  runs: number
  seed: number
  upgrades: ReplicaMistake["upgrades"]
}

/** Each command changes the state, so a stale read cannot look fresh. */
const counter = (version: number, commands: Schema.Codec<string>): Audit =>
  new Audit(defineMachine({
    name: "counter",
    version,
    oldestVersion: 1,
    state: Schema.Int,
    command: commands,
    initial: 0,
    apply: (count) => [count + 1, count]
  }) as AnyMachine)

const old = counter(1, Schema.Literal("old"))
const command = Schema.Literals(["old", "new"])

const migrating = new Audit(defineMachine({
  name: "counter",
  version: 2,
  previous: old.machine,
  migrate: (count) => ({ tens: 10 * Number(count) }),
  state: Schema.Struct({ tens: Schema.Int }),
  command,
  initial: { tens: 0 },
  apply: ({ tens }) => [{ tens: tens + 10 }, tens]
}) as AnyMachine)

const subject = {
  current: upgrades === "migration" ? migrating : counter(2, command),
  previous: upgrades ? old : undefined
}

const findingIn = (plan: MachinePlan): Finding | undefined => {
  try {
    runOnCluster(subject, plan, new Model(subject), () => {})
    return undefined
  } catch (error) {
    if (error instanceof Finding) return error
    throw error
  }
}

const plans = machinePlans(fc.constantFrom("old", "new"), upgrades ? fc.constant("old") : undefined, 50)
let finding: Finding | undefined
const { counterexample, numRuns } = await runDetailsOf(
  fc.property(plans, (plan) => (finding = findingIn(plan)) === undefined),
  { seed, numRuns: runs, endOnFailure: true }
)
const again = counterexample && findingIn(counterexample[0])
const failure = finding
  && { property: finding.property, detail: finding.message, isReproducible: again?.message === finding.message }
console.log(JSON.stringify({ runs: numRuns, failure }))
