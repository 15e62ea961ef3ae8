/**
 * ReadIndex: reads that bypass the log (diss. 6.4). The leader records its commit index, and replies once a majority
 * has confirmed its leadership, on request or by replying to a later heartbeat. Any other server asks the leader for
 * the commit index, and replies once it has applied that index. Reads that arrive during a confirmation round wait for
 * the next round and share it: a read that joined an earlier round could miss the writes of a newer leader.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type { ReadMode } from "../../client/ReadMode.ts"
import type { Answer } from "../../client/Servers.ts"
import { HoldsLease } from "../../raft/Read.ts"
import * as ReadRound from "../../raft/ReadRound.ts"
import { HeartbeatTimeout } from "../../raft/Replication.ts"
import type { Index, ServerId, Term } from "../../raft/Server.ts"
import { Ticket } from "../../raft/Vouch.ts"
import type { Told } from "./Requests.ts"
import type { Steps } from "./Steps.ts"
import { ReadQuorum } from "./ReadQuorum.ts"

/** A client that waits for what it wants to see. */
export interface Look<State> {
  readonly mode: ReadMode
  /** Sees the state after the first `index` entries, and has the answer ready. */
  readonly see: (state: State, index: Index) => Told
  /** This server can't say. */
  readonly refuse: (answer: Answer<never>) => Told
}

/** A look, and where its answer comes. */
export interface Looking<State, A> {
  readonly wanted: Look<State>
  readonly answer: Deferred.Deferred<Answer<A>>
}

export const lookFor = <State, A>(mode: ReadMode, look: (state: State, index: Index) => A): Looking<State, A> => {
  const answer = Deferred.makeUnsafe<Answer<A>>()
  const tell = (what: Answer<A>): Told => () => Deferred.doneUnsafe(answer, Effect.succeed(what))
  return { answer, wanted: { mode, see: (state, index) => tell({ type: "replied", reply: look(state, index) }), refuse: tell } }
}

export interface ReadsOptions<State> {
  readonly steps: Pick<Steps<State>, "aside" | "leader" | "server" | "state" | "take">
  /** As rounds of heartbeats are named. */
  readonly elapsed: () => number
  /** Milliseconds after which whoever still waits is told to ask elsewhere. */
  readonly patience: number
  /** So many entries are on this server's disk. */
  readonly saved: () => Index
  /** Whether this server can ask its leader: else only that one answers what isn't stale. */
  readonly asksLeader: boolean
}

/**
 * What another server is asked; the answer has the same `round`. `vouch`: whether it vouches for this one, the leader of `term`. `index`: how
 * much is committed where `to` leads `term`, for which this server vouches.
 */
export interface Question {
  readonly asks: "vouch" | "index"
  readonly to: ServerId
  readonly term: Term
  readonly round: number
}

/** Tenths of milliseconds that the first of many reads waits for others before their round begins. */
const longestGathering = 10

/** Looks that wait for the same, the oldest of them since then. */
interface Waiting<State> {
  readonly since: number
  readonly looks: Array<Look<State>>
}

/** Reads that share a round. */
interface Sharing<State> extends Waiting<State> {
  round: ReadRound.ReadRound
}

export class Reads<State> {
  readonly #of: ReadsOptions<State>
  /** They wait for a round. */
  #asked: Waiting<State> | undefined
  /** They share the round that is under way. */
  #underWay: Sharing<State> | undefined
  /** They wait until so much is applied. */
  #confirmed: Array<Waiting<State> & { readonly index: Index }> = []
  /** Reads whose reply waits for the disk. */
  readonly #unsaved = new Set<Look<State>>()
  #round = 0
  #questions: Array<Question> = []
  /** Others that are asked are sent a heartbeat, too. */
  #vouchers = new ReadQuorum()

  /** How many shared the latest round. */
  #together = 0
  /** How many waited for the next one a turn ago. */
  #seen = 0
  /** The next round waits for another turn of the event loop, which brings more reads. */
  gathers = false

  constructor(options: ReadsOptions<State>) {
    this.#of = options
  }

