/** The calm phase of a run: some servers get a network without faults, and must apply a new value. */
import type { Random } from "../../support/Random.ts"
import type { ServerId, Traits } from "../adapter/protocol.ts"
import { patience, tickOf } from "../run/healthy.ts"
import type { Message, Run } from "../run/Run.ts"

export interface Calm {
  /** All servers, or a bare majority. The others are cut off. */
  readonly servers: ReadonlyArray<ServerId>
  /** Whether the phase begins with the loss of every message in flight. */
  readonly losesAll: boolean
}

export interface Ending {
  /** `flooded`: the servers send too much for a verdict. `violated`: another rule has ended the run. */
  readonly result: "recovered" | "stuck" | "flooded" | "violated"
  /** The position in the transcript of the phase's first step. */
  readonly from: number
  readonly ms: number
  /** The chosen servers that have not applied a new value. */
  readonly waiting: ReadonlyArray<ServerId>
}

/** The messages in flight are delivered so many times after a tick: some libraries answer each reply at once. */
const hopsPerTick = 4
const mostDeliveries = 200_000

/** After so many timeouts, the clocks of servers without a leader run faster in turn, each for some timeouts. */
const drift = { after: 10, turn: 2, factor: 4 }

export const drawCalm = (run: Run, random: Random): Calm => {
  const servers = [...run.servers]
  const size = random.percent(50) ? servers.length : (servers.length >> 1) + 1
  while (servers.length > size) servers.splice(random.below(servers.length), 1)
  return { servers, losesAll: random.percent(50) }
}

const timeoutOf = ({ electionTimeoutMs, stickyMs }: Traits): number => Math.max(electionTimeoutMs, stickyMs)

/** The time within which a cluster should recover. */
export const limitOf = (traits: Traits): number => traits.recoveryMs ?? patience * timeoutOf(traits)

class Phase {
  ms = 0
  deliveries = 0
  readonly #run: Run
  readonly #servers: ReadonlyArray<ServerId>
  readonly #firstValue: number
  /** The lowest index at which a server has applied a new value. */
  #index = Infinity
  readonly #applied = new Set<ServerId>()
  #seen: number
  readonly #proposals = new Map<ServerId, { readonly term: number; readonly ms: number }>()

  constructor(run: Run, servers: ReadonlyArray<ServerId>) {
    this.#run = run
    this.#servers = servers
    this.#firstValue = run.nextValue
    this.#seen = run.transcript.length
  }

  /** A server may also get the value within a snapshot. */
  get waiting(): ReadonlyArray<ServerId> {
    for (const { step, outcome } of this.#run.transcript.slice(this.#seen)) {
      const fresh = outcome.applied.find(([, value]) => value !== null && value >= this.#firstValue)
      if (fresh === undefined) continue
      this.#index = Math.min(this.#index, fresh[0])
      this.#applied.add(step.server)
    }
    this.#seen = this.#run.transcript.length
    return this.#servers.filter((it) => !this.#applied.has(it) && this.#run.state(it).snapshot[0] < this.#index)
  }

  get isOver(): boolean {
    return this.#run.violation !== undefined || this.waiting.length === 0
  }

  async lose(messages: ReadonlyArray<Message>): Promise<void> {
    for (const message of messages) if (!this.#run.violation) await this.#run.lose(message)
  }

  /** Advances each clock by one tick. */
  async round(): Promise<void> {
    const run = this.#run
    const ms = tickOf(run)
    await this.lose(run.inFlight.filter((message) => !this.#isInside(message)))
    // A call to a server that is cut off fails only after that server has replied.
    for (const server of run.traits.transport === "calls" ? run.servers : this.#servers) {
      await this.#propose()
      await this.#deliver()
      if (this.isOver) return
      await run.tick(server, this.#isFast(server) ? drift.factor * ms : ms)
    }
    this.ms += ms
  }

  #isInside({ from, to }: Message): boolean {
    return this.#servers.includes(from) && this.#servers.includes(to)
  }

  /** An adapter may fix the timeouts. With even clocks, a server that cannot win would then always be the first. */
  #isFast(server: ServerId): boolean {
    const timeouts = this.ms / timeoutOf(this.#run.traits) - drift.after
    if (timeouts < 0 || this.#servers.some((it) => this.#run.state(it).leader)) return false
    return server === this.#servers[Math.floor(timeouts / drift.turn) % (this.#servers.length + 1)]
  }

  /** Each leader gets a value at once, and another after each timeout, since it may drop a proposal. */
  async #propose(): Promise<void> {
    for (const server of this.#servers) {
      const { leader, term } = this.#run.state(server)
      const last = this.#proposals.get(server)
      if (!leader || last?.term === term && this.ms - last.ms < timeoutOf(this.#run.traits) || this.isOver) continue
      this.#proposals.set(server, { term, ms: this.ms })
      await this.#run.propose(server)
    }
  }

  /** Each hop delivers all that is in flight, so no backlog can delay a heartbeat. */
  async #deliver(): Promise<void> {
    for (let hop = 0; hop < hopsPerTick; hop++) {
      for (const message of this.#run.inFlight.filter((it) => this.#isInside(it))) {
        if (this.isOver || ++this.deliveries > mostDeliveries) return
        await this.#run.deliver(message)
      }
    }
  }
}

/** Plays until every chosen server has applied a new value, for at most `mostMs`. It reports no violation itself. */
export const playCalm = async (run: Run, { losesAll, servers }: Calm, mostMs: number): Promise<Ending> => {
  const from = run.transcript.length
  const phase = new Phase(run, servers)
  if (losesAll) await phase.lose(run.inFlight)
  while (!phase.isOver && phase.ms < mostMs && phase.deliveries <= mostDeliveries) await phase.round()
  const { deliveries, ms, waiting } = phase
  const failure = deliveries > mostDeliveries ? "flooded" : "stuck"
  return { result: run.violation ? "violated" : waiting.length === 0 ? "recovered" : failure, from, ms, waiting }
}
