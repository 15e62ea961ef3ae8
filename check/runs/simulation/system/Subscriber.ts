/**
 * A Redis client that follows the keys through keyspace notifications, as Traefik does: it subscribes, reads all keys,
 * and reads a key again on each event. Its reads come from the replicas' states, so only the events are under test.
 */
import * as Effect from "effect/Effect"
import type { Buffer } from "node:buffer"
import * as net from "node:net"
import * as Table from "../../../../src/kv/Table.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import { encodeCommand, ProtocolError, ReplyParser } from "../../../../src/wire/Resp.ts"
import type { RespValue } from "../../../../src/wire/Resp.ts"
import type { Chance } from "../rules/Chance.ts"
import { addressOf, commandTimeoutMs } from "./Server.ts"
import { Process } from "./Sockets.ts"
import type { SystemWorld } from "./SystemWorld.ts"
import { isInternal, visibleIn } from "./ViewCheck.ts"
import { catchUpLimitMs, windowBytes } from "./Watchers.ts"

const channel = "__keyspace@0__:"
const reconnectMs = 100
/** So many long patterns multiply the events of a flood until they fill a server's buffer for the connection. */
const floodPatterns = 12

/** The subscriber knows that the key exists, or knows nothing of it until its next event. */
const exists = Symbol("exists")
const unknown = Symbol("unknown")

type Knowledge = Map<string, string | typeof exists | typeof unknown>

const fits = (known: string | symbol | undefined, value: string | undefined): boolean =>
  known === unknown || known === value

const wordsOf = (value: RespValue): ReadonlyArray<string> =>
  "items" in value ? value.items.map((item) => item.type === "bulk" ? item.value : "") : []

export class Subscriber {
  /** The servers from which the client picks its next one. */
  servers: ReadonlyArray<ServerId>
  readonly #world: SystemWorld
  readonly #chance: Chance
  /** Absent: the client has no confirmed subscription. */
  #known: Knowledge | undefined
  readonly #patterns = [`${channel}*`]
  /** Each event that the client has heard, as `EVENT KEY`. */
  readonly #heard = new Set<string>()
  /** The events of its socket, while the client does not read. */
  #unread: Array<() => void> | undefined

  constructor(world: SystemWorld, chance: Chance) {
    this.servers = world.ids
    this.#world = world
    this.#chance = chance
  }

  /** Subscribes, and does so again whenever the connection closes. */
  readonly run: Effect.Effect<never> = Effect.suspend(() => this.#subscribe()).pipe(
    Effect.andThen(Effect.sleep(reconnectMs)),
    Effect.forever,
    Effect.provideService(Process, {
      address: "subscriber",
      isAlive: () => true,
      run: (callback) => this.#unread === undefined ? callback() : void this.#unread.push(callback),
      windowBytes
    })
  )