  /** Whether a round is under way: whoever comes now waits until it has ended. */
  get isUnderWay(): boolean {
    return this.#underWay !== undefined
  }

  /** Whether several shared the latest round. */
  get areShared(): boolean {
    return this.#together > 1
  }

  /** Whether this server answers such reads, as far as it knows; else whoever leads does. */
  answers(mode: ReadMode): boolean {
    const { asksLeader, steps } = this.#of
    return mode === "stale" || steps.server.role === "leader" || (mode === "follower" && asksLeader)
  }

  /** Whether it has to wait for a round. */
  ask(look: Look<State>): boolean {
    const { elapsed, steps } = this.#of
    if (look.mode === "stale") this.#show(look)
    else if (look.mode === "lease" && HoldsLease(steps.server, elapsed())) {
      if (steps.server.lastApplied === steps.server.commitIndex) this.#show(look)
      else this.askFrom(steps.server.commitIndex, look)
    } else {
      (this.#asked ??= { since: elapsed(), looks: [] }).looks.push(look)
      return true
    }
    return false
  }

  /** It may see any state after the first `index` entries. */
  askFrom(index: Index, look: Look<State>): void {
    const latest = this.#confirmed.at(-1)
    if (latest?.index === index) latest.looks.push(look)
    else this.#confirmed.push({ index, since: this.#of.elapsed(), looks: [look] })
  }

  /** To be asked now. */
  questions(): ReadonlyArray<Question> {
    const questions = this.#questions
    if (questions.length > 0) this.#questions = []
    return questions
  }

  /** `j` has vouched for this leader; whether anybody waits for that. */
  vouched(j: ServerId, term: Term, round: number): boolean {
    this.#vouchers = this.#vouchers.with(j)
    return this.#update((underWay) => ReadRound.Vouched(underWay, j, term, round))
  }

  /** So much was committed after this server had asked its leader; whether anybody waits for that. */
  told(round: number, index: Index): boolean {
    return this.#update((underWay) => ReadRound.Told(underWay, round, index))
  }

  /** Applies a reply to the round in flight, and returns whether the round has accepted it. */
  #update(apply: (round: ReadRound.ReadRound) => ReadRound.ReadRound | undefined): boolean {
    const round = this.#underWay && apply(this.#underWay.round)
    if (round !== undefined) this.#underWay!.round = round
    return round !== undefined
  }

  /** How much `j` has to have applied for what it reads, which has vouched for the leader of `term`; `undefined`: others have to be asked. */
  ticket(j: ServerId, term: Term): Index | undefined {
    const index = Ticket(this.#of.steps.server, j, term)
    return index !== undefined && index <= this.#of.saved() ? index : undefined
  }

  #isLate(waiting: Waiting<State> | undefined): boolean {
    const { elapsed, patience } = this.#of
    return waiting !== undefined && elapsed() > waiting.since + 10 * patience
  }

