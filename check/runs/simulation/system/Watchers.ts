/**
 * Programs that watch and list prefixes with the client library, and the views that they got.
 *
 * Three of five runs of a profile, from its second run on, also have watchers. Three library clients watch a prefix for
 * the whole run: one is quick, one consumes slowly, and one stops reading its sockets for up to 4 s. A fourth lists a
 * prefix, or takes a first view, right after each of its requests. A Redis client follows keyspace notifications.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import * as Stream from "effect/Stream"
import { CurrentLimits } from "../../../../src/client/CurrentLimits.ts"
import * as RemoteServers from "../../../../src/client/RemoteServers.ts"
import { Servers } from "../../../../src/client/Servers.ts"
import { makeWatchingClerk } from "../../../../src/client/WatchingClerk.ts"
import type { WatchingClerk } from "../../../../src/client/WatchingClerk.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Violation } from "../../fuzz/Run.ts"
import type { Chance } from "../rules/Chance.ts"
import type { History } from "./History.ts"
import { LibraryClient, timeoutMs } from "./LibraryClient.ts"
import { normalized } from "./Model.ts"
import { addressOf, limits } from "./Server.ts"
import { Process } from "./Sockets.ts"
import type { SystemWorld } from "./SystemWorld.ts"
import { judgeViews, textOf, visibleIn } from "./ViewCheck.ts"
import type { View, Watched } from "./ViewCheck.ts"
import type { Workload } from "./Workload.ts"

/** A view is current within this time, once a majority of each group works. */
export const catchUpLimitMs = 10_000
/** A connection to a watcher is full with so many bytes in flight. */
export const windowBytes = 200
/** The longest time for which a watcher stops reading. The library takes that pause for the silence of its servers. */
export const longestPauseMs = 4000
/** The history's numbers of watchers begin here, above those of the other clients. */
const firstNumber = 100_000

/** A watcher's process. It can stop reading its sockets, while its timers go on. */
interface Program {
  readonly number: number
  readonly clerk: WatchingClerk
  readonly withoutReading: (during: Effect.Effect<void>) => Effect.Effect<void>
}

type Call = Watched & { readonly views: Array<View> }

/** A watch of one shard at one server, from its first view on. */
interface OpenWatch {
  readonly number: number
  readonly server: ServerId
  readonly log: string
}

export class Watchers {
  /** A flood's watcher reads again only after writes at any server, so no server is stranded meanwhile. */
  readonly oneFault = Semaphore.makeUnsafe(1)
  readonly #world: SystemWorld
  readonly #history: History
  readonly #workload: Workload
  readonly #chance: Chance
  readonly #calls: Array<Call> = []
  /** The watches that must catch up. */
  readonly #lasting = new Set<Call>()
  readonly #open = new Set<OpenWatch>()
  #started = 0
  /** The calls of `awaitCurrent` that are under way. No watcher stops reading anew meanwhile. */
  #awaiting = 0

  constructor(world: SystemWorld, history: History, workload: Workload, chance: Chance) {
    this.#world = world
    this.#history = history
    this.#workload = workload
    this.#chance = chance
  }

  /** The watches of the quick watcher, which sees every key of the workload. */
  get open(): ReadonlyArray<OpenWatch> {
    return [...this.#open].filter(({ number }) => number === firstNumber)
  }

  /** Three watchers for the whole run: a quick one, a slow consumer, and one that often stops reading its sockets. */
  readonly run: Effect.Effect<void> = Effect.suspend(() => {
    const chance = this.#chance
    return Effect.all([
      this.#process((program) => this.#follow(program, "k", 0)),
      this.#process((program) => this.#follow(program, chance.pick(["", "k1", "lock"]), 300)),
      this.#process((program) =>
        Effect.andThen(
          Effect.forkScoped(this.#readAtTimes(program)),
          this.#follow(program, chance.pick(["", "k"]), 0)
        )
      )
    ], { concurrency: "unbounded", discard: true })
  })

  /** Until the real time `end`, a client sends a request, and right after it lists a prefix or takes a first view. */
  work(end: number): Effect.Effect<void> {
    const [chance, workload, world] = [this.#chance, this.#workload, this.#world]
    return this.#process(Effect.fnUntraced({ self: this }, function*(program) {
      const client = new LibraryClient(world, this.#history, program.number, program.clerk)
      while (world.now < end) {
        yield* client.perform(workload.next(true))
        yield* this.#look(program, chance.percent(50))
        yield* Effect.sleep(chance.between(50, 300))
      }
    }))
  }

