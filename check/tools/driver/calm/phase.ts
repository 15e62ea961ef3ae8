/**
 * The calm phase of a run: some servers get a network without faults, and must apply a new value.
 *
 * The driver chooses all servers or a bare majority, and cuts off the others. In half of the runs it first loses every
 * message in flight. It then advances the clocks evenly, delivers messages in order, and proposes a value to each
 * leader once per election timeout. Every chosen server must apply a new value, or install a snapshot that covers one.
 * All other rules still hold.
 *
 * Half of the phases are *idle*: a leader that has stored a value gets no other, and the initial loss includes the
 * first write's messages. Timers alone must then update the followers. Reads follow, once per timeout.
 *
 * After five timeouts, the clocks of servers without a leader run faster in turn, because an adapter may fix the
 * timeouts.
 */
import type { ServerId, Traits } from "../adapter/protocol.ts"
import { patience, tickOf } from "../run/healthy.ts"
import type { Message, Run } from "../run/Run.ts"

export interface Calm {
  /** All servers, or a bare majority. The others are cut off. */
  readonly servers: ReadonlyArray<ServerId>
  /** Whether the phase begins with the loss of every message in flight. */
  readonly losesAll: boolean
  /**
   * Whether a leader gets no further write once it has stored one, so that its timers must bring the followers up to
   * date. `losesAll` then includes the messages of the first write. Reads follow when all servers have the value.
   */
  readonly idle?: boolean
}

export interface Ending {
  /**
   * `flooded`: the servers send too much for a verdict. `blocked`: a server waits for a call that the driver cannot
   * fail. `violated`: another rule has ended the run.
   */
  readonly result: "recovered" | "stuck" | "flooded" | "blocked" | "violated"
  /** The position in the transcript of the phase's first step. */
  readonly from: number
  readonly ms: number
  /** The chosen servers that have not applied a new value, or else those that have answered no read. */
  readonly waiting: ReadonlyArray<ServerId>
  readonly awaited: "value" | "read"
}

/** Most clusters recover within so many timeouts. */
const usualTimeouts = 5
/** The messages in flight are delivered so many times after a tick: some libraries answer each reply at once. */
const hopsPerTick = 4
const mostDeliveries = 200_000
/** A deadline ends only a phase with so many deliveries, so that the last run of a healthy search gets its verdict. */
const mostLateDeliveries = 20_000

/** After the usual time, the clocks of servers without a leader run faster in turn, each for some timeouts. */
const drift = { timeouts: 2, factor: 4 }

const timeoutOf = ({ electionTimeoutMs, stickyMs }: Traits): number => Math.max(electionTimeoutMs, stickyMs)

/** The time within which a cluster should recover. */
export const limitOf = (traits: Traits): number => traits.recoveryMs ?? patience * timeoutOf(traits)

/** The first step of the last quarter of a phase. That quarter is long enough for a server that backs off. */
export const lastQuarterOf = (run: Run, from: number): number => Math.floor((from + 3 * run.transcript.length) / 4)

/**
 * Whether one of the servers still waits for the reply to a call that another one received before the step `before`.
 * The driver can fail a call only before its delivery. A real transport may also give up on a handler that blocks.
 */
const hasBlockedCall = (
  { traits, transcript }: Run,
  servers: ReadonlyArray<ServerId>,
  before: number
): boolean => {
  if (traits.transport !== "calls") return false
  const blocked = new Map<number, Message>()
  let namesReplies = false
  for (const [at, { message, outcome, step }] of transcript.entries()) {
    if (step.op === "deliver" && message!.replyTo === undefined && at < before) blocked.set(step.id, message!)
    if (step.op === "start") {
      for (const { from, id, to } of blocked.values())
        if (from === step.server || to === step.server) blocked.delete(id)
    }
    for (const { replyTo } of outcome.sent) {
      if (replyTo === undefined) continue
      namesReplies = true
      blocked.delete(replyTo)
    }
  }
  return namesReplies && blocked.values().some(({ from, to }) => servers.includes(from) && servers.includes(to))
}

export class Phase {
  #ms = 0
  #deliveries = 0
  readonly #from: number
  readonly #losesAll: boolean
  readonly #run: Run
  readonly #servers: ReadonlyArray<ServerId>
  readonly #firstValue: number
  /** The lowest index at which a server has applied a new value. */
  #index = Infinity
  readonly #applied = new Set<ServerId>()
  #seen: number
  readonly #proposals = new Map<ServerId, { readonly term: number; readonly ms: number }>()
  readonly #isIdle: boolean
  readonly #firstRead: number
  readonly #answered = new Set<ServerId>()
  #lastReadMs = -Infinity
  readonly #deadline: number

  /** The deadline is a value of `performance.now()`. */
  constructor(run: Run, { idle = false, losesAll, servers }: Calm, deadline = Infinity) {
    this.#run = run
    this.#isIdle = idle
    this.#deadline = deadline
    this.#firstRead = run.nextRead
    this.#losesAll = losesAll
    this.#servers = servers
    this.#firstValue = run.nextValue
    this.#from = this.#seen = run.transcript.length
  }

