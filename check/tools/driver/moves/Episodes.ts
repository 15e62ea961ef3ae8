/** Random sequences of moves that reach deep states: diverging logs, snapshots, and messages of earlier terms. */
import type { Random } from "../../support/Random.ts"
import { lastOf, type ServerId } from "../adapter/protocol.ts"
import type { Run } from "../run/Run.ts"
import { held, isOn, type Link } from "./held.ts"
import type { Move, Until } from "./Move.ts"
import { Picker } from "./Picker.ts"

/** In percent, at each opportunity. */
export interface Chances {
  readonly restart: number
  readonly compact: number
  readonly read: number
  /** That a new leader hears nothing more from one follower for several terms. */
  readonly hold: number
  /** That messages in flight are overtaken and arrive late. */
  readonly delay: number
}

const untils: ReadonlyArray<Until> = ["stored", "stored", "committed", "committed", "changed", "quiet", "quiet"]

/** A hold ends once its receiver leads again, or else after so many elections. */
const longestHold = 4

export class Episodes {
  readonly #run: Run
  readonly #random: Random
  readonly #pick: Picker
  readonly #chances: Chances
  /** The leaders of the earlier calls of `term`. */
  readonly #elected: Array<ServerId> = []
  /** The length of `#elected` when the latest hold began. */
  #heldSince = 0

  constructor(run: Run, random: Random, chances: Chances) {
    this.#run = run
    this.#random = random
    this.#pick = new Picker(run, random)
    this.#chances = chances
  }

