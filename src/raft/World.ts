/**
 * The servers and the network between them: what may happen, and what a proof remembers of it. Twin of
 * spec/World.tla. An event is one atomic step of one server, so an action is a function of that server alone; who keeps
 * the whole world lifts it (the explorer, the random executions, scenarios).
 */
import { Apply } from "./Commit.ts"
import { LeaderContactLost, Timeout } from "./Election.ts"
import { ChangeMembers, FinishChange } from "./Membership.ts"
import type { Message, Step } from "./Message.ts"
import { Restart } from "./Raft.ts"
import { ReadIndex } from "./Read.ts"
import type { Read } from "./Read.ts"
import { CheckQuorum, ClientRequest, HeartbeatTimeout } from "./Replication.ts"
import { entryAt, InForce } from "./Server.ts"
import { TakeSnapshot } from "./Snapshot.ts"
import type { Configuration, Entry, Index, Places, Server, ServerId, Term } from "./Server.ts"
import { TransferLeadership } from "./Transfer.ts"

/** What bounds a model; the constants of the same names in spec/World.tla. */
export interface Bounds {
  /** No server times out in this term. */
  readonly maxTerm: Term
  /** What clients may ask for. */
  readonly values: ReadonlyArray<string>
  /** The most of it that a leader takes in one step; at least 1. */
  readonly together: number
  /** Whether `Apply` is an event of its own, or part of the step that commits. */
  readonly applyAlone: boolean
  /** What operators may ask for; absent: nothing. */
  readonly change?: ReadonlyArray<{
    readonly voters: ReadonlyArray<ServerId>
    readonly learners: ReadonlyArray<ServerId>
    readonly places?: Places
  }>
  /** Whether each heartbeat begins a round, as reads need it; absent: none does. */
  readonly rounds?: boolean
}

/** What may still happen, in a model; absent: 0. */
export interface Left {
  readonly requests: number
  readonly heartbeats: number
  readonly restarts: number
  readonly snapshots: number
  readonly changes?: number
  readonly transfers?: number
  readonly reads?: number
}

/**
 * Proof only: each committed entry with the term and the configuration that committed it, who led when (sorted), and the reads
 * that would show less than was committed when they began.
 */
export interface Ghost {
  readonly committed: ReadonlyArray<{ readonly entry: Entry; readonly term: Term; readonly configuration: Configuration }>
  readonly leaders: ReadonlyArray<{ readonly term: Term; readonly leader: ServerId }>
  readonly reads: ReadonlyArray<Read>
}

export const InitGhost: Ghost = { committed: [], leaders: [], reads: [] }

/**
 * The ghost after some server has become `s`. Committed entries are written down by the first server that counts them
 * committed, who is then their leader: LeaderCompleteness is about the term in which that happened.
 */
export const Remember = (g: Ghost, s: Server): Ghost => {
  const known = g.committed.length
  const leads = s.role === "leader" && !g.leaders.some((l) => l.term === s.currentTerm && l.leader === s.id)
  if (s.commitIndex <= known && !leads) return g
  const committed = [...g.committed]
  for (let k = known + 1; k <= s.commitIndex; k++) {
    committed.push({ entry: entryAt(s.log, k), term: s.currentTerm, configuration: InForce(s) })
  }
  const leaders = leads
    ? [...g.leaders, { term: s.currentTerm, leader: s.id }].sort((a, b) =>
      a.term - b.term || (a.leader < b.leader ? -1 : 1)
    )
    : g.leaders
  return { ...g, committed, leaders }
}

/** The ghost after a read has begun. */
export const BeginRead = (g: Ghost, read: Read): Ghost => {
  const known = g.reads.some(({ index, round, term }) => index === read.index && round === read.round && term === read.term)
  if (read.index >= g.committed.length || known) return g
  return { ...g, reads: [...g.reads, read].sort((a, b) => a.term - b.term || a.index - b.index || a.round - b.round) }
}

