/**
 * Random schedules. Each run draws its own weights, since a bug may need much of one fault and none of another. A
 * schedule mixes single steps, which reach any interleaving, with whole episodes, which reach deep states.
 */
import type { Random } from "../../support/Random.ts"
import type { ServerId } from "../adapter/protocol.ts"
import type { Run } from "../run/Run.ts"
import { Episodes } from "./Episodes.ts"
import { movable } from "./held.ts"
import type { Move } from "./Move.ts"
import { Picker } from "./Picker.ts"

type Choice = readonly [weight: number, moves: () => Iterable<Move>]

export class Schedule {
  partitions = 0
  readonly #run: Run
  readonly #random: Random
  /** Single steps deliver nothing between these servers and the others. */
  #separated: ReadonlyArray<ServerId> = []
  /** The chance, in percent, that a delivery takes the oldest message. */
  readonly #orderly: number
  readonly #pick: Picker
  readonly #episodes: Episodes
  readonly #choices: ReadonlyArray<Choice>

  constructor(run: Run, random: Random) {
    this.#run = run
    this.#random = random
    const { transport, restart, compact, reads, transfer } = run.traits
    const rate = (possible = true): number => possible ? random.of([0, 0.5, 1, 1, 3]) : 0
    const [restarts, compactions] = [rate(restart), rate(compact)]
    const [readings, transfers] = [reads ? random.of([0.5, 1, 3]) : 0, rate(transfer === true)]
    this.#orderly = random.of([0, 50, 90])
    this.#pick = new Picker(run, random)
    this.#episodes = new Episodes(run, random, {
      restart: 10 * restarts,
      compact: 25 * compactions,
      hold: random.of(run.servers.length > 3 ? [0, 50, 100] : [0, 0, 30]),
      read: 30 * readings,
      delay: transport === "connections" ? 0 : random.of([0, 50, 100])
    })
    const [steps, terms] = random.of([[1, 0], [1, 1], [1, 4], [1, 20], [0, 1], [0, 1]] as const)
    const single = (weight: number, move: () => Move): Choice => [steps * weight, () => [move()]]
    this.#choices = [
      single(random.of([40, 60, 120]), () => this.#transmit("deliver")),
      single(15, () => this.#tick()),
      single(random.of([3, 6, 12]), () => ({ move: "write", server: this.#pick.writer(), count: 1 })),
      single({ datagrams: 4, connections: 1, calls: 6 }[transport] * rate(), () => this.#transmit("lose")),
      single(random.of([3, 20]) * rate(transport === "datagrams"), () => this.#transmit("duplicate")),
      single(rate(transport === "connections"), () => this.#cut()),
      single(2 * restarts, () => ({ move: "restart", server: this.#pick.recent() })),
      single(2 * compactions, () => ({ move: "compact", server: this.#pick.recent() })),
      single(rate(), () => ({ move: "campaign", server: this.#pick.recent() })),
      single(5 * readings, () => ({ move: "read", server: this.#pick.reader() })),
      single(transfers, () => this.#transfer()),
      [steps * rate(), () => this.#partition()],
      [terms * transfers / 4, () => this.#episodes.handOver()],
      [terms * rate() / 3, () => this.#episodes.catchUp()],
      [terms * rate() / 4, () => this.#episodes.contest()],
      [terms, () => this.#episodes.term()]
    ]
  }

  /** The next move depends on the run's state, so the caller plays each move before it asks for the next. */
  *moves(steps: number): Generator<Move> {
    yield* this.faults(steps)
    yield* this.heal()
  }

  /** The moves until the run has so many steps. The caller may stop after any of them. */
  *faults(steps: number): Generator<Move> {
    const total = this.#choices.reduce((sum, [weight]) => sum + weight, 0)
    for (let drawn = 0; drawn < steps && this.#run.transcript.length < steps; drawn++) {
      let left = this.#random.fraction() * total
      yield* (this.#choices.find(([weight]) => (left -= weight) < 0) ?? this.#choices.at(-1)!)[1]()
    }
  }

  /** Forces an election and a write, which bring hidden damage to light. */
  heal(): Generator<Move> {
    return this.#episodes.heal()
  }

  #tick(): Move {
    const { heartbeatMs, electionTimeoutMs } = this.#run.traits
    const server = this.#random.percent(30) ? this.#pick.writer() : this.#pick.any()
    const long = this.#random.percent(this.#run.state(server).leader ? 5 : this.#pick.leaders().length > 0 ? 25 : 60)
    return { move: "tick", server, ms: long ? Math.ceil(electionTimeoutMs / this.#random.of([1, 2])) : heartbeatMs }
  }

  #cut(): Move {
    const server = this.#pick.any()
    return { move: "cut", server, peer: this.#random.of(this.#pick.others(server)) }
  }

  #transfer(): Move {
    const server = this.#pick.writer()
    return { move: "transfer", server, to: this.#random.of(this.#pick.others(server)) }
  }

  /** With no message to act on, time passes. */
  #transmit(move: "deliver" | "duplicate" | "lose"): Move {
    const deliverable = movable(this.#run)
    const messages = move === "lose" ? deliverable : deliverable.filter(({ from, to }) => !this.#apart(from, to))
    if (messages.length === 0) return this.#tick()
    const among = this.#random.percent(50) ? messages : messages.slice(-this.#run.servers.length)
    const { id, from, to } = this.#random.percent(this.#orderly) ? messages[0]! : this.#random.of(among)
    const link = deliverable.filter((message) => message.from === from && message.to === to)
    return { move, from, to, position: link.length - 1 - link.findIndex((message) => message.id === id) }
  }

  #apart(one: ServerId, other: ServerId): boolean {
    return this.#separated.includes(one) !== this.#separated.includes(other)
  }

  /** Separates a minority, often with a leader, or heals the partition. Its messages arrive late, or never. */
  *#partition(): Generator<Move> {
    if (this.#separated.length > 0) {
      if (this.#random.percent(50)) { for (const server of this.#separated) yield { move: "isolate", server } }
      this.#separated = []
    } else {
      const first = this.#random.percent(50) ? this.#pick.writer() : this.#pick.any()
      const companions = this.#random.below(Math.max(1, (this.#run.servers.length - 1) >> 1))
      this.#separated = [first, ...this.#pick.some(this.#pick.others(first), companions)]
      this.partitions++
    }
  }
}
