/** A machine of the simulation: a clock of its own, chance of its own, and now and then it stands still. */
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import * as Random from "effect/Random"
import * as Scheduler from "effect/Scheduler"
import { DefectObserver } from "../../../../src/wire/Tasks.ts"
import type { OnDefect } from "../../../../src/wire/Tasks.ts"
import type { Chance } from "../rules/Chance.ts"
import { MachineClock } from "./SimulatedClocks.ts"
import type { Simulator } from "./Simulator.ts"
import type { Moment } from "./Timing.ts"

export class Host {
  readonly chance: Chance
  readonly clock: MachineClock
  /** How many milliseconds its time of day is ahead of the others'. */
  ahead: number
  /** What its programs run with: Effect's Clock, Random and Scheduler, and no log. */
  readonly context: Context.Context<never>
  readonly #simulator: Simulator
  /** What came while it stood still. */
  #held: Array<() => void> | undefined
  /** When it stopped last, and for how long it has stood still before, by its own clock. */
  #since = 0
  #stoodStill = 0
  /** The real time at which the work in progress ends, and what has arrived meanwhile. */
  #busyUntil = 0
  readonly #backlog: Array<() => void> = []

  constructor(simulator: Simulator, chance: Chance, ahead = 0, speed = 1, onDefect: OnDefect = () => {}) {
    this.#simulator = simulator
    this.chance = chance
    this.clock = new MachineClock(simulator.clock, speed)
    this.ahead = ahead
    this.context = Context.make(Clock.Clock, this.#effectClock()).pipe(
      Context.add(Random.Random, {
        nextDoubleUnsafe: () => chance.between(0, 1),
        nextIntUnsafe: () => chance.below(2 ** 32)
      }),
      Context.add(Scheduler.Scheduler, simulator.scheduler),
      Context.add(DefectObserver, onDefect),
      // What they log is in the world's story, too.
      Context.add(Logger.CurrentLoggers, new Set())
    )
  }

  /** Something comes to it from outside: a message, an interrupt of its clock. It waits while the machine stands still. */
  arrives(happen: () => void): void {
    if (this.#held !== undefined) this.#held.push(happen)
    else if (this.busyMs === 0 && this.#backlog.length === 0) this.#simulator.soon(happen)
    else if (this.#backlog.push(happen) === 1) this.#simulator.clock.after(this.busyMs, () => this.#catchUp())
  }

  /** One turn of the event loop takes all that has arrived. */
  #catchUp(): void {
    if (this.busyMs > 1e-6) return void this.#simulator.clock.after(this.busyMs, () => this.#catchUp())
    this.#busyUntil = 0
    for (const happen of this.#backlog.splice(0)) this.arrives(happen)
  }

  /** The running code takes this long. The machine's clock advances at once, and whatever arrives meanwhile waits. */
  works(milliseconds: number): void {
    this.#busyUntil = this.#simulator.now + this.busyMs + milliseconds
  }

  /** How far the running code is ahead of the simulation's time. */
  get busyMs(): number {
    return Math.max(0, this.#busyUntil - this.#simulator.now)
  }

  get isPaused(): boolean {
    return this.#held !== undefined
  }

  /** A part of it that goes by no clock, such as its disk, takes so many milliseconds. */
  takes(milliseconds: number): Effect.Effect<void> {
    return Effect.callback<void>((resume) => {
      const due = this.#simulator.clock.after(milliseconds, () => this.arrives(() => resume(Effect.void)))
      return Effect.sync(() => {
        due.cancelled = true
      })
    })
  }

  get moment(): Moment {
    const { lived, now } = this.clock
    return { now, awake: (this.#held === undefined ? lived : this.#since) - this.#stoodStill }
  }

  /** Its programs don't run, as after SIGSTOP; everything else goes on. */
  pause(): void {
    if (this.#held !== undefined) return
    this.#held = []
    this.#since = this.clock.lived
  }

  resume(): void {
    if (this.#held === undefined) return
    const held = this.#held
    this.#held = undefined
    this.#stoodStill += this.clock.lived - this.#since
    for (const happen of held) this.arrives(happen)
  }

  #effectClock(): Clock.Clock {
    const { clock } = this
    const now = () => clock.now + clock.speed * this.busyMs
    const millis = () => now() + this.ahead
    const nanos = (ms: number) => BigInt(Math.round(1000 * ms)) * 1000n
    return {
      currentTimeMillisUnsafe: () => Math.floor(millis()),
      currentTimeMillis: Effect.sync(() => Math.floor(millis())),
      currentTimeNanosUnsafe: () => nanos(millis()),
      currentTimeNanos: Effect.sync(() => nanos(millis())),
      monotonicTimeNanosUnsafe: () => nanos(now()),
      monotonicTimeNanos: Effect.sync(() => nanos(now())),
      sleep: (duration) => {
        const ms = Duration.toMillis(duration)
        if (ms === Infinity) return Effect.never
        return Effect.callback<void>((resume) => {
          // In whole microseconds, as the clock reads, and at least one: who finds that it is too early by a rounding, and
          // sleeps again, must come to an end.
          const milliseconds = Math.max(1, Math.ceil(1000 * ms)) / 1000
          return Effect.sync(clock.after(milliseconds + clock.speed * this.busyMs, () => this.arrives(() => resume(Effect.void))))
        })
      }
    }
  }
}
