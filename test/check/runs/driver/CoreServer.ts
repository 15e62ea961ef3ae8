/** One life of a server of the Raft core, with the four timers of a served one. Only `tick` moves its clock. */
import * as Raft from "../../../../src/raft/index.ts"
import type { Machine, Outcome, State, Value } from "../../../../check/tools/driver/adapter/protocol.ts"
import type { Random } from "../../../../check/tools/support/Random.ts"
import { CoreReads, isReadMessage } from "./CoreReads.ts"
import type { ReadMessage } from "./CoreReads.ts"

export const electionTimeoutMs = { min: 300, max: 600 }
export const heartbeatMs = 60

export type Message = Raft.Message | ReadMessage

/** What a step gives to the network, the state machine and the clients. */
export interface Effects {
  readonly sends: Array<Message>
  readonly applied: Array<Outcome["applied"][number]>
  readonly acked: Array<number>
  readonly reads: Array<readonly [read: number, index: number]>
}

const noEffects = (): Effects => ({ sends: [], applied: [], acked: [], reads: [] })

export const numberOf = (name: Raft.ServerId): number => Number(name.slice(1))

const valueOf = (entry: Raft.Entry): Value => entry.type === "command" ? Number(entry.value) : null

const timers = {
  contact: Raft.LeaderContactLost,
  election: Raft.Timeout,
  quorum: Raft.CheckQuorum,
  heartbeat: (server: Raft.Server) => Raft.HeartbeatTimeout(server, server.round + 1)
} as const

type Timer = keyof typeof timers

export class CoreServer {
  server: Raft.Server
  readonly #random: Random
  readonly #due = new Map<Timer, number>()
  /** The values whose clients wait for this server's reply. */
  readonly #waiting = new Set<Value>()
  readonly #reads: CoreReads
  #effects = noEffects()
  #machine: Machine = [0, 0]
  #now = 0

  /** `saved` is the server before its crash, or one that has never run. `nextRound` repeats no number. */
  constructor(saved: Raft.Server, random: Random, nextRound: () => number) {
    const restart = Raft.Restart(saved)
    this.server = restart.server
    this.#random = random
    this.#reads = new CoreReads({
      server: () => this.server,
      nextRound,
      send: (message) => this.#effects.sends.push(message),
      answer: (read) => this.#effects.reads.push([read, this.#machine[0]])
    })
    this.#perform(restart)
  }

  get state(): State {
    const { commitIndex, currentTerm, log, role, votedFor } = this.server
    const entries = Raft.entriesFrom(log, log.lastIncludedIndex + 1, Raft.lastIndex(log))
    return {
      term: currentTerm,
      vote: votedFor === null ? null : numberOf(votedFor),
      leader: role === "leader",
      commit: commitIndex,
      snapshot: [log.lastIncludedIndex, log.lastIncludedTerm],
      log: entries.map((entry) => [entry.term, valueOf(entry)]),
      machine: this.#machine
    }
  }

  /** The effects since the last call. */
  takeEffects(): Effects {
    const effects = this.#effects
    this.#effects = noEffects()
    return effects
  }

  tick(ms: number): void {
    this.#now += ms
    for (const timer of Object.keys(timers) as Array<Timer>) {
      if (this.#now < (this.#due.get(timer) ?? Infinity)) continue
      this.#due.delete(timer)
      this.#perform(timers[timer](this.server))
    }
  }

  receive(message: Message): void {
    if (isReadMessage(message)) return this.#reads.receive(message)
    if (message.type === "AppendEntriesRequest" && message.term >= this.server.currentTerm) {
      this.#reads.lastLeader = message.source
    }
    this.#perform(Raft.Handle(this.server, message))
  }

  read(read: number): void {
    this.#reads.ask(read)
  }

  transfer(to: Raft.ServerId): void {
    this.#perform(Raft.TransferLeadership(this.server, to))
  }

  propose(value: number): void {
    const step = Raft.ClientRequest(this.server, [String(value)])
    if (step !== undefined) this.#waiting.add(value)
    this.#perform(step)
  }

  /** The snapshot has three pieces, so that it travels in several chunks. */
  compact(): void {
    this.#perform(Raft.TakeSnapshot(this.server, this.server.lastApplied, ["machine", ...this.#machine.map(String)]))
  }

  #perform(step: Raft.Step | undefined): void {
    const led = this.server.role === "leader"
    this.server = step?.server ?? this.server
    this.#effects.sends.push(...step?.sends ?? [])
    this.#setTimers(led, step?.resetElectionTimer ?? false)
    if (this.server.lastApplied !== this.#machine[0]) {
      const [, index, sum] = this.server.snapshot.data
      this.#machine = [Number(index) || 0, Number(sum) || 0]
    }
    for (let next = Raft.Apply(this.server); next !== undefined; next = Raft.Apply(this.server)) {
      const { lastApplied, log } = this.server = next.server
      const value = valueOf(Raft.entryAt(log, lastApplied))
      this.#machine = [lastApplied, this.#machine[1] + (value ?? 0)]
      this.#effects.applied.push([lastApplied, value])
      if (this.#waiting.delete(value)) this.#effects.acked.push(value!)
    }
    this.#reads.proceed()
  }

  #setTimers(led: boolean, reset: boolean): void {
    const { max, min } = electionTimeoutMs
    if (this.server.role === "leader") {
      if (!led) this.#due.clear()
      if (!this.#due.has("heartbeat")) this.#due.set("heartbeat", this.#now + heartbeatMs)
      if (!this.#due.has("quorum")) this.#due.set("quorum", this.#now + max)
      return
    }
    if (led) this.#due.clear()
    if (led || reset) this.#due.set("election", this.#now + min + this.#random.below(max - min))
    if (reset && this.server.leaderContact) this.#due.set("contact", this.#now + min)
  }
}
