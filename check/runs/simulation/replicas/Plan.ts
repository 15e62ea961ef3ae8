/** What fast-check draws for a run, and how it is made simpler when the run fails. */
import * as fc from "fast-check"
import type { Settings } from "../../../../src/raft/Server.ts"
import { shrinksOf } from "../../../tools/support/fastCheck.ts"
import type { Shrinks } from "../../../tools/support/fastCheck.ts"
import { flows } from "../../fuzz/Schedule.ts"
import { Chance } from "../rules/Chance.ts"
import { tape } from "./Choices.ts"
import type { Tape } from "./Choices.ts"
import { faultOf } from "./Faults.ts"
import type { Fault, FaultType } from "./Faults.ts"
import { withLeases } from "./SimulatedClocks.ts"
import { calm } from "./Network.ts"
import type { Conditions } from "./Network.ts"
import { weathers } from "./Weather.ts"

export interface Plan {
  readonly servers: number
  readonly settings: Settings
  readonly maxRaftStateBytes: number
  readonly weather: string
  /** Whether servers know each other's disks. */
  readonly identified: boolean
  /** The places of the servers that run without `sendWhileSaving`. */
  readonly savingFirst?: ReadonlyArray<number>
  /** Milliseconds that are added to each fsync. */
  readonly syncDelayMs?: number
  readonly network: Conditions
  /** At the same time. */
  readonly clients: number
  /** Milliseconds that a session lives without being used. */
  readonly sessionTimeout: number
  /** Milliseconds in which faults happen and clients ask. */
  readonly duration: number
  readonly faults: ReadonlyArray<Fault>
  readonly tape: Tape
  /** Of all other chance: timeouts, delays, what survives a power cut, what clients ask. */
  readonly seed: number
}

/** One in so many choices departs from the usual course; so many choices are a whole run. */
const every = 60
const departuresOfRun = 2500

export const planOf = (servers: number, duration: number, chance: Chance, all = weathers): Plan => {
  const weather = chance.pick(all)
  const table = Object.entries(weather.faults).flatMap(([type, weight]) =>
    Array.from({ length: weight }, () => type as FaultType)
  )
  const faults: Array<Fault> = []
  for (let at = chance.between(0, weather.every); at < duration; at += chance.between(0, 2 * weather.every)) {
    faults.push(faultOf(chance.pick(table), at, servers, chance))
  }
  return {
    servers,
    settings: { ...chance.pick(flows), preVote: chance.percent(50), checkQuorum: chance.percent(50) },
    maxRaftStateBytes: chance.pick([-1, 300, 800]),
    weather: weather.name,
    identified: weather.identified === true,
    network: weather.network,
    clients: 1 + chance.below(4),
    sessionTimeout: chance.pick([400, 60_000, 60_000]),
    duration,
    faults,
    tape: chance.percent(20) ? [] : tape(chance, every, departuresOfRun),
    seed: chance.below(2 ** 31)
  }
}

/** What has been tried of the present stage, and how many tries are left of all. */
interface Cursor {
  readonly stage: number
  readonly length: number
  readonly from: number
  readonly progress: boolean
  readonly tries: number
}

const maxTries = 400

/** Plans as `make` has them; when a run fails, parts are left out of these lists, one list after the other. */
export class Plans<P extends Plan = Plan> extends fc.Arbitrary<P> {
  readonly #make: (chance: Chance) => P
  readonly #lists: ReadonlyArray<keyof P>

  constructor(make: (chance: Chance) => P, lists: ReadonlyArray<keyof P>) {
    super()
    this.#make = make
    this.#lists = lists
  }