  /** NoEventIsMissed: the client gets a subscription, and the events tell it of every change. */
  readonly awaitCurrent = Effect.fnUntraced({ self: this }, function*(when: string) {
    const world = this.#world
    let problem = ""
    for (const end = world.now + catchUpLimitMs; world.now < end; yield* Effect.sleep(25)) {
      const [known, values] = [this.#known, this.#readAll()]
      problem = "has no subscription"
      if (known === undefined || values === undefined) continue
      const stale = [...known.keys(), ...values.keys()].find((key) => !fits(known.get(key), values.get(key)))
      if (stale === undefined) return world.happens("events.current")
      problem = `has no event for the last change of ${stale}`
    }
    world.violate("NoEventIsMissed", `the subscriber ${problem}, ${catchUpLimitMs} ms ${when}`)
  })

  /**
   * NoEventIsMissed: a new client reads nothing during `writes`, which flood the keys that contain `word`, and then let
   * the `timers` expire. It hears of each expiry later, or loses its connection.
   */
  readonly overwhelm = Effect.fnUntraced(
    { self: this },
    function*(word: string, timers: ReadonlyArray<string>, writes: Effect.Effect<void>) {
      const world = this.#world
      for (let n = 0; n < floodPatterns; n++) this.#patterns.push(`${channel}*${word}`.padEnd(200 + n, "*"))
      yield* Effect.forkScoped(this.run)
      yield* this.awaitCurrent("after it has started")
      const unreadWrites = Effect.gen({ self: this }, function*() {
        this.#unread = []
        yield* writes
        for (const callback of this.#unread) callback()
        this.#unread = undefined
      })
      if (yield* this.hears(timers.map((key) => `expired ${key}`), unreadWrites)) world.happens("events.late")
    },
    Effect.scoped
  )

  /**
   * NoEventIsMissed: the subscribed client hears these events of `writes`, each given as `EVENT KEY`. The result is
   * false if it loses its connection first.
   */
  readonly hears = Effect.fnUntraced(
    { self: this },
    function*(events: ReadonlyArray<string>, writes: Effect.Effect<void>) {
      const [world, known] = [this.#world, this.#known]
      this.#heard.clear()
      yield* writes
      const missed = (): string | undefined => events.find((event) => !this.#heard.has(event))
      for (const end = world.now + catchUpLimitMs; world.now < end; yield* Effect.sleep(25)) {
        if (known === undefined || this.#known !== known) return false
        if (missed() === undefined) return true
      }
      world.violate("NoEventIsMissed", `the subscriber is connected, and has not heard "${missed()}"`)
      return false
    }
  )

  /** `undefined`: a shard is in flight. */
  #readAll(): Map<string, string> | undefined {
    const contents = Array.from({ length: this.#world.shards }, (_, n) => this.#world.newest(n + 1))
    if (contents.includes(undefined)) return undefined
    return new Map(contents.flatMap((content) => visibleIn(content!, "")))
  }

  #hear(known: Knowledge, key: string, event: string): void {
    const world = this.#world
    world.happens(`events.${event}`)
    if (isInternal(key)) world.violate("RepliesFit", `the subscriber hears of ${JSON.stringify(key)}`)
    this.#heard.add(`${event} ${key}`)
    if (event !== "set") return void known.delete(key)
    const content = world.newest(shardOf(key, world.shards))
    known.set(key, content === undefined ? unknown : Table.get(content.kv.data, key) ?? exists)
  }

  #subscribe(): Effect.Effect<void> {
    return Effect.callback<void>((resume) => {
      const before = this.#readAll()
      if (before === undefined) return resume(Effect.void)
      const parser = new ReplyParser()
      const socket = net.connect(addressOf(this.#chance.pick(this.servers)))
      let known: Knowledge | undefined
      const close = (): void => {
        if (this.#known === known) this.#known = undefined
        clearTimeout(timer)
        socket.destroy()
        resume(Effect.void)
      }
      const timer = setTimeout(close, 2 * commandTimeoutMs)
      // The subscription begins at some moment between the command and its confirmation.
      const confirm = (): void => {
        const after = this.#readAll()
        if (after === undefined) return close()
        clearTimeout(timer)
        const keys = [...before.keys(), ...after.keys()]
        known = this.#known = new Map(
          keys.map((key) => [key, before.get(key) === after.get(key) ? after.get(key)! : unknown])
        )
      }
      socket.on("connect", () => socket.write(encodeCommand(["PSUBSCRIBE", ...this.#patterns]), "latin1"))
      socket.on("error", close).on("close", close)
      socket.on("data", (chunk: Buffer) => {
        parser.push(chunk)
        for (let reply = parser.next(); reply !== undefined; reply = parser.next()) {
          const [kind, , name, event] = reply instanceof ProtocolError ? [] : wordsOf(reply)
          if (kind === "psubscribe") confirm()
          else if (kind === "pmessage" && known !== undefined) this.#hear(known, name!.slice(channel.length), event!)
          else return close()
        }
      })
      return Effect.sync(close)
    })
  }
}
