/** The clients of a run: processes that start, send requests, and crash in the middle of a request. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Option from "effect/Option"
import type * as Scope from "effect/Scope"
import { CurrentLimits } from "../../../../src/client/CurrentLimits.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Shard } from "../../../../src/shards/Configs.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import type { Chance } from "../rules/Chance.ts"
import type { History, Outcome } from "./History.ts"
import { LibraryClient } from "./LibraryClient.ts"
import { lockUsers } from "./LockUsers.ts"
import type { Words } from "./Model.ts"
import { checkPipelineOrder } from "./PipelineOrder.ts"
import { RedisClient } from "./RedisClient.ts"
import { limits } from "./Server.ts"
import { Process } from "./Sockets.ts"
import type { SystemWorld } from "./SystemWorld.ts"
import type { Task, Workload } from "./Workload.ts"

/** A request of a client that vanishes gets this long, at most: about what a cross-shard transaction takes. */
const vanishWithinMs = 30
const thinkMs = 25
const reconnectMs = 40
const reservedNames = ["\0lock x", "\0record 1.0.x", "\0record x", "\0record 999.0.x"]

export class Clients {
  /** The keys of pipelines and other transactions that the model does not judge. They must be readable at the end. */
  readonly probedKeys: Array<ReadonlyArray<string>> = []
  readonly #world: SystemWorld
  readonly #history: History
  readonly #workload: Workload
  readonly #chance: Chance
  #started = 0
  /** How often all clients have died at once. */
  #blackouts = 0

  constructor(world: SystemWorld, history: History, workload: Workload, chance: Chance) {
    this.#world = world
    this.#history = history
    this.#workload = workload
    this.#chance = chance
  }