/**
 * The state machine, as far as models need one: it remembers everything that was ever applied to it; a configuration is to it what
 * a no-op is.
 */
export const Fold = (state: ReadonlyArray<string>, entry: Entry): ReadonlyArray<string> => [
  ...state,
  entry.type === "configuration" ? "" : entry.value
]

/** What has become of it at `k` on `s`, for `lastIncludedIndex <= k <= lastIndex`. */
export const MachineAt = (s: Server, k: Index): ReadonlyArray<string> =>
  k === s.log.lastIncludedIndex ? s.snapshot.data : Fold(MachineAt(s, k - 1), entryAt(s.log, k))

/** `Apply` composed into the step that commits, if it isn't an event of its own. */
export const Settle = (bounds: Bounds, s: Server): Server =>
  bounds.applyAlone || s.lastApplied === s.commitIndex ? s : { ...s, lastApplied: s.commitIndex }

/** Commands that may come together. */
export const Batches = (bounds: Bounds): ReadonlyArray<ReadonlyArray<string>> => {
  const { together, values } = bounds
  const batches: Array<ReadonlyArray<string>> = []
  let longest: ReadonlyArray<ReadonlyArray<string>> = [[]]
  for (let n = 1; n <= together; n++) {
    longest = longest.flatMap((batch) => values.map((value) => [...batch, value]))
    batches.push(...longest)
  }
  return batches
}

const steps = (step: Step | undefined): ReadonlyArray<Step> => step === undefined ? [] : [step]

/** The world's actions: what each is called in spec/World.tla, the budget it uses up, and its steps. `args` are a client's values. */
export const Actions: ReadonlyArray<{
  readonly name: string
  readonly spends?: keyof Left
  readonly steps: (bounds: Bounds, s: Server) => ReadonlyArray<Step & { readonly args?: ReadonlyArray<string> }>
}> = [
  { name: "TimeoutAction", steps: (bounds, s) => s.currentTerm < bounds.maxTerm ? steps(Timeout(s)) : [] },
  {
    name: "ClientRequestAction",
    spends: "requests",
    steps: (bounds, s) => Batches(bounds).flatMap((args) => steps(ClientRequest(s, args)).map((step) => ({ ...step, args })))
  },
  {
    name: "HeartbeatTimeoutAction",
    spends: "heartbeats",
    steps: (bounds, s) => steps(bounds.rounds === true ? HeartbeatTimeout(s, s.round + 1) : HeartbeatTimeout(s))
  },
  { name: "ApplyAction", steps: (bounds, s) => bounds.applyAlone ? steps(Apply(s)) : [] },
  { name: "RestartAction", spends: "restarts", steps: (_, s) => [Restart(s)] },
  {
    name: "SnapshotAction",
    spends: "snapshots",
    steps: (_, s) => steps(TakeSnapshot(s, s.lastApplied, MachineAt(s, s.lastApplied)))
  },
  {
    name: "ChangeAction",
    spends: "changes",
    steps: (bounds, s) => (bounds.change ?? []).flatMap(({ learners, places, voters }) => steps(ChangeMembers(s, voters, learners, places)))
  },
  { name: "FinishChangeAction", steps: (_, s) => steps(FinishChange(s)) },
  { name: "TransferAction", spends: "transfers", steps: (_, s) => s.members.flatMap((j) => steps(TransferLeadership(s, j))) },
  {
    name: "ReadAction",
    spends: "reads",
    steps: (_, s) => ReadIndex(s) === undefined ? [] : [{ server: s, sends: [], resetElectionTimer: false }]
  },
  { name: "LeaderContactLostAction", steps: (_, s) => steps(LeaderContactLost(s)) },
  { name: "CheckQuorumAction", steps: (_, s) => steps(CheckQuorum(s)) }
]

/** The world's action that consumes `m`. */
export const receiveAction = (m: Message): string => `Receive${m.type}`