  /** A new watcher reads nothing during `writes`, and must catch up afterwards. */
  overwhelm(prefix: string, writes: Effect.Effect<void>): Effect.Effect<void> {
    return this.#process(Effect.fnUntraced({ self: this }, function*(program) {
      yield* Effect.forkScoped(this.#follow(program, prefix, 0), { startImmediately: true })
      yield* this.awaitCurrent("after a new watch has begun", prefix)
      yield* program.withoutReading(writes)
      yield* this.awaitCurrent("after a watcher has begun to read again", prefix)
    }))
  }

  /** ViewCatchesUp: each watcher, or each of the prefix `only`, gets the current state. `when` is for the message. */
  readonly awaitCurrent = Effect.fnUntraced({ self: this }, function*(when: string, only?: string) {
    const world = this.#world
    const isCurrent = ({ prefix, views }: Call): boolean => {
      const served = [...world.served.values()]
      return served.length === world.shards && views.length > 0
        && textOf([...views.at(-1)!.entries]) === textOf(served.flatMap(({ content }) => visibleIn(content, prefix)))
    }
    let behind = [...this.#lasting].filter(({ prefix }) => prefix === (only ?? prefix))
    this.#awaiting++
    for (const end = world.now + catchUpLimitMs; world.now < end; yield* Effect.sleep(25)) {
      behind = behind.filter((call) => this.#lasting.has(call) && !isCurrent(call))
      if (behind.length === 0) break
    }
    this.#awaiting--
    if (behind.length === 0) return world.happens("views.current")
    const [{ name, views }] = behind as [Call]
    const last = views.length === 0 ? "no view" : `the view of ${views.at(-1)!.at.toFixed(0)}`
    world.violate("ViewCatchesUp", `${name} still has ${last}, ${catchUpLimitMs} ms ${when}`)
  })

  /** Judges the views only now, so that an update that changes an earlier `entries` shows. */
  judge(): Violation | undefined {
    const world = this.#world
    const shards = Array.from({ length: world.shards }, (_, n) => world.applied.of(n + 1))
    return judgeViews(this.#calls, { shards, restores: world.restores }, (what) => world.happens(what))
  }

  #call(what: string, { number }: Program, prefix: string): Call {
    const name = `the ${what} of ${JSON.stringify(prefix)} by w${number - firstNumber}`
    this.#calls.push({ name, prefix, era: this.#world.restores.length, views: [] })
    return this.#calls.at(-1)!
  }

  readonly #readAtTimes = Effect.fnUntraced({ self: this }, function*({ withoutReading }: Program) {
    for (;;) {
      yield* Effect.sleep(this.#chance.between(200, 1500))
      if (this.#awaiting === 0) yield* withoutReading(Effect.sleep(this.#chance.pick([100, 400, 400, longestPauseMs])))
    }
  })

  /** Watches for ever, and takes up to `slowMs` for each view. Only the first listing may fail. */
  readonly #follow = Effect.fnUntraced({ self: this }, function*(program: Program, prefix: string, slowMs: number) {
    const world = this.#world
    const call = this.#call("watch", program, prefix)
    this.#lasting.add(call)
    yield* Effect.addFinalizer(() => Effect.sync(() => this.#lasting.delete(call)))
    for (;;) {
      const ending = yield* Effect.result(Stream.runForEach(program.clerk.watch(prefix), (update) => {
        const { changes, entries, restored } = update
        call.views.push({ at: world.now, changes, entries, restored })
        if (restored) world.happens("views.restored")
        return slowMs === 0 ? Effect.void : Effect.sleep(this.#chance.between(0, slowMs))
      }))
      const why = ending._tag === "Failure" ? ending.failure.message : "no error"
      if (call.views.length > 0) world.violate("ViewCatchesUp", `${call.name} ends with ${why}`)
      yield* Effect.sleep(100)
    }
  })

  /** A list or a first view reads each key at a moment of its own, and the history has it as such. */
  readonly #look = Effect.fnUntraced({ self: this }, function*(program: Program, isList: boolean) {
    const [{ clerk, number }, world] = [program, this.#world]
    const from = world.now
    const keys = this.#workload.families.slice(-2).flatMap((family) => family.keys)
    const call = this.#call(isList ? "list" : "watch", program, "k")
    const first = Effect.map(Stream.runCollect(Stream.take(clerk.watch("k"), 1)), ([update]) => update!.entries)
    const entries = yield* Effect.orElseSucceed(isList ? clerk.list("k") : first, () => undefined)
    if (entries === undefined || world.restores.length > call.era) return
    call.views.push({ at: world.now, entries, restored: false })
    world.happens(isList ? "views.lists" : "views.first")
    for (const key of keys) {
      const value = entries.get(key)
      const output = [value === undefined ? null : normalized(value)]
      this.#history.add(number, { commands: [["GET", key]] }, from, { type: "done", output })
    }
  })

  #process(use: (program: Program) => Effect.Effect<void, never, Scope.Scope>): Effect.Effect<void> {
    return Effect.suspend(() => {
      const world = this.#world
      const address = `w${this.#started}`
      const number = firstNumber + this.#started++
      let unread: Array<() => void> | undefined
      const withoutReading = Effect.fnUntraced(function*(during: Effect.Effect<void>) {
        const callbacks = unread = [] as Array<() => void>
        yield* during
        for (const callback of callbacks) callback()
        unread = undefined
      })
      const run = (callback: () => void): void => unread === undefined ? callback() : void unread.push(callback)
      const servers = new Map(world.ids.map((id) => [id, addressOf(id)]))
      return Layer.build(RemoteServers.layer({ servers })).pipe(
        Effect.map((context) => this.#observed(number, Context.get(context, Servers))),
        Effect.flatMap((observed) =>
          Effect.provideService(makeWatchingClerk({ patience: timeoutMs }), Servers, observed)
        ),
        Effect.flatMap((clerk) => use({ number, clerk, withoutReading })),
        Effect.scoped,
        Effect.provideService(Process, { address, isAlive: () => true, run, windowBytes }),
        Effect.provideService(CurrentLimits, limits)
      )
    })
  }

  /** Notes where watches are open, and what they meet. No verdict depends on this. */
  #observed(number: number, servers: Servers["Service"]): Servers["Service"] {
    const world = this.#world
    const ended = new Set<number>()
    const watch: NonNullable<Servers["Service"]["watch"]> = (server, request, patience, onPart) =>
      Effect.suspend(() => {
        const shard = request.shard ?? 1
        const open = { number, server, log: world.logOf(shard) }
        let installs = Infinity
        const watching = servers.watch!(server, request, patience, (part) => {
          if (!part.isLast) {
            if (part.changes.length > 0) world.happens("views.inParts")
          } else if (this.#open.has(open)) {
            if (part.changes.length > 0 && world.installsOf(open.log, server) > installs)
              world.happens("views.snapshot")
          } else {
            this.#open.add(open)
            installs = world.installsOf(open.log, server)
            if (ended.delete(shard)) world.happens("views.reconnect")
          }
          onPart(part)
        })
        return Effect.onExit(watching, (exit) =>
          Effect.sync(() => {
            if (!this.#open.delete(open) || exit._tag !== "Success" || exit.value.type === "replied") return
            ended.add(shard)
            world.happens(`watchEnds.${exit.value.type}`)
            world.tell(`w${number - firstNumber}`, `shard ${shard} at ${server}: ${JSON.stringify(exit.value)}`)
          }))
      })
    return { ...servers, watch }
  }
}
