/**
 * Random schedules. Each run draws its own weights, since a bug may need much of one fault and none of another. A
 * schedule mixes single steps, which reach any interleaving, with whole terms, which reach deep states.
 */
import type { Random } from "../../support/Random.ts"
import { lastOf, type ServerId } from "../adapter/protocol.ts"
import type { Move, Until } from "./Move.ts"
import type { Run } from "../run/Run.ts"

type Choice = readonly [weight: number, moves: () => Iterable<Move>]

const untils: ReadonlyArray<Until> = ["stored", "committed", "committed", "changed", "quiet", "quiet"]

export class Schedule {
  partitions = 0
  readonly #run: Run
  readonly #random: Random
  /** Single steps deliver nothing between these servers and the others. */
  #separated: ReadonlyArray<ServerId> = []
  /** The chance, in percent, that a delivery takes the oldest message. */
  readonly #orderly: number
  /** The chances, in percent, of a restart and of a compaction at each point of a term. */
  readonly #restarts: number
  readonly #compactions: number
  readonly #choices: ReadonlyArray<Choice>

  constructor(run: Run, random: Random) {
    this.#run = run
    this.#random = random
    const { transport, restart, compact } = run.traits
    const rate = (possible = true): number => possible ? random.of([0, 0.5, 1, 1, 3]) : 0
    const [restarts, compactions] = [rate(restart), rate(compact)]
    this.#orderly = random.of([0, 50, 90])
    this.#restarts = 10 * restarts
    this.#compactions = 25 * compactions
    const [steps, terms] = random.of([[1, 0], [1, 1], [1, 4], [1, 20], [0, 1], [0, 1]] as const)
    const single = (weight: number, move: () => Move): Choice => [steps * weight, () => [move()]]
    this.#choices = [
      single(random.of([40, 60, 120]), () => this.#transmit("deliver")),
      single(15, () => this.#tick()),
      single(random.of([3, 6, 12]), () => ({ move: "write", server: this.#writer(), count: 1 })),
      single({ datagrams: 4, connections: 1, calls: 6 }[transport] * rate(), () => this.#transmit("lose")),
      single(3 * rate(transport === "datagrams"), () => this.#transmit("duplicate")),
      single(rate(transport === "connections"), () => this.#cut()),
      single(2 * restarts, () => ({ move: "restart", server: this.#recent() })),
      single(2 * compactions, () => ({ move: "compact", server: this.#recent() })),
      single(rate(), () => ({ move: "campaign", server: this.#recent() })),
      [steps * rate(), () => this.#partition()],
      [terms * rate() / 3, () => this.#catchUp()],
      [terms, () => this.#term()]
    ]
  }

  /** The next move depends on the run's state, so the caller plays each move before it asks for the next. */
  *moves(steps: number): Generator<Move> {
    const total = this.#choices.reduce((sum, [weight]) => sum + weight, 0)
    for (let drawn = 0; drawn < steps && this.#run.transcript.length < steps; drawn++) {
      let left = this.#random.fraction() * total
      yield* (this.#choices.find(([weight]) => (left -= weight) < 0) ?? this.#choices.at(-1)!)[1]()
    }
    yield* this.#heal()
  }

  #any(): ServerId {
    return this.#random.of(this.#run.servers)
  }

  /** Half of the time, the server that has just run: a fault does most harm right after a change. */
  #recent(): ServerId {
    return this.#random.percent(50) ? this.#run.transcript.at(-1)!.step.server : this.#any()
  }

  #leaders(): Array<ServerId> {
    return this.#run.servers.filter((server) => this.#run.state(server).leader)
  }

  #writer(): ServerId {
    const leaders = this.#leaders()
    return leaders.length > 0 && this.#random.percent(90) ? this.#random.of(leaders) : this.#any()
  }

  #some(servers: ReadonlyArray<ServerId>, count: number): Array<ServerId> {
    const left = [...servers]
    while (left.length > count) left.splice(this.#random.below(left.length), 1)
    return left
  }

  #others(server: ServerId): Array<ServerId> {
    return this.#run.servers.filter((other) => other !== server)
  }

  #tick(): Move {
    const { heartbeatMs, electionTimeoutMs } = this.#run.traits
    const server = this.#random.percent(30) ? this.#writer() : this.#any()
    const long = this.#random.percent(this.#run.state(server).leader ? 5 : this.#leaders().length > 0 ? 25 : 60)
    return { move: "tick", server, ms: long ? Math.ceil(electionTimeoutMs / this.#random.of([1, 2])) : heartbeatMs }
  }

  #cut(): Move {
    const server = this.#any()
    return { move: "cut", server, peer: this.#random.of(this.#others(server)) }
  }

  /** With no message to act on, time passes. */
  #transmit(move: "deliver" | "duplicate" | "lose"): Move {
    const { deliverable } = this.#run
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
      if (this.#random.percent(50)) for (const server of this.#separated) yield { move: "isolate", server }
      this.#separated = []
    } else {
      const first = this.#random.percent(50) ? this.#writer() : this.#any()
      const companions = this.#random.below(Math.max(1, (this.#run.servers.length - 1) >> 1))
      this.#separated = [first, ...this.#some(this.#others(first), companions)]
      this.partitions++
    }
  }

  /** An election, and a few rounds of writes that reach some of the servers. */
  *#term(): Generator<Move> {
    const random = this.#random
    const quorum = this.#run.servers.length >> 1
    const followers = this.#run.servers.filter((server) => !this.#run.state(server).leader)
    const server = followers.length > 0 && random.percent(80) ? random.of(followers) : this.#any()
    const others = this.#others(server)
    const voters = this.#some(others, random.percent(80) ? quorum : 1 + random.below(others.length))
    yield { move: "elect", server, voters }
    yield* this.#upset(random.of(voters))
    for (let rounds = 1 + random.below(3); rounds > 0 && this.#run.state(server).leader; rounds--) {
      if (random.percent(70)) yield { move: "write", server, count: random.of([1, 1, 2, 3]) }
      if (random.percent(25)) break
      const peers = random.percent(50) ? voters : this.#some(others, 1 + random.below(others.length))
      // Without the appends in flight, the leader sends its entries anew: in a batch, or as a snapshot.
      if (random.percent(30)) yield { move: "isolate", server: random.of(peers) }
      yield { move: "replicate", server, peers, until: random.of(untils) }
      yield* this.#upset(random.of(peers))
      if (random.percent(this.#compactions)) yield { move: "compact", server }
    }
    if (random.percent(40)) yield { move: "isolate", server }
    if (random.percent(this.#restarts)) yield { move: "restart", server }
  }

  /** A follower falls behind the leader, and catches up in several tries whose replies may be lost. */
  *#catchUp(): Generator<Move> {
    const random = this.#random
    const server = this.#writer()
    if (!this.#run.state(server).leader) return
    const laggard = random.of(this.#others(server))
    const peers = this.#others(server).filter((peer) => peer !== laggard)
    for (let rounds = 1 + random.below(2); rounds > 0; rounds--) {
      yield { move: "write", server, count: random.of([1, 2, 3]) }
      yield { move: "replicate", server, peers, until: "quiet" }
      if (random.percent(2 * this.#compactions)) yield { move: "compact", server }
    }
    if (random.percent(50)) yield { move: "write", server, count: random.of([1, 2]) }
    for (let tries = 1 + random.below(3); tries > 0; tries--) {
      if (random.percent(70)) yield { move: "isolate", server: laggard }
      yield { move: "replicate", server, peers: [laggard], until: random.of(["changed", "changed", "quiet"] as const) }
      yield* this.#upset(laggard)
    }
  }

  *#upset(server: ServerId): Generator<Move> {
    if (this.#random.percent(this.#compactions / 3)) yield { move: "compact", server }
    if (this.#random.percent(this.#restarts)) yield { move: "restart", server }
  }

  /** Brings hidden damage to light: some servers read their disks, and all apply one more write. */
  *#heal(): Generator<Move> {
    const { servers } = this.#run
    for (const server of servers) if (this.#random.percent(3 * this.#restarts)) yield { move: "restart", server }
    for (const server of servers.toSorted((a, b) => this.#rank(b) - this.#rank(a))) {
      yield { move: "elect", server, voters: this.#others(server) }
      if (!this.#run.state(server).leader) continue
      yield { move: "write", server, count: 1 }
      yield { move: "replicate", server, peers: this.#others(server), until: "quiet" }
      return
    }
  }

  #rank(server: ServerId): number {
    const state = this.#run.state(server)
    const [index, term] = lastOf(state)
    return term * 2 ** 20 + index * 2 + Number(state.leader)
  }
}