  /** Runs a program in a new process. `kill` ends it at once: nothing more leaves it, and its connections break. */
  #process<A, E>(
    program: (number: number, kill: () => void) => Effect.Effect<A, E, Scope.Scope>,
    writesWhole = false
  ): Effect.Effect<A, E> {
    return Effect.suspend(() => {
      const number = ++this.#started
      let isAlive = true
      const blackouts = this.#blackouts
      const kill = (): void => {
        isAlive = false
        this.#world.sockets.reap()
      }
      const process = Process.of({
        address: `c${number}`,
        isAlive: () => isAlive && blackouts === this.#blackouts,
        run: (callback) => callback(),
        writesWhole
      })
      return Effect.scoped(program(number, kill)).pipe(
        Effect.provideService(Process, process),
        Effect.provideService(CurrentLimits, limits)
      )
    })
  }

  /** Connects a Redis client to one of these servers; `undefined` if that fails. */
  withRedis<A>(
    use: (client: RedisClient) => Effect.Effect<A>,
    servers = this.#world.ids,
    writesWhole = false
  ): Effect.Effect<A | undefined> {
    const world = this.#world
    return this.#process(
      (number) => Effect.flatMap(RedisClient.connect(world, this.#history, number, this.#chance.pick(servers)), use),
      writesWhole
    ).pipe(Effect.catch(() => Effect.as(Effect.sleep(reconnectMs), undefined)))
  }

  withLibrary<A>(use: (client: LibraryClient, kill: () => void) => Effect.Effect<A>): Effect.Effect<A> {
    return this.#process((number, kill) =>
      Effect.flatMap(LibraryClient.start(this.#world, this.#history, number), (client) => use(client, kill))
    )
  }

  /** Keeps clients of each kind at work until the real time `end`. */
  work(end: number, vanishPercent: number): Effect.Effect<void> {
    const redis = this.withRedis((client) => this.#redisWork(client, end, vanishPercent))
    const library = this.withLibrary((client, kill) => this.#libraryWork(client, kill, end, vanishPercent))
    const chance = this.#chance
    const locks = lockUsers(this, this.#world, chance, end)
    const pipelines = Effect.suspend(() =>
      Effect.andThen(this.pipeline(), Effect.sleep(Math.min(end - this.#world.now, chance.between(100, 500))))
    )
    return Effect.forEach(
      [redis, redis, redis, library, ...locks, pipelines],
      (life) => this.#repeat(() => this.#world.now < end, () => life),
      { concurrency: "unbounded", discard: true }
    )
  }

  /** All clients work for a while, and then die at the same moment. */
  vanishTogether(afterMs: number): Effect.Effect<void> {
    const die = Effect.map(Effect.sleep(afterMs), () => {
      this.#blackouts++
      this.#world.sockets.reap()
      this.#world.happens("vanished.all")
    })
    return Effect.raceFirst(this.work(Infinity, 0), die)
  }

  /** One client sends a pipeline on two new keys in these shards, and checks its order. */
  pipeline(shards: ReadonlyArray<Shard> = this.#chance.pick([[1], [1, 2]])): Effect.Effect<void> {
    const count = this.#world.shards
    const keys = this.#workload.probeKeys(`pipeline ${this.probedKeys.length}`, 2 * count)
      .filter((key) => shards.includes(shardOf(key, count))).slice(0, 2)
    this.probedKeys.push(keys)
    return this.withRedis((client) => checkPipelineOrder(this.#world, client, keys))
  }

  /** One scenario at a time, on keys of its own, so that no request waits and none hides the effect of another. */
  workAlone(): Effect.Effect<void> {
    return Effect.forEach(
      [1, 2],
      () =>
        Effect.all([
          this.#interruptWrites(),
          this.#raceExpiry(),
          this.#raceWatches(),
          this.#overwriteWatched(),
          this.#watchWithStaleReads()
        ]),
      { discard: true }
    )
  }

  /** Cuts transactions short at random points. */
  readonly #interruptWrites = Effect.fnUntraced({ self: this }, function*() {
    const { keys } = this.#workload.newFamily("twins", 2)
    for (let n = 0; n < 8; n++) {
      const commands = [["MSET", ...keys.flatMap((key) => [key, this.#workload.value(key)])]]
      yield* this.withRedis((client) =>
        this.#perhapsVanishing(client.perform({ commands }), 100, () => this.#world.happens("vanished.redis"))
      )
      yield* Effect.sleep(vanishWithinMs)
      yield* this.each([["MGET", ...keys]])
    }
  })

  /** Runs transactions on a key that is absent, or whose TTL is about as long as the previous such transaction took. */
  readonly #raceExpiry = Effect.fnUntraced({ self: this }, function*() {
    const [chance, workload, world] = [this.#chance, this.#workload, this.#world]
    const { keys } = workload.newFamily("expiring", 2)
    const set = (key: string, ...options: Words): Words => ["SET", key, workload.value(key), ...options]
    yield* this.withRedis(Effect.fnUntraced(function*(client) {
      for (let n = 0, tookMs = 20; n < 8; n++) {
        const [key, other] = chance.shuffled(keys) as [string, string]
        const ttlMs = Math.ceil(tookMs * chance.between(0.6, 1.3)) + 4
        yield* client.perform({ commands: [n % 4 === 3 ? ["DEL", key] : set(key, "PX", `${ttlMs}`)] })
        const from = world.now
        yield* client.perform({ commands: [set(other), n % 4 < 2 ? ["PEXPIRE", key, "2000"] : set(key, "KEEPTTL")] })
        tookMs = world.now - from
        yield* client.perform({ commands: [["GET", key]] })
      }
    }))
  })

  /**
   * Clients WATCH two keys while one write creates both. One key is then deleted, so each EXEC must fail, in whichever
   * order WATCH has reached the shards.
   */
  readonly #raceWatches = Effect.fnUntraced({ self: this }, function*() {
    const [chance, workload] = [this.#chance, this.#workload]
    const { keys } = workload.newFamily("mixed", 2)
    for (const deleted of keys) {
      const write = this.each([["MSET", ...keys.flatMap((key) => [key, workload.value(key)])]])
      const halve = Effect.delay(this.each([["DEL", deleted]]), 2 * vanishWithinMs)
      const writer = yield* Effect.forkChild(Effect.andThen(write, halve))
      const watch = this.withRedis((client) =>
        client.perform(
          { commands: keys.map((key) => ["GET", key]), watched: chance.shuffled(keys) },
          Fiber.join(writer)
        )
      )
      yield* Effect.forEach([0, 3, 6, 10], (ms) => Effect.delay(watch, ms), { concurrency: "unbounded" })
      yield* Fiber.join(writer)
      // A WATCH that misses the write just before it aborts its EXEC without a cause.
      yield* this.withRedis(Effect.fnUntraced(function*(client) {
        for (const key of keys) {
          yield* client.perform({ commands: [["SET", key, workload.value(key)]] })
          yield* client.perform({ commands: [["GET", key], ["DEL", key]], watched: [key] })
        }
      }))
    }
  })

  /**
   * A client overwrites a key that it watches, and another client's write reaches the leader just before that. Neither
   * reads the key, so only its version can fail the EXEC.
   */
  readonly #overwriteWatched = Effect.fnUntraced({ self: this }, function*() {
    const [chance, workload] = [this.#chance, this.#workload]
    const [key, other] = workload.newFamily("mixed", 2).keys as [string, string]
    const set = (): Words => ["SET", key, workload.value(key)]
    yield* this.withRedis((writer) =>
      this.withRedis(Effect.fnUntraced(function*(client) {
        for (let n = 0; n < 6; n++) {
          const write = Effect.delay(writer.perform({ commands: [set()] }), chance.between(0, 4))
          const started = yield* Deferred.make<void>()
          const writing = yield* Effect.forkChild(Effect.andThen(Deferred.await(started), write))
          const commands = n % 2 === 0 ? [set(), set()] : [set(), ["SET", other, workload.value(other)]]
          yield* client.perform({ commands, watched: [key] }, Effect.asVoid(Deferred.succeed(started, undefined)))
          yield* Deferred.succeed(started, undefined)
          yield* Fiber.join(writing)
          yield* client.perform({ commands: [["GET", key]] })
        }
      }))
    )
  })

  /**
   * A client of each server has chosen stale reads, and updates one key under WATCH. It reads only while it watches, so
   * the history must stay linearizable, although a follower learns of each write later than the leader.
   */
  readonly #watchWithStaleReads = Effect.fnUntraced({ self: this }, function*() {
    const [chance, workload, world] = [this.#chance, this.#workload, this.#world]
    const [key] = workload.newFamily("mixed", 2).keys as [string]
    const get = ["GET", key]
    const reads: ReadonlyArray<Task> = [
      { commands: [get] },
      { commands: [["MGET", key, key]] },
      { commands: [get, get, get], pipeline: "reads" }
    ]
    const update = Effect.fnUntraced(function*(client: RedisClient): Effect.fn.Return<void> {
      yield* client.send([["LOCKSTEP.READ", "stale"]])
      for (let n = 0; n < 6 && !client.isBroken; n++) {
        const read = Effect.map(client.perform(reads[n % reads.length]!), ({ type }) => {
          if (type === "done") world.happens("readsOfStaleWatchers")
        })
        const commands = [["SET", key, workload.value(key)], get]
        yield* client.perform({ commands, watched: [key] }, read)
        yield* Effect.sleep(chance.between(0, 8))
      }
    })
    yield* Effect.forEach(world.ids, (id) => this.withRedis(update, [id]), { concurrency: "unbounded", discard: true })
  })

  /** One client sends these commands, one after the other. */
  each(commands: ReadonlyArray<Words>): Effect.Effect<void> {
    return this.withRedis((client) =>
      Effect.forEach(commands, (words) => client.perform({ commands: [words] }), { discard: true })
    )
  }

  /** One client of these servers reads every key. */
  readAllAt(servers: ReadonlyArray<ServerId>): Effect.Effect<void> {
    const keys = this.#workload.families.flatMap((family) => family.keys)
    return this.withRedis(
      (client) =>
        Effect.forEach(keys, (key) => client.isBroken ? Effect.void : client.perform({ commands: [["GET", key]] }), {
          discard: true
        }),
      servers
    )
  }

  /** Writers that keep changing keys in all shards, until they are interrupted. */
  readonly writeSteadily: Effect.Effect<void> = Effect.forEach([0, 1, 2], (writer) => {
    let writes = 0
    const write = (client: RedisClient): Effect.Effect<Outcome> =>
      client.send([["SET", `steady ${writer} ${++writes % 8}`, `${writes}`.padEnd(100)]])
    return Effect.forever(
      Effect.suspend(() =>
        this.withRedis((client) =>
          this.#repeat(() => !client.isBroken, () => Effect.andThen(write(client), Effect.sleep(20)))
        )
      )
    )
  }, { concurrency: "unbounded", discard: true })

  #repeat(goesOn: () => boolean, step: () => Effect.Effect<unknown>): Effect.Effect<void> {
    return Effect.whileLoop({ while: goesOn, body: step, step: () => {} })
  }

  readonly #redisWork = Effect.fnUntraced(
    { self: this },
    function*(client: RedisClient, end: number, vanishPercent: number) {
      const [chance, workload, world] = [this.#chance, this.#workload, this.#world]
      while (world.now < end && !client.isBroken) {
        if (chance.percent(1.5)) yield* client.listKeys(workload.families.slice(-2).flatMap(({ keys }) => keys))
        const request = client.perform(workload.next(false))
        // Leaving closes the scope, which resets the connection.
        const outcome = yield* this.#perhapsVanishing(request, vanishPercent, () => world.happens("vanished.redis"))
        if (outcome === undefined) return
        const isFull = outcome.type === "refused" && outcome.reason.includes("OOM")
        if (isFull && chance.percent(40)) yield* client.perform(workload.cleanUp())
        yield* Effect.sleep(chance.between(0, thinkMs))
      }
    }
  )

  readonly #libraryWork = Effect.fnUntraced(
    { self: this },
    function*(client: LibraryClient, kill: () => void, end: number, vanishPercent: number) {
      const [chance, world] = [this.#chance, this.#world]
      const began = world.now
      while (world.now < end) {
        if (world.sharing !== undefined && chance.percent(4)) yield* client.writeReserved(chance.pick(reservedNames))
        // Either the process dies, or the program only interrupts the call.
        const dies = chance.percent(50)
        const outcome = yield* this.#perhapsVanishing(client.perform(this.#workload.next(true)), vanishPercent, () => {
          world.happens(dies ? "vanished.library" : "interrupted.library")
          if (dies) kill()
        })
        if (outcome === undefined && dies) return
        if (outcome?.type === "done" && world.restores.some((at) => at > began)) world.happens("outlivedRestore")
        yield* Effect.sleep(chance.between(0, 2 * thinkMs))
      }
    }
  )

  /** The request's outcome; `undefined` if the client has given up first, right after `vanish`. */
  #perhapsVanishing(
    request: Effect.Effect<Outcome>,
    percent: number,
    vanish: () => void
  ): Effect.Effect<Outcome | undefined> {
    if (!this.#chance.percent(percent)) return request
    const leave = Effect.map(Effect.sleep(this.#chance.between(0, vanishWithinMs)), vanish)
    return Effect.map(Effect.raceFirst(Effect.asSome(request), Effect.as(leave, Option.none())), Option.getOrUndefined)
  }
}
