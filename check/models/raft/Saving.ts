/**
 * The model of "persist, then send": servers with state that is not yet on disk. Twin of spec/Saving.tla, whose
 * comments state the assumptions. An action maps a state to its successors.
 */
import type { Predicate } from "../../tools/explorer/Model.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { Timeout } from "../../../src/raft/Election.ts"
import { ChangeMembers, FinishChange } from "../../../src/raft/Membership.ts"
import type { Message, Step } from "../../../src/raft/Message.ts"
import { Dead, Handle, Restart } from "../../../src/raft/Raft.ts"
import { ReadIndex } from "../../../src/raft/Read.ts"
import { ClientRequest } from "../../../src/raft/Replication.ts"
import { configurationIndex, lastIndex, lastTerm, replaceAfter, termAt } from "../../../src/raft/Server.ts"
import type { Index, Server, ServerId, Term } from "../../../src/raft/Server.ts"
import { CountSaved, MaySendUnsaved, Uncounted } from "../../../src/raft/Unsaved.ts"
import { ConfirmedBy, Vouches } from "../../../src/raft/Vouch.ts"
import { Batches, Remember, Settle } from "../../../src/raft/World.ts"
import type { Bounds, Ghost, Left } from "../../../src/raft/World.ts"
import { mail } from "./Clocks.ts"
import { stateProperties, stepProperties } from "./Properties.ts"

/** Who has vouched for the leader of this term, and how much was committed then. */
interface Vouch {
  readonly by: ServerId
  readonly term: Term
  readonly known: Index
}

export interface SavingWorld {
  readonly servers: Readonly<Record<ServerId, Server>>
  /** In the order of `mail`, as all that are sets in the specification. */
  readonly messages: ReadonlyArray<Message>
  readonly ghost: Ghost
  readonly disk: Readonly<Record<ServerId, Server>>
  readonly held: Readonly<Record<ServerId, ReadonlyArray<Message>>>
  readonly vouches: ReadonlyArray<Vouch>
}

export interface SavingBounds extends Bounds {
  /** Whether a leader sends entries while it saves them. */
  readonly sendWhileSaving: boolean
}

/** What a crash makes of `s` if its disk has all of it. */
const Found = (s: Server): Server => Restart(s).server

const same = (a: Server, b: Server): boolean => a === b || canonical(a) === canonical(b)

const become = (
  w: SavingWorld,
  s: Server,
  found: Server,
  sends: ReadonlyArray<Message>,
  held: ReadonlyArray<Message>
): SavingWorld => {
  const servers = { ...w.servers, [s.id]: s }
  const disk = { ...w.disk, [s.id]: found }
  return {
    servers,
    disk,
    messages: mail([...w.messages, ...sends].filter((m) => !Dead(servers[m.dest]!, m) || !Dead(disk[m.dest]!, m))),
    ghost: Remember(w.ghost, s),
    held: { ...w.held, [s.id]: mail(held) },
    vouches: w.vouches
  }
}

type Action = (bounds: SavingBounds, w: SavingWorld, i: ServerId) => ReadonlyArray<SavingWorld>

const takeAhead = (
  bounds: SavingBounds,
  w: SavingWorld,
  i: ServerId,
  plain: Step | undefined
): ReadonlyArray<SavingWorld> => {
  if (plain === undefined) return []
  const step = bounds.sendWhileSaving ? Uncounted(w.servers[i]!, plain) : plain
  const s = Settle(bounds, step.server)
  const found = w.disk[i]!
  const held = w.held[i]!
  const isSaved = held.length === 0 && same(Found(s), found)
  const maySend = isSaved || (bounds.sendWhileSaving && MaySendUnsaved(s, lastTerm(found.log)))
  return [maySend ? become(w, s, found, step.sends, held) : become(w, s, found, [], [...held, ...step.sends])]
}

const Campaigns: Action = (bounds, w, i) =>
  w.servers[i]!.currentTerm < bounds.maxTerm ? takeAhead(bounds, w, i, Timeout(w.servers[i]!)) : []

const Appends: Action = (bounds, w, i) =>
  Batches(bounds).flatMap((values) => takeAhead(bounds, w, i, ClientRequest(w.servers[i]!, values)))

