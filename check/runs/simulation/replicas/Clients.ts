/** Clients of a world: fibers with clerks, and what they saw, as a history in the format of `lockstep verify`. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import { OutcomeUnknown, SessionExpired, Unavailable } from "../../../../src/client/Clerk.ts"
import type { Clerk, ClerkError } from "../../../../src/client/Clerk.ts"
import { readModes } from "../../../../src/client/ReadMode.ts"
import type { ReadMode } from "../../../../src/client/ReadMode.ts"
import type { KeyOperation as Asked, Response, Swap } from "../../../../src/kv/Map.ts"
import type { Time } from "../../../../src/kv/Sessions.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import type { Json } from "../../../tools/linearizability/history/Texts.ts"
import type { Chance } from "../rules/Chance.ts"
import type { Machines, Serving } from "./Machines.ts"

/** Few, so that operations meet. */
const usualKeys = ["k0", "k1"]

/** Milliseconds that a client thinks before it asks again, at most. */
const pause = 150

/** Keys that end do so after each run, for histories know of no ends. Milliseconds. */
const life = 1_000_000

/** No key ends then. */
const never = 1

/** A client that can't reach anybody must hear so within this time, when all is well again. Milliseconds. */
export const lastPatience = 10_000

export interface ClientsOptions {
  readonly keys?: ReadonlyArray<string>
  /** They read in all modes, and some of these may show the past; absent: by the log. */
  readonly mayBeOld?: (mode: ReadMode) => boolean
  /** When the key ends, as somebody may have seen it; null: never. */
  readonly endOf: (key: string) => Time | null
}

const argumentOf = (o: Asked): Json => o.op === "cas" ? [o.from, o.to] : "value" in o ? o.value : null

export class Clients {
  /** By call. */
  readonly history: Array<Operation> = []
  readonly #world: Machines<Serving>
  readonly #chance: Chance
  readonly #sessionTimeout: number
  readonly #keys: ReadonlyArray<string>
  readonly #mayBeOld: ClientsOptions["mayBeOld"]
  readonly #endOf: ClientsOptions["endOf"]
  /** The value each key probably has, to expect it. */
  readonly #guess = new Map<string, string>()
  /** Calls under way, by their place in the history. */
  readonly #underWay = new Set<number>()
  #values = 0
  #processes = 0

  constructor(world: Machines<Serving>, chance: Chance, sessionTimeout: number, { endOf, keys = usualKeys, mayBeOld }: ClientsOptions) {
    this.#endOf = endOf
    this.#keys = keys
    this.#mayBeOld = mayBeOld
    this.#world = world
    this.#chance = chance
    this.#sessionTimeout = sessionTimeout
  }

  /** Whether anybody waits for an answer. */
  get wait(): boolean {
    return this.#underWay.size > 0
  }