  /** Plays until no chosen server waits, or the phase has lasted `mostMs`. It reports nothing. */
  async play(mostMs: number): Promise<Ending> {
    if (this.#losesAll && this.#ms === 0) await this.#lose(this.#run.inFlight)
    while (!this.#isOver && this.#ms < mostMs) await this.#round()
    const awaited = this.#lagging.length > 0 ? "value" : "read"
    return { result: this.#result, from: this.#from, ms: this.#ms, waiting: this.#waiting, awaited }
  }

  #observe(): void {
    for (const { step, outcome } of this.#run.transcript.slice(this.#seen)) {
      if (outcome.reads?.some(([read]) => read >= this.#firstRead)) this.#answered.add(step.server)
      const fresh = outcome.applied.find(([, value]) => value !== null && value >= this.#firstValue)
      if (fresh === undefined) continue
      this.#index = Math.min(this.#index, fresh[0])
      this.#applied.add(step.server)
    }
    this.#seen = this.#run.transcript.length
  }

  /** The servers without a new value. A server may also get the value within a snapshot. */
  get #lagging(): ReadonlyArray<ServerId> {
    this.#observe()
    return this.#servers.filter((it) => !this.#applied.has(it) && this.#run.state(it).snapshot[0] < this.#index)
  }

  get #waiting(): ReadonlyArray<ServerId> {
    const lagging = this.#lagging
    const { followerReads, reads } = this.#run.traits
    if (lagging.length > 0 || !this.#isIdle || reads === undefined) return lagging
    return followerReads || this.#answered.size === 0 ? this.#servers.filter((it) => !this.#answered.has(it)) : []
  }

  get #isLate(): boolean {
    return this.#deliveries >= mostLateDeliveries && performance.now() >= this.#deadline
  }

  /** Whether the phase has used up its budget of messages. */
  get isSpent(): boolean {
    return this.#deliveries >= mostDeliveries
  }

  get #result(): Ending["result"] {
    if (this.#run.violation) return "violated"
    if (this.#waiting.length === 0) return "recovered"
    if (this.isSpent ? this.#ms < limitOf(this.#run.traits) : this.#isLate) return "flooded"
    return hasBlockedCall(this.#run, this.#servers, lastQuarterOf(this.#run, this.#from)) ? "blocked" : "stuck"
  }

  get #isOver(): boolean {
    return this.#run.violation !== undefined || this.#waiting.length === 0 || this.isSpent || this.#isLate
  }

  get #hasLeader(): boolean {
    return this.#servers.some((server) => this.#run.state(server).leader)
  }

  /** The timeouts since the usual time has ended. */
  get #delay(): number {
    return this.#ms / timeoutOf(this.#run.traits) - usualTimeouts
  }

  async #lose(messages: ReadonlyArray<Message>): Promise<void> {
    for (const message of messages) if (!this.#run.violation) await this.#run.lose(message)
  }

  /** Advances each clock by one tick. */
  async #round(): Promise<void> {
    const run = this.#run
    const ms = tickOf(run)
    await this.#lose(run.inFlight.filter((message) => !this.#isInside(message)))
    // A call to a server that is cut off fails only after that server has replied.
    for (const server of run.traits.transport === "calls" ? run.servers : this.#servers) {
      await this.#propose()
      await this.#read()
      await this.#deliver()
      if (this.#isOver) return
      await run.tick(server, this.#isFast(server) ? drift.factor * ms : ms)
    }
    this.#ms += ms
  }

  #isInside({ from, to }: Message): boolean {
    return this.#servers.includes(from) && this.#servers.includes(to)
  }

  /** An adapter may fix the timeouts. With even clocks, a server that cannot win would then always be the first. */
  #isFast(server: ServerId): boolean {
    if (this.#delay < 0 || this.#hasLeader) return false
    return server === this.#servers[Math.floor(this.#delay / drift.timeouts) % (this.#servers.length + 1)]
  }

  /** Each leader gets a value at once, and another after each timeout, since it may drop a proposal. */
  async #propose(): Promise<void> {
    for (const server of this.#servers) {
      const { leader, term } = this.#run.state(server)
      const last = this.#proposals.get(server)
      if (!leader || this.#isOver) continue
      if (last?.term === term && (!this.#isDue(last.ms) || this.#isIdle && this.#hasStored(server))) continue
      const isLost = this.#isIdle && this.#losesAll && this.#proposals.size === 0
      const since = this.#run.transcript.length
      this.#proposals.set(server, { term, ms: this.#ms })
      await this.#run.propose(server)
      if (isLost) await this.#lose(this.#run.inFlight.filter(({ step }) => step >= since))
    }
  }

  #isDue(lastMs: number): boolean {
    return this.#ms - lastMs >= timeoutOf(this.#run.traits)
  }

  /** Only a value of the leader's own term counts, since the leader need not commit any other. */
  #hasStored(leader: ServerId): boolean {
    const { log, snapshot, term } = this.#run.state(leader)
    return snapshot[1] === term && snapshot[0] >= this.#index
      || log.some(([written, value]) => written === term && value !== null && value >= this.#firstValue)
  }

  /** A server may drop a read, so it gets one per timeout. An earlier read could wake a leader as a write does. */
  async #read(): Promise<void> {
    if (this.#lagging.length > 0 || !this.#isDue(this.#lastReadMs)) return
    this.#lastReadMs = this.#ms
    for (const server of this.#waiting) if (!this.#isOver) await this.#run.read(server)
  }

  /** Each hop delivers all that is in flight, so no backlog can delay a heartbeat. A stuck leader gets fewer hops. */
  async #deliver(): Promise<void> {
    for (let hops = this.#delay >= 0 && this.#hasLeader ? 1 : hopsPerTick; hops > 0; hops--) {
      for (const message of this.#run.inFlight.filter((it) => this.#isInside(it))) {
        if (this.#isOver) return
        this.#deliveries++
        await this.#run.deliver(message)
      }
    }
  }
}