const ChangesMembers: Action = (bounds, w, i) =>
  (bounds.change ?? []).flatMap(({ learners, voters }) =>
    takeAhead(bounds, w, i, ChangeMembers(w.servers[i]!, voters, learners))
  )

const FinishesChange: Action = (bounds, w, i) => takeAhead(bounds, w, i, FinishChange(w.servers[i]!))

const Receives: Action = (bounds, w, i) =>
  w.messages.filter(({ dest }) => dest === i).flatMap((m) => takeAhead(bounds, w, i, Handle(w.servers[i]!, m)))

const Saves: Action = (_, w, i) => {
  const s = w.servers[i]!
  return same(Found(s), w.disk[i]!) ? [] : [become(w, s, Found(s), w.held[i]!, [])]
}

const SavesPart: Action = (bounds, w, i) => {
  const s = w.servers[i]!
  if (!bounds.sendWhileSaving || s.role !== "leader") return []
  const worlds: Array<SavingWorld> = []
  for (let k = lastIndex(w.disk[i]!.log) + 1; k < lastIndex(s.log); k++) {
    if (termAt(s.log, k) !== s.currentTerm) continue
    worlds.push(become(w, s, Found({ ...s, log: replaceAfter(s.log, k, []) }), w.held[i]!, []))
  }
  return worlds
}

const CountsSaved: Action = (bounds, w, i) => {
  const { log } = w.disk[i]!
  return bounds.sendWhileSaving ? takeAhead(bounds, w, i, CountSaved(w.servers[i]!, lastIndex(log), lastTerm(log))) : []
}

const Crashes: Action = (_, w, i) => [become(w, w.disk[i]!, w.disk[i]!, [], [])]

const VouchesFor: Action = (_, w, i) =>
  w.ghost.leaders.filter(({ term }) => Vouches(w.servers[i]!, term)).map(({ term }) => ({
    ...w,
    vouches: mail([...w.vouches, { by: i, term, known: w.ghost.committed.length }])
  }))

/** What may happen to a server, in the specification's order. */
export const SavingActions: ReadonlyArray<{
  readonly name: string
  readonly spends?: keyof Left
  readonly outcomes: Action
  readonly perMessage?: boolean
}> = [
  { name: "Campaigns", outcomes: Campaigns },
  { name: "Appends", spends: "requests", outcomes: Appends },
  { name: "ChangesMembers", spends: "changes", outcomes: ChangesMembers },
  { name: "FinishesChange", outcomes: FinishesChange },
  { name: "Receives", outcomes: Receives, perMessage: true },
  { name: "Saves", outcomes: Saves },
  { name: "SavesPart", outcomes: SavesPart },
  { name: "CountsSaved", outcomes: CountsSaved },
  { name: "Crashes", spends: "restarts", outcomes: Crashes },
  { name: "VouchesFor", spends: "reads", outcomes: VouchesFor }
]

/** At first all is saved. */
export const SavingInit = (
  servers: ReadonlyArray<Server>,
  messages: ReadonlyArray<Message>,
  ghost: Ghost
): SavingWorld => ({
  servers: Object.fromEntries(servers.map((s) => [s.id, s])),
  messages: mail(messages),
  ghost,
  disk: Object.fromEntries(servers.map((s) => [s.id, Found(s)])),
  held: Object.fromEntries(servers.map(({ id }) => [id, []])),
  vouches: []
})

type Property = Predicate<SavingWorld, never, null>

const of = (name: string, holds: (w: SavingWorld) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!)
})

/** One of `stateProperties`, of these servers. */
const ofServers = (name: string, servers: (w: SavingWorld) => SavingWorld["servers"], as = name): Property => {
  const property = stateProperties.find((one) => one.name === name)!
  return of(
    as,
    (w) =>
      (property.holds as (servers: ReadonlyArray<Server>, ghost: Ghost) => boolean)(Object.values(servers(w)), w.ghost)
  )
}

/** One of `stepProperties`, of each server's memory. */
const ofSteps = (name: string): Property => {
  const property = stepProperties.find((one) => one.name === name)!
  const holds = property.holds as (step: { readonly before: Server; readonly after: Server }) => boolean
  return {
    name,
    reads: "step",
    holds: ({ after, before }) =>
      Object.values(before.servers).every((s) => holds({ before: s, after: after.servers[s.id]! }))
  }
}