  /**
   * One after the other, as clients come and go: asks until `end`, and then once more, which must be answered. `only`: it does nothing but
   * read so, and isn't sent elsewhere by what comes to nothing.
   */
  readonly client = (end: number, only?: ReadMode): Effect.Effect<void> => Effect.suspend(() => this.#one(end, only))

  readonly #one = Effect.fnUntraced({ self: this }, function*(this: Clients, end: number, only: ReadMode | undefined) {
    const chance = this.#chance
    const world = this.#world
    const patience = chance.percent(50) ? lastPatience : chance.between(100, 1500)
    let clerk = yield* this.#clerk(patience)
    while (world.simulator.now < end) {
      yield* Effect.sleep(chance.between(0, pause))
      if (chance.percent(10)) {
        // Several at a time.
        yield* Effect.all([this.#call(clerk, only), this.#call(clerk, only), this.#call(clerk, only)], { concurrency: "unbounded" })
      } else if (chance.percent(4)) {
        // It goes away in the middle of a call, and another comes.
        world.happens("clientsGone")
        const fiber = yield* Effect.forkChild(this.#call(clerk, only))
        yield* Effect.sleep(chance.between(0, 20))
        yield* Fiber.interrupt(fiber)
        clerk = yield* this.#clerk(patience)
      } else yield* this.#call(clerk, only)
    }
    yield* world.until(() => world.isQuiet)
    const last = yield* this.#clerk(lastPatience)
    const exit = yield* Effect.exit(this.#execute(last, { op: "get", key: chance.pick(this.#keys) }))
    if (Exit.isFailure(exit)) world.violate("AnswersInTheEnd", String(exit.cause))
  })

  #clerk(patience: number): Effect.Effect<Clerk> {
    return this.#world.clerk({ patience, sessionTimeout: this.#sessionTimeout })
  }

  #call(clerk: Clerk, only: ReadMode | undefined): Effect.Effect<void> {
    return Effect.suspend(() => {
      if (only !== undefined) return Effect.ignore(this.#execute(clerk, { op: "get", key: this.#chance.pick(this.#keys) }, only))
      const operation = this.#operation()
      const read = operation.op === "get" && this.#mayBeOld !== undefined && this.#chance.percent(60) ? this.#chance.pick(readModes) : undefined
      return Effect.ignore(this.#execute(clerk, operation, read))
    })
  }

  #execute(clerk: Clerk, asked: Asked, read?: ReadMode): Effect.Effect<Response, ClerkError> {
    return Effect.suspend(() => {
      const world = this.#world
      const { key, op } = asked
      const at = this.history.length
      const call = this.#clock()
      // A process of its own in the history, for calls of one client overlap.
      const client = ++this.#processes
      const stale = read !== undefined && this.#mayBeOld?.(read) === true ? { stale: true as const } : {}
      this.history.push({ client, op, key, value: argumentOf(asked), call, return: null, output: null, ...stale })
      for (const other of this.#underWay) if (this.history[other]!.key === key) world.happens("overlapping")
      this.#underWay.add(at)
      const name = `c${client}`
      world.tell(name, `${op} ${key} ${read ?? JSON.stringify(argumentOf(asked))}`)
      const swap = this.#swap(asked)
      if (swap !== undefined) world.tell(name, `makes it ${JSON.stringify(swap)}`)
      return (read === undefined ? clerk.execute(swap ?? asked) : clerk.get(key, { read })).pipe(Effect.onExit((exit) =>
        Effect.sync(() => {
          this.#underWay.delete(at)
          const error = Exit.isFailure(exit) ? exit.cause.reasons.find((reason) => reason._tag === "Fail")?.error : undefined
          if (Exit.isSuccess(exit) && swap !== undefined && exit.value === false) {
            world.happens("swapsRefused")
            this.history[at] = { ...this.history[at]!, applied: false }
            world.tell(name, "learns that the command was refused")
          } else if (Exit.isSuccess(exit)) {
            world.happens("answered")
            if (swap?.until?.[0]?.[1] === never) world.violate("SwapsWaitForEnds", `${name} is told that ${key} expired at ${never}`)
            if (swap?.until !== undefined) world.happens("doneAsKeysEnd")
            this.history[at] = { ...this.history[at]!, return: this.#clock(), output: swap !== undefined && op === "put" ? null : exit.value }
            world.tell(name, `hears ${JSON.stringify(exit.value)}`)
          } else if (error instanceof Unavailable) {
            world.happens("unavailable")
            this.history[at] = { ...this.history[at]!, applied: false }
            world.tell(name, "learns that the command was not executed")
          } else if (
            error instanceof OutcomeUnknown || error instanceof SessionExpired
            || exit.cause.reasons.every((reason) => reason._tag === "Interrupt")
          ) {
            world.happens("unknown")
            world.tell(name, `doesn't know: ${error?._tag ?? "gone"}`)
          } else world.violate("Exception", String(exit.cause))
        })
      ))
    })
  }

  /** A third of what gives a value does so by a swap, which may give the key an end, or depend on the one that it has. */
  #swap(asked: Asked): Swap | undefined {
    if ((asked.op !== "put" && asked.op !== "cas") || this.#values % 3 > 0) return undefined
    const { key } = asked
    const to = asked.op === "put" ? asked.value : asked.to
    return {
      op: "swap",
      from: asked.op === "put" ? [] : [[key, asked.from]],
      to: [[key, to]],
      ...to !== null && this.#values % 5 > 1 ? { lives: [[key, life]] } : {},
      ...this.#values % 4 > 0 ? { until: [[key, this.#values % 4 === 1 ? never : this.#endOf(key)]] } : {}
    }
  }

  /** Microseconds. */
  #clock(): number {
    return Math.round(1000 * this.#world.simulator.now)
  }

  #operation(): Asked {
    const chance = this.#chance
    const key = chance.pick(this.#keys)
    const value = `v${++this.#values}`
    const dice = chance.below(10)
    if (dice < 3) return { op: "get", key }
    if (dice < 5) return { op: "append", key, value: `.${value}` }
    if (dice < 6) return { op: "delete", key }
    if (dice < 8) {
      const from = chance.percent(30) ? null : this.#guess.get(key) ?? null
      if (from !== null && chance.percent(25)) {
        this.#guess.delete(key)
        return { op: "cas", key, from, to: null }
      }
      this.#guess.set(key, value)
      return { op: "cas", key, from, to: value }
    }
    this.#guess.set(key, value)
    return { op: "put", key, value }
  }
}
