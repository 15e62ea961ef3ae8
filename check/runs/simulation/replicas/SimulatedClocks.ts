/**
 * The clocks of simulated machines: a monotonic clock with its own rate, and a wall clock that can be set. Leases rely
 * on bounded drift (`clockDrift`); nothing relies on the wall clock.
 */
import type { ReadMode } from "../../../../src/client/ReadMode.ts"
import type { Settings } from "../../../../src/raft/Server.ts"
import { safeLease } from "../../../../src/shell/Configuration.ts"
import type { Clock, Due } from "../rules/Clock.ts"
import type { Chance } from "../rules/Chance.ts"

/** What may befall one. Only the last kind does no harm to leases. */
export type SimulatedClockFaults =
  /** It runs at another speed, or, at 0, it stops, perhaps because its whole machine does. `alone`: the other servers don't hear of it. */
  | { readonly kind: "speed"; readonly speed: number; readonly asleep: boolean; readonly alone: boolean }
  /** It skips so many milliseconds. */
  | { readonly kind: "jump"; readonly by: number }
  /** Somebody sets the time of day, by so many milliseconds. */
  | { readonly kind: "day"; readonly by: number }

export const clockTroubleOf = (chance: Chance): SimulatedClockFaults => {
  const dice = chance.below(10)
  if (dice < 2) return { kind: "day", by: Math.round(chance.between(-100_000, 100_000)) }
  if (dice < 4) return { kind: "jump", by: Math.round(chance.between(50, 600)) }
  const alone = chance.percent(60)
  return dice < 8
    ? { kind: "speed", speed: 0, asleep: chance.percent(30), alone }
    : { kind: "speed", speed: chance.pick([0.2, 0.5, 2]), asleep: false, alone }
}

/** In milliseconds; of all runs. */
export const electionTimeout = { min: 150, max: 300 }
/** How far clocks may come apart meanwhile: what leases are made for. */
export const clockDrift = 15

const most = clockDrift / electionTimeout.min / 2
/** By place: at what speed the clocks run while nothing befalls them, which is as far apart as `clockDrift` lets them be. */
export const speeds = [1, 1 + most, 1 - most, 1 + most / 2, 1 - most, 1 + most, 1]

/** Some runs have leases, as long as is safe; all do whose clocks are in trouble. */
export const withLeases = <P extends { readonly settings: Settings; readonly weather: string }>(
  plan: P,
  chance: Chance
): P =>
  plan.weather === "clocks" || (plan.settings.checkQuorum && chance.percent(50))
    ? {
      ...plan,
      settings: {
        ...plan.settings,
        checkQuorum: true,
        lease: Math.round(10 * safeLease(electionTimeout.min, clockDrift))
      }
    }
    : plan

/** Whether a read may show the past, where clocks keep to `clockDrift` or don't. */
export const mayBeOld = (mode: ReadMode | undefined, clocksKeepTogether: boolean): boolean =>
  mode === "stale" || (mode === "lease" && !clocksKeepTogether)

interface Sleeper {
  readonly until: number
  readonly wake: () => void
  due: Due | undefined
}

/** The clock of one machine, in milliseconds from 0. */
export class MachineClock {
  readonly #time: Clock
  readonly #usual: number
  #speed: number
  /** What it showed when its speed was last changed, and of that what it had skipped. */
  #shown = 0
  #since: number
  #skipped = 0
  readonly #sleepers = new Set<Sleeper>()

  constructor(time: Clock, speed = 1) {
    this.#time = time
    this.#since = time.now
    this.#usual = this.#speed = speed
  }

  get now(): number {
    return this.#shown + this.#speed * (this.#time.now - this.#since)
  }

  get speed(): number {
    return this.#speed
  }

  /** What it has lived through: all that it shows but what it skipped. */
  get lived(): number {
    return this.now - this.#skipped
  }

  /** From now on; the usual one unless told. */
  run(speed = this.#usual): void {
    this.#change(() => this.#speed = speed)
  }

  skip(milliseconds: number): void {
    this.#skipped += milliseconds
    this.#change(() => this.#shown += milliseconds)
  }

  /** `wake` is called when it shows so many milliseconds more; gives what prevents that. */
  after(milliseconds: number, wake: () => void): () => void {
    const sleeper: Sleeper = { until: this.now + milliseconds, wake, due: undefined }
    this.#sleepers.add(sleeper)
    this.#arm(sleeper, milliseconds)
    return () => {
      this.#sleepers.delete(sleeper)
      if (sleeper.due !== undefined) sleeper.due.cancelled = true
    }
  }

  #arm(sleeper: Sleeper, left: number): void {
    sleeper.due = this.#speed === 0 ? undefined : this.#time.after(Math.max(0, left) / this.#speed, () => {
      this.#sleepers.delete(sleeper)
      sleeper.wake()
    })
  }

  /** All who sleep by it wake at another time then. */
  #change(change: () => void): void {
    this.#shown = this.now
    this.#since = this.#time.now
    change()
    for (const sleeper of this.#sleepers) {
      if (sleeper.due !== undefined) sleeper.due.cancelled = true
      this.#arm(sleeper, sleeper.until - this.now)
    }
  }
}
