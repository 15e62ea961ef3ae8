/**
 * The model of "persist, then send": servers with state that is not yet on disk. Twin of spec/Saving.tla, whose
 * comments state the assumptions. An action maps a state to its successors.
 */
import type { Predicate } from "../../tools/explorer/Model.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { Timeout } from "../../../src/raft/Election.ts"
import type { Message, Step } from "../../../src/raft/Message.ts"
import { Dead, Handle, Restart } from "../../../src/raft/Raft.ts"
import { ReadIndex } from "../../../src/raft/Read.ts"
import { ClientRequest } from "../../../src/raft/Replication.ts"
import type { Index, Server, ServerId, Term } from "../../../src/raft/Server.ts"
import { ConfirmedBy, Vouches } from "../../../src/raft/Vouch.ts"
import { Batches, Remember, Settle } from "../../../src/raft/World.ts"
import type { Bounds, Ghost, Left } from "../../../src/raft/World.ts"
import { mail } from "./Clocks.ts"
import { stateProperties } from "./Properties.ts"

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

type Action = (bounds: Bounds, w: SavingWorld, i: ServerId) => ReadonlyArray<SavingWorld>

const takeAhead = (bounds: Bounds, w: SavingWorld, i: ServerId, step: Step | undefined): ReadonlyArray<SavingWorld> => {
  if (step === undefined) return []
  const s = Settle(bounds, step.server)
  const found = w.disk[i]!
  const held = w.held[i]!
  const isSaved = held.length === 0 && same(Found(s), found)
  return [isSaved ? become(w, s, found, step.sends, []) : become(w, s, found, [], [...held, ...step.sends])]
}

const Campaigns: Action = (bounds, w, i) =>
  w.servers[i]!.currentTerm < bounds.maxTerm ? takeAhead(bounds, w, i, Timeout(w.servers[i]!)) : []

const Appends: Action = (bounds, w, i) =>
  Batches(bounds).flatMap((values) => takeAhead(bounds, w, i, ClientRequest(w.servers[i]!, values)))

const Receives: Action = (bounds, w, i) =>
  w.messages.filter(({ dest }) => dest === i).flatMap((m) => takeAhead(bounds, w, i, Handle(w.servers[i]!, m)))

const Saves: Action = (_, w, i) => {
  const s = w.servers[i]!
  return same(Found(s), w.disk[i]!) ? [] : [become(w, s, Found(s), w.held[i]!, [])]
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
  { name: "Receives", outcomes: Receives, perMessage: true },
  { name: "Saves", outcomes: Saves },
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

const VouchedReadsAreFresh = of("VouchedReadsAreFresh", ({ servers, vouches }) =>
  Object.values(servers).every((s) => {
    const read = ReadIndex(s)
    if (read === undefined) return true
    const later = vouches.filter(({ known, term }) => term === read.term && known > read.index)
    return !ConfirmedBy(s, read, later.map(({ by }) => by))
  }))

/** Those of servers in memory that a crash could break, and their own. */
export const savingProperties: ReadonlyArray<Property> = [
  ...["ElectionSafety", "LeaderCompleteness", "StateMachineSafety"].map((name) =>
    ofServers(name, ({ servers }) => servers)
  ),
  ofServers("CommittedIsDurable", ({ disk }) => disk, "CommittedIsSaved"),
  VouchedReadsAreFresh
]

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
    }))
].map((predicate) => [predicate.name, predicate]))
