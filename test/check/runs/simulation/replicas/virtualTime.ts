/** Runs an effect on virtual time, with seeded random numbers. */
import * as Cause from "effect/Cause"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Scope from "effect/Scope"
import { now } from "../../../../../src/wire/Timer.ts"
import { Choices } from "../../../../../check/runs/simulation/replicas/Choices.ts"
import { Host } from "../../../../../check/runs/simulation/replicas/Host.ts"
import { Simulator } from "../../../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"

const limitMs = 3_600_000

/** Throws if the effect fails, waits for ever, or takes more than an hour of virtual time. */
export const runVirtually = <A, E>(effect: Effect.Effect<A, E, Scope.Scope>, seed: number = 1): A => {
  const simulator = new Simulator(new Choices([]))
  const ending = simulator.run(Effect.scoped(effect), new Host(simulator, new Chance(seed)).context, limitMs)
  if (ending.type !== "done") throw new Error(`the effect is ${ending.type}`)
  if (Exit.isFailure(ending.exit)) throw Cause.squash(ending.exit.cause)
  return ending.exit.value
}

/** The monotonic clock in milliseconds. */
export const nowMs: Effect.Effect<number> = Effect.map(Clock.Clock, now)