  generate(random: fc.Random): fc.Value<P> {
    return new fc.Value(this.#make(new Chance(random.nextInt(0, 0x7fffffff))), undefined)
  }

  canShrinkWithoutContext(value: unknown): value is P {
    return typeof value === "object" && value !== null && "tape" in value
  }

  shrink(plan: P, context: unknown): Shrinks<P> {
    return shrinksOf(simpler(plan, this.#lists, context as Cursor | undefined))
  }
}

/** About one server in five saves before it sends, so about half of the clusters are mixed. */
const withSavingFirst = (plan: Plan, chance: Chance): Plan => ({
  ...plan,
  savingFirst: Array.from({ length: plan.servers }, (_, n) => n).filter(() => chance.percent(20))
})

/** One cluster in four has disks so slow that its leader gathers batches. */
const withSlowDisks = (plan: Plan, chance: Chance): Plan => ({ ...plan, syncDelayMs: chance.percent(25) ? 5 : 0 })

/**
 * Two runs in three cut the leader off with a minority, for longer than an election takes, and a leadership transfer
 * follows in half of those. The minority's entries are then truncated, which the faults of most weathers rarely cause.
 */
const withDeposedLeader = (plan: Plan, chance: Chance): Plan => {
  if (chance.percent(33)) return plan
  const at = chance.between(0.2 * plan.duration, 0.6 * plan.duration)
  const lasts = chance.between(400, 700)
  const order = chance.shuffled(Array.from({ length: plan.servers }, (_, n) => n))
  const partition: Fault = { type: "divide", at, lasts, kind: "minority", order, leaderFirst: true, outward: false }
  const transfer = chance.percent(50) ? [faultOf("transfer", at + lasts, plan.servers, chance)] : []
  return { ...plan, faults: [...plan.faults, partition, ...transfer].toSorted((a, b) => a.at - b.at) }
}

/** One run in five has sessions so short that they can expire during a failover. */
const withShortSessions = (plan: Plan, chance: Chance): Plan =>
  chance.percent(20) ? { ...plan, sessionTimeout: 300 } : plan

const variations = [withLeases, withSavingFirst, withSlowDisks, withDeposedLeader, withShortSessions]

/** Plans for runs of so many servers, each of so many milliseconds; `weather`: the only one, by its name. */
export const plans = (servers: number, duration: number, weather?: string): Plans => {
  const all = weathers.filter(({ name }) => weather === undefined || name === weather)
  const make = (chance: Chance): Plan =>
    variations.reduce((plan, vary) => vary(plan, chance), planOf(servers, duration, chance, all))
  return new Plans(make, ["tape", "faults", "tape"])
}

/** First the usual course, a calm network, few clients; then without some faults, and without some departures. */
function* simpler<P extends Plan>(plan: P, lists: ReadonlyArray<keyof P>, cursor: Cursor | undefined): IterableIterator<fc.Value<P>> {
  let tries = cursor?.tries ?? maxTries
  const value = (next: P, at: Omit<Cursor, "tries">) => new fc.Value(next, { ...at, tries: --tries })
  if (cursor === undefined) {
    const start = { stage: 0, length: Infinity, from: Infinity, progress: false }
    if (plan.tape.length > 0) yield value({ ...plan, tape: [] }, start)
    if (plan.network !== calm) yield value({ ...plan, network: calm }, start)
    for (let clients = 1; clients < plan.clients; clients++) yield value({ ...plan, clients }, start)
  }
  for (let stage = cursor?.stage ?? 0; stage < lists.length; stage++) {
    const list = lists[stage]!
    const all = plan[list] as ReadonlyArray<unknown>
    const resumed = cursor?.stage === stage ? cursor : undefined
    // Of the tape first only large parts, and single departures last.
    const least = stage === 0 ? Math.max(1, all.length >> 3) : 1
    let length = Math.min(resumed?.length ?? Infinity, Math.max(1, (all.length + 1) >> 1))
    let from = Math.min(resumed?.from ?? Infinity, all.length - length)
    let progress = resumed?.progress ?? false
    while (length >= least && all.length > 0) {
      for (; from > -length; from -= length) {
        if (tries <= 0) return
        const shorter = [...all.slice(0, Math.max(0, from)), ...all.slice(from + length)]
        yield value({ ...plan, [list]: shorter }, { stage, length, from: from - length, progress: true })
      }
      if (length > 1 || !progress) length >>= 1
      progress = false
      from = all.length - length
    }
  }
}
