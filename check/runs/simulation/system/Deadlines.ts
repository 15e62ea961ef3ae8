/**
 * Answered: a running server replies to a Redis command by its deadline, and never begins the command later. A command
 * arrives when it is sent and the command before it has its reply.
 */
import type { RespConnection } from "../../../../src/client/RespConnection.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Due } from "../rules/Clock.ts"
import type { Words } from "./Model.ts"
import { commandTimeoutMs } from "./Server.ts"
import type { SystemWorld } from "./SystemWorld.ts"

/** The time for both ways through the network, and for a slow clock. A lost segment is retransmitted after 60 ms. */
const slackMs = { lossless: 300, lossy: 1000 }

/** The most steps of a command, each of which has a whole `commandTimeout`. A shard's keys fit on one page. */
const stepsOf = ([name, ...keys]: Words, { shards, sharing }: SystemWorld): number => {
  if (name === "DEL" || name === "EXISTS") return keys.length
  if (sharing === undefined) return 1
  // A page takes two reads if it has undecided keys. DBSIZE reads all shards at once, before and after an expiry.
  if (name === "KEYS") return 2 * shards
  return name === "DBSIZE" ? 5 : 1
}

interface Arrival {
  readonly server: ServerId
  readonly at: number
  readonly deadline: number
}

export class Deadlines {
  readonly #world: SystemWorld
  /** When each server was last paused or resumed. */
  readonly #excused = new Map<ServerId, number>()
  /** The latest write of each value. */
  readonly #writes = new Map<string, Arrival>()

  constructor(world: SystemWorld) {
    this.#world = world
  }

  excuse(server: ServerId): void {
    this.#excused.set(server, this.#world.now)
  }

  #isExcused({ at, server }: Arrival): boolean {
    return this.#world.hostOf(server).isPaused || (this.#excused.get(server) ?? -1) >= at
  }

  /** The server proposes a write of this value to its own log. */
  begins(server: ServerId, value: string): void {
    const [world, write] = [this.#world, this.#writes.get(value)]
    if (write?.server !== server || world.now <= write.deadline || this.#isExcused(write)) return
    world.violate(
      "Answered",
      `${server} begins the write of ${value} ${(world.now - write.at).toFixed(0)} ms after its arrival`
    )
  }

  /** Starts the time of a command; returns the timer that reports a missing reply. */
  #arrives(server: ServerId, words: Words): Due {
    const world = this.#world
    const [name, , value] = words
    const limitMs = stepsOf(words, world) * commandTimeoutMs
      + slackMs[world.network.conditions.lossPercent > 0 ? "lossy" : "lossless"]
    const arrival: Arrival = { server, at: world.now, deadline: world.now + limitMs }
    // Only the workload's values are unique.
    if ((name === "SET" || name === "APPEND") && /^v\d/.test(value!)) this.#writes.set(value!, arrival)
    return world.simulator.clock.after(limitMs, () => {
      if (this.#isExcused(arrival) || !world.isUp(server)) return
      world.violate("Answered", `${server} gives no reply to ${words.join(" ").slice(0, 60)} within ${limitMs} ms`)
    })
  }

  /** The connection's `send`, with a check of each reply's time. */
  timed(server: ServerId, send: RespConnection["send"]): RespConnection["send"] {
    const waiting: Array<Words> = []
    let timer: Due | undefined
    return (words, tell) => {
      if (waiting.push(words) === 1) timer = this.#arrives(server, words)
      send(words, (reply) => {
        timer!.cancelled = true
        waiting.shift()
        if (waiting.length > 0) timer = this.#arrives(server, waiting[0]!)
        tell(reply)
      })
    }
  }
}