  /** How many wait for a round. */
  get size(): number {
    return (this.#asked?.looks.length ?? 0) + (this.#underWay?.looks.length ?? 0)
  }

  /** Begins a round if one is due, and answers who can be answered by now. `isLast`: a round that doesn't begin now will have to wait. */
  proceed(isLast = false): void {
    const { steps } = this.#of
    if (steps.leader === null || this.#isLate(this.#underWay ?? this.#asked)) steps.aside(...this.#refuse())
    this.#confirm()
    this.gathers = !isLast && this.#underWay === undefined && this.#asked !== undefined && this.#isGrowing(this.#asked)
    if (this.#underWay === undefined && this.#asked !== undefined && !this.gathers) {
      this.#begin(this.#asked)
      // Alone, it is a majority.
      this.#confirm()
    }
    if (this.#confirmed.length === 0) return
    const { lastApplied } = steps.server
    const all = this.#confirmed
    // Whoever is told may read again at once.
    this.#confirmed = all.filter((waiting) => waiting.index > lastApplied && !this.#isLate(waiting))
    for (const waiting of all) {
      if (this.#confirmed.includes(waiting)) continue
      for (const look of waiting.looks) {
        if (waiting.index > lastApplied) steps.aside(this.#elsewhere(look))
        else this.#show(look)
      }
    }
  }

  /**
   * At once, whatever is being saved: what is committed a majority has on its disks. (A server that is alone commits before it has saved.)
   */
  #show(look: Look<State>): void {
    const { saved, steps } = this.#of
    const { lastApplied } = steps.server
    const told = look.see(steps.state, lastApplied)
    if (lastApplied <= saved()) told()
    else steps.aside(this.#afterSave(look, told))
  }

  /** A reply that waits for the disk, unless `end` has refused the read by then. */
  #afterSave(look: Look<State>, told: Told): Told {
    this.#unsaved.add(look)
    return () => {
      if (this.#unsaved.delete(look)) told()
    }
  }

  /** Whether more are likely to come at once: some have since the last turn, and there were several in the round before. */
  #isGrowing({ looks, since }: Waiting<State>): boolean {
    const isMore = looks.length > this.#seen
    this.#seen = looks.length
    return isMore && this.#together > 1 && this.#of.elapsed() < since + longestGathering
  }

  #begin(asked: Waiting<State>): void {
    const { elapsed, steps } = this.#of
    const { server } = steps
    const round = ReadRound.BeginRound(server, this.#round + 1)
    if (round === undefined) return
    const { read, term } = round
    this.#asked = undefined
    // Some of them may be left from when this server led.
    const looks = asked.looks.filter(({ mode }) => this.answers(mode))
    if (looks.length < asked.looks.length) steps.aside(...asked.looks.filter((look) => !looks.includes(look)).map((look) => this.#elsewhere(look)))
    if (looks.length === 0) return
    this.#underWay = { ...asked, looks, round }
    this.#round = round.number
    this.#together = looks.length
    this.#seen = 0
    const some = read === null ? [steps.leader!] : this.#vouchers.toAsk(server)
    for (const to of some) this.#questions.push({ asks: read === null ? "index" : "vouch", to, term, round: this.#round })
    if (read === null || some.every((j) => this.#vouchers.has(j))) return
    steps.take("HeartbeatTimeoutAction", HeartbeatTimeout(server, Math.max(elapsed(), server.round + 1)), [], undefined, some)
  }

  #confirm(): void {
    if (this.#underWay === undefined) return
    const { looks, round, since } = this.#underWay
    const { server } = this.#of.steps
    const index = ReadRound.RoundIndex(server, round)
    if (index !== undefined) this.#confirmed.push({ index, looks, since })
    else if (server.currentTerm === round.term) return
    // A round of an earlier term is unlikely to be confirmed, so its reads join the next one.
    else this.#asked = { since, looks: [...looks, ...this.#asked?.looks ?? []] }
    if (round.vouchers.length === 0) this.#vouchers = new ReadQuorum()
    this.#underWay = undefined
  }

  /** Who waits for a round is to ask elsewhere. */
  #refuse(): ReadonlyArray<Told> {
    return this.#takeUnconfirmed().map((look) => this.#elsewhere(look))
  }

  #takeUnconfirmed(): ReadonlyArray<Look<State>> {
    const looks = [...this.#underWay?.looks ?? [], ...this.#asked?.looks ?? []]
    this.#asked = this.#underWay = undefined
    return looks
  }

  #elsewhere(look: Look<State>): Told {
    return this.#afterSave(look, look.refuse({ type: "notLeader", leader: this.#of.steps.leader }))
  }

  /** Refuses every pending read, because the server stops or cannot serve reads for now. */
  end(answer: Answer<never> = { type: "notLeader", leader: this.#of.steps.leader }): ReadonlyArray<Told> {
    const pending = [...this.#takeUnconfirmed(), ...this.#confirmed.flatMap(({ looks }) => looks), ...this.#unsaved]
    this.#confirmed = []
    this.#unsaved.clear()
    return pending.map((look) => look.refuse(answer))
  }
}