  /** An election, and a few rounds of writes that reach some of the servers. */
  *term(): Generator<Move> {
    const random = this.#random
    const quorum = this.#run.servers.length >> 1
    const previous = this.#elected.at(-1)
    const electable = this.#run.servers.filter((server) =>
      server !== previous && this.#supporters(server).length >= quorum
    )
    // A leader that returns may remember too much of its earlier term.
    const link = held.get(this.#run)
    const returning = electable.filter((server) => server === (link?.to ?? this.#elected.at(-2)))
    const returns = returning.length > 0 && random.percent(link === undefined ? 50 : 80)
    const server = this.#pick.rather(returns ? returning : electable, 75)
    const others = this.#pick.others(server)
    const willing = this.#supporters(server)
    const voters = this.#pick.some(
      willing.length >= quorum && random.percent(75) ? willing : others,
      random.percent(85) ? quorum : 1 + random.below(others.length)
    )
    yield { move: "elect", server, voters }
    yield* this.#upset(random.of(voters))
    if (!this.#run.state(server).leader) return
    this.#elected.push(server)
    if (random.percent(this.#chances.read)) yield { move: "read", server }
    if (link !== undefined) yield* this.#whileHeld(server, link)
    else if (random.percent(this.#chances.hold)) yield* this.#hold(server)
    // Entries that few servers have may be overwritten, so a term is often short during a hold.
    const isShort = held.has(this.#run) && random.percent(70)
    for (let rounds = isShort ? 0 : 1 + random.below(3); rounds > 0 && this.#run.state(server).leader; rounds--) {
      if (random.percent(70)) yield { move: "write", server, count: random.of([1, 1, 2, 4]) }
      if (random.percent(this.#chances.delay / 3)) yield { move: "settle", servers: [server, random.of(others)] }
      if (random.percent(20)) break
      const peers = random.of([voters, [random.of(others)], this.#pick.some(others, 1 + random.below(others.length))])
      yield* this.#replicate(server, peers, random.of(untils))
      yield* this.#read()
      yield* this.#upset(random.of(peers))
      if (random.percent(this.#chances.compact)) yield { move: "compact", server }
    }
    if (random.percent(40 - this.#chances.delay / 3)) yield { move: "isolate", server }
    if (random.percent(this.#chances.restart)) yield { move: "restart", server }
  }

  /** One or two candidates ask a voter, whose replies may be repeated, or arrive after the next timeout. */
  *contest(): Generator<Move> {
    const random = this.#random
    const voter = this.#pick.any()
    const candidates = this.#pick.some(this.#pick.others(voter), 1 + random.below(2))
    for (let rounds = 1 + random.below(3); rounds > 0; rounds--) {
      const server = random.of(candidates)
      yield { move: "campaign", server }
      if (random.percent(70)) yield { move: random.of(["deliver", "duplicate"]), from: server, to: voter, position: 0 }
      if (random.percent(60)) yield { move: "settle", servers: [server, voter] }
      yield* this.#upset(voter)
    }
  }

  /** A follower falls behind the leader, and catches up in several tries whose replies may be lost. */
  *catchUp(): Generator<Move> {
    const random = this.#random
    const [server, ...deposed] = this.#pick.leaders().sort((a, b) => this.#run.state(b).term - this.#run.state(a).term)
    if (server === undefined) return
    const laggard = random.of(deposed.length > 0 && random.percent(70) ? deposed : this.#pick.others(server))
    const peers = this.#pick.others(server).filter((peer) => peer !== laggard)
    for (let rounds = 1 + random.below(2); rounds > 0; rounds--) {
      yield { move: "write", server, count: random.of([1, 2, 3]) }
      yield* this.#replicate(server, peers, "quiet")
      if (random.percent(3 * this.#chances.compact)) yield { move: "compact", server }
    }
    for (let tries = 1 + random.below(3); tries > 0; tries--) {
      if (random.percent(50)) yield { move: "write", server, count: random.of([1, 2]) }
      if (random.percent(50)) yield { move: "isolate", server: laggard }
      if (random.percent(this.#chances.delay)) yield { move: "tick", server, ms: this.#run.traits.heartbeatMs }
      yield* this.#replicate(server, [laggard], random.of(["changed", "quiet"] as const))
      yield* this.#upset(laggard)
    }
  }

  /** A leader hands over to a peer that may lag. The request may arrive late, and the old leader may go on. */
  *handOver(): Generator<Move> {
    const random = this.#random
    const server = this.#pick.writer()
    const to = random.of(this.#pick.others(server))
    yield { move: "transfer", server, to }
    if (random.percent(50)) yield { move: "write", server, count: 1 }
    if (random.percent(80)) yield { move: "settle", servers: [server, to] }
    yield* this.#read()
    if (random.percent(70)) yield { move: "settle", servers: random.of([this.#run.servers, this.#pick.others(server)]) }
    if (random.percent(50)) yield { move: "write", server: this.#pick.writer(), count: 1 }
  }

  /** Brings hidden damage to light: late messages arrive, servers read their disks, and all apply one more write. */
  *heal(): Generator<Move> {
    const { servers } = this.#run
    const { compact, restart } = this.#chances
    yield { move: "release" }
    for (const server of servers) if (this.#random.percent(2 * compact)) yield { move: "compact", server }
    yield { move: "settle", servers }
    for (const server of servers) if (this.#random.percent(3 * restart)) yield { move: "restart", server }
    const rank = (server: ServerId): number =>
      2 * this.#supporters(server).length + Number(this.#run.state(server).leader)
    for (const server of servers.toSorted((a, b) => rank(b) - rank(a))) {
      yield { move: "elect", server, voters: this.#pick.others(server) }
      if (!this.#run.state(server).leader) continue
      yield { move: "write", server, count: 1 }
      yield { move: "replicate", server, peers: this.#pick.others(server), until: "quiet" }
      return
    }
  }

  /** A hold begins as a follower stores new entries, so that its reply describes a log that may be overwritten. */
  *#hold(leader: ServerId): Generator<Move> {
    const random = this.#random
    const follower = random.of(this.#pick.others(leader))
    yield { move: "write", server: leader, count: random.of([2, 4, 6]) }
    yield { move: "replicate", server: leader, peers: [follower], until: "stored" }
    const [from, to] = random.percent(90) ? [follower, leader] : [leader, follower]
    yield { move: "hold", from, to }
    this.#heldSince = this.#elected.length
  }

  /** A new leader either prepares the return of the server that waits for the held messages, or is that server. */
  *#whileHeld(leader: ServerId, { to }: Link): Generator<Move> {
    const random = this.#random
    if (random.percent(90)) yield { move: "write", server: leader, count: random.of([1, 1, 2]) }
    if (leader === to || this.#elected.length >= this.#heldSince + longestHold) yield { move: "release" }
    // With one peer, only a miscounted reply makes a majority of five.
    const peer = leader === to ? random.of(this.#pick.others(leader)) : to
    if (random.percent(90)) yield* this.#replicate(leader, [peer], leader === to ? "quiet" : "stored")
  }

  /** The servers whose logs allow them to vote for this one, and whose votes are not held. */
  #supporters(server: ServerId): Array<ServerId> {
    const [index, term] = lastOf(this.#run.state(server))
    return this.#pick.others(server).filter((other) => {
      const [otherIndex, otherTerm] = lastOf(this.#run.state(other))
      const isHeld = isOn(held.get(this.#run), other, server) || isOn(held.get(this.#run), server, other)
      return !isHeld && (otherTerm < term || otherTerm === term && otherIndex <= index)
    })
  }

  /** Without the appends in flight, the leader sends its entries anew: in a batch, or as a snapshot. */
  *#replicate(server: ServerId, peers: ReadonlyArray<ServerId>, until: Until): Generator<Move> {
    const overtake = this.#random.percent(this.#chances.delay)
    if (!overtake && peers.length > 0 && this.#random.percent(30)) {
      yield { move: "isolate", server: this.#random.of(peers) }
    }
    yield { move: "replicate", server, peers, until, overtake }
  }

  /** The reader may hear from one peer, which is no majority of five servers. */
  *#read(): Generator<Move> {
    if (!this.#random.percent(this.#chances.read)) return
    const server = this.#pick.reader()
    yield { move: "read", server }
    const peer = this.#random.of(this.#pick.others(server))
    if (this.#random.percent(50)) yield { move: "settle", servers: [server, peer] }
  }

  *#upset(server: ServerId): Generator<Move> {
    if (this.#random.percent(this.#chances.compact / 2)) yield { move: "compact", server }
    if (this.#random.percent(this.#chances.restart)) yield { move: "restart", server }
  }
}