const VouchedReadsAreFresh = of(
  "VouchedReadsAreFresh",
  ({ ghost, servers, vouches }) =>
    Object.values(servers).every((s) => {
      const read = ReadIndex(s)
      if (read === undefined || read.index >= ghost.committed.length) return true
      const later = vouches.filter(({ known, term }) => term === read.term && known > read.index)
      return !ConfirmedBy(s, read, later.map(({ by }) => by))
    })
)

/**
 * All of Raft's invariants, of the servers' memory, and two invariants of this model. Most properties of steps assume
 * what is false here: that a crash takes nothing back, and that a step sends its own messages.
 */
export const savingProperties: ReadonlyArray<Property> = [
  ...stateProperties.map(({ name }) => ofServers(name, ({ servers }) => servers)),
  ...["LeaderAppendOnly", "MatchMonotone"].map(ofSteps),
  ofServers("CommittedIsDurable", ({ disk }) => disk, "CommittedIsSaved"),
  VouchedReadsAreFresh
]

const leadersOf = ({ servers }: SavingWorld): ReadonlyArray<Server> =>
  Object.values(servers).filter(({ role }) => role === "leader")

/** Whether another disk has an entry of a leader's term that the leader's disk lacks, at the index that `indexIn` picks. */
const isAheadOfLeader = (w: SavingWorld, indexIn: (found: Server) => Index): boolean =>
  leadersOf(w).some((s) =>
    Object.values(w.disk).some((found) =>
      indexIn(found) > lastIndex(w.disk[s.id]!.log) && termAt(found.log, indexIn(found)) === s.currentTerm
    )
  )

/** Whether a leader has inherited an entry that its author, an earlier leader, lost in a crash. */
const inheritsLostEntry = (w: SavingWorld, isWanted: (index: Index, term: Term) => boolean): boolean =>
  w.ghost.leaders.some(({ leader, term }) => {
    const { log } = w.servers[leader]!
    const lost = lastIndex(log) + 1
    return lastTerm(log) === term && isWanted(lost, term)
      && leadersOf(w).some((s) => s.currentTerm > term && lost <= lastIndex(s.log) && termAt(s.log, lost) === term)
  })

/** What models must reach, by name. */
export const savingSometimes: ReadonlyMap<string, Property> = new Map([
  of(
    "VouchesWhileSaving",
    ({ disk, servers, vouches }) => vouches.some(({ by }) => !same(Found(servers[by]!), disk[by]!))
  ),
  of(
    "TermIsForgotten",
    ({ ghost, servers, vouches }) =>
      vouches.some(({ by, term }) => term > servers[by]!.currentTerm) && ghost.leaders.length > 0
  ),
  of("OldLeaderIsAsked", ({ ghost, servers }) =>
    Object.values(servers).some((s) => {
      const read = ReadIndex(s)
      return read !== undefined && read.index < ghost.committed.length
        && ghost.leaders.some(({ term }) => term > s.currentTerm)
    })),
  of("VouchedInTime", ({ servers, vouches }) =>
    Object.values(servers).some((s) => {
      const read = ReadIndex(s)
      return read !== undefined
        && ConfirmedBy(s, read, vouches.filter(({ term }) => term === read.term).map(({ by }) => by))
    })),
  of("FollowerSavesFirst", (w) => isAheadOfLeader(w, ({ log }) => lastIndex(log))),
  of(
    "FollowerSavesConfigurationFirst",
    (w) => isAheadOfLeader(w, ({ log }) => configurationIndex(log, lastIndex(log)))
  ),
  of("CommitsWithoutLeadersDisk", (w) => leadersOf(w).some((s) => s.commitIndex > lastIndex(w.disk[s.id]!.log))),
  of("LostEntryIsInherited", (w) => inheritsLostEntry(w, () => true)),
  of(
    "LostCommittedEntryIsInherited",
    (w) => inheritsLostEntry(w, (index, term) => w.ghost.committed[index - 1]?.term === term)
  )
].map((predicate) => [predicate.name, predicate]))
