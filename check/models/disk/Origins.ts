/**
 * The model of edited cluster files, stray servers, upgrades and rollbacks. Counterpart of spec/Origins.tla, which
 * explains the fields, the steps and what is abstracted.
 */
import type { ServerId } from "../../../src/raft/Server.ts"
import {
  Accepts,
  InitialVoters,
  MayCampaign,
  NoOrigin,
  OriginAsFollower,
  OriginAsLeader,
  OriginAtStart
} from "../../../src/shell/identity/LogOrigin.ts"
import type { Origin } from "../../../src/shell/identity/LogOrigin.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import type { Predicate } from "../../tools/explorer/Model.ts"

/** A sorted list. */
type Ids = ReadonlyArray<ServerId>

/** The constants of the specification. */
export interface Constants {
  readonly lists: Readonly<Record<ServerId, ReadonlyArray<Ids>>>
  readonly old: Ids
  readonly founders: Ids
  readonly target: Ids
  readonly patient: boolean
}

export interface Server {
  readonly runs: "none" | "old" | "new"
  readonly base: Ids
  readonly origin: Origin
  readonly leads: boolean
  readonly record: Origin
  readonly holds: "nothing" | "entries" | "configuration" | "committed"
  readonly sources: ReadonlyArray<Origin>
}

export interface OriginsWorld {
  readonly servers: Readonly<Record<ServerId, Server>>
  readonly healthy: boolean
}

type World = OriginsWorld

const isSame = (a: Ids, b: Ids): boolean => a.length === b.length && a.every((j, n) => j === b[n])

/** The union, in the order in which TLC's sets are decoded. */
const union = (a: ReadonlyArray<Origin>, b: ReadonlyArray<Origin>): ReadonlyArray<Origin> =>
  [...a, ...b.filter((origin) => !a.some((known) => isSame(known, origin)))]
    .sort((x, y) => canonical(x) < canonical(y) ? -1 : 1)

const subsetsOf = (ids: Ids): ReadonlyArray<Ids> =>
  ids.reduce<ReadonlyArray<Ids>>((subsets, j) => subsets.flatMap((subset) => [subset, [...subset, j]]), [[]])

const InitServer: Server = {
  runs: "none",
  base: [],
  origin: NoOrigin,
  leads: false,
  record: NoOrigin,
  holds: "nothing",
  sources: []
}

export const HasConfiguration = (n: Server): boolean => n.holds === "configuration" || n.holds === "committed"

const VotersOf = (n: Server, { target }: Constants): Ids => HasConfiguration(n) ? target : n.base

const IsCommitted = (w: World): boolean => Object.values(w.servers).some(({ holds }) => holds === "committed")

const KeepsConfiguration = (w: World, n: Server): boolean => w.healthy && n.holds === "committed"

const IsLegitimate = (w: World, n: Server, { founders, target }: Constants): boolean =>
  HasConfiguration(n) || isSame(n.base, founders) || (isSame(n.base, target) && IsCommitted(w))

const Handles = (n: Server, m: Server): boolean => n.runs === "old" || (n.runs === "new" && Accepts(n.origin, m.origin))

const MayVoteFor = (w: World, n: Server, m: Server): boolean =>
  Handles(n, m) && (m.holds !== "nothing" || n.holds === "nothing")
  && (!KeepsConfiguration(w, n) || HasConfiguration(m))

const Stopped = (n: Server): Server => ({ ...n, runs: "none", base: [], origin: NoOrigin, leads: false })

const Recorded = (n: Server): Server => ({ ...n, record: n.origin })

const Saved = (n: Server, holds: Server["holds"], sources: Server["sources"]): Server => ({
  ...Recorded(n),
  holds,
  sources: n.runs === "new" ? sources : []
})

const ListsOf = (w: World, s: ServerId, { lists, patient, target }: Constants): ReadonlyArray<Ids> =>
  patient && !IsCommitted(w) ? lists[s]!.filter((listed) => !isSame(listed, target)) : lists[s]!

const Become = (w: World, s: ServerId, n: Server): World => ({ ...w, servers: { ...w.servers, [s]: n } })

const isSameServer = (n: Server, m: Server): boolean =>
  n.runs === m.runs && n.leads === m.leads && n.holds === m.holds && isSame(n.base, m.base)
  && isSame(n.origin, m.origin) && isSame(n.record, m.record) && n.sources.length === m.sources.length
  && n.sources.every((origin, k) => isSame(origin, m.sources[k]!))

/** The successors in which the server has changed to one of these states. */
const becomeAnother = (w: World, s: ServerId, states: ReadonlyArray<Server>): ReadonlyArray<World> =>
  states.filter((n) => !isSameServer(n, w.servers[s]!)).map((n) => Become(w, s, n))

export const InitWorld = (servers: Ids): World => ({
  servers: Object.fromEntries(servers.map((s) => [s, InitServer])),
  healthy: true
})

type Next = (w: World, s: ServerId, constants: Constants) => ReadonlyArray<World>

const StartAction: Next = (w, s, constants) => {
  const n = w.servers[s]!
  if (n.runs !== "none") return []
  const origin = OriginAtStart(n.record, n.holds === "nothing")
  return ListsOf(w, s, constants).map((listed) =>
    Become(w, s, { ...n, runs: "new", origin, base: listed.length === 0 ? [] : InitialVoters(origin, listed) })
  )
}

const StartOldAction: Next = (w, s, constants) => {
  const n = w.servers[s]!
  if (!constants.old.includes(s) || n.runs !== "none") return []
  return ListsOf(w, s, constants).map((base) =>
    Become(w, s, { ...n, runs: "old", base, record: NoOrigin, sources: [] })
  )
}

const StopAction: Next = (w, s) => w.servers[s]!.runs === "none" ? [] : [Become(w, s, Stopped(w.servers[s]!))]

const isHeldBack = (n: Server, constants: Constants): boolean =>
  n.runs === "new" && !MayCampaign(n.origin, VotersOf(n, constants), HasConfiguration(n))

const CanWin = (w: World, s: ServerId, constants: Constants): boolean => {
  const n = w.servers[s]!
  if (n.runs === "none" || n.leads || isHeldBack(n, constants)) return false
  const votes = n.base.filter((j) => j === s || (j in w.servers && MayVoteFor(w, w.servers[j]!, n)))
  return HasConfiguration(n) || (n.base.includes(s) && 2 * votes.length > n.base.length)
}

const Elected = (n: Server, constants: Constants): Server => ({
  ...n,
  leads: true,
  origin: n.runs === "new" ? OriginAsLeader(n.origin, VotersOf(n, constants), HasConfiguration(n)) : n.origin
})

const ElectAction: Next = (w, s, constants) => {
  if (!CanWin(w, s, constants)) return []
  const n = w.servers[s]!
  const sources = n.sources.length === 0 && !HasConfiguration(n) ? [n.base] : n.sources
  const leader = Saved(Elected(n, constants), n.holds === "nothing" ? "entries" : n.holds, sources)
  return [{ ...Become(w, s, leader), healthy: w.healthy && IsLegitimate(w, n, constants) }]
}

const ElectAndCrashAction: Next = (w, s, constants) => {
  const n = w.servers[s]!
  if (n.runs !== "new" || !CanWin(w, s, constants)) return []
  const healthy = w.healthy && (n.holds === "nothing" || IsLegitimate(w, n, constants))
  return [{ ...Become(w, s, Stopped(Recorded(Elected(n, constants)))), healthy }]
}

const LeadersOf = (w: World, s: ServerId): ReadonlyArray<Server> =>
  Object.entries(w.servers).filter(([j, m]) => j !== s && m.leads && Handles(w.servers[s]!, m)).map(([, m]) => m)

const Following = (n: Server, leader: Server): Server => ({
  ...n,
  leads: false,
  origin: n.runs === "new" ? OriginAsFollower(n.origin, leader.origin) : n.origin
})

const FollowAction: Next = (w, s) =>
  becomeAnother(w, s, LeadersOf(w, s).map((leader) => Following(w.servers[s]!, leader)))

const Copies = (w: World, n: Server, leader: Server): ReadonlyArray<Server["holds"]> => {
  if (KeepsConfiguration(w, n)) return ["committed"]
  return HasConfiguration(leader) ? ["entries", "configuration"] : ["entries"]
}

const Appended = (w: World, n: Server, leader: Server): ReadonlyArray<Server> =>
  Copies(w, n, leader).map((holds) => Saved(Following(n, leader), holds, union(n.sources, leader.sources)))

const AppendAction: Next = (w, s) =>
  becomeAnother(w, s, LeadersOf(w, s).flatMap((leader) => Appended(w, w.servers[s]!, leader)))

const FollowAndCrashAction: Next = (w, s) => {
  const n = w.servers[s]!
  return n.runs === "new" ? LeadersOf(w, s).map((leader) => Become(w, s, Stopped(Recorded(Following(n, leader))))) : []
}

const ChangeAction: Next = (w, s) => {
  const n = w.servers[s]!
  return n.leads && !HasConfiguration(n) ? [Become(w, s, { ...n, holds: "configuration" })] : []
}

const CommitAction: Next = (w, s, { target }) => {
  if (!w.healthy || !w.servers[s]!.leads || !HasConfiguration(w.servers[s]!) || IsCommitted(w)) return []
  return subsetsOf(target.filter((j) => j in w.servers && HasConfiguration(w.servers[j]!)))
    .filter((quorum) => quorum.length === Math.floor(target.length / 2) + 1)
    .map((quorum) => quorum.reduce((next, j) => Become(next, j, { ...w.servers[j]!, holds: "committed" }), w))
}

/** By their names in the specification, with the budgets that they use up. */
export const actions: ReadonlyArray<{ readonly name: string; readonly spends?: "changes"; readonly next: Next }> = [
  { name: "StartAction", next: StartAction },
  { name: "StartOldAction", next: StartOldAction },
  { name: "StopAction", next: StopAction },
  { name: "ElectAction", next: ElectAction },
  { name: "ElectAndCrashAction", next: ElectAndCrashAction },
  { name: "FollowAction", next: FollowAction },
  { name: "AppendAction", next: AppendAction },
  { name: "FollowAndCrashAction", next: FollowAndCrashAction },
  { name: "ChangeAction", spends: "changes", next: ChangeAction },
  { name: "CommitAction", next: CommitAction }
]

// What must hold, and what a model must reach.

type Property = Predicate<World, never, null>

const state = (name: string, holds: (servers: ReadonlyArray<Server>, w: World) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(Object.values(w!.servers), w!)
})

/** Whether both servers run, and the first drops the requests of the second. */
export const refuses = (n: Server, m: Server): boolean => n.runs !== "none" && m.runs !== "none" && !Handles(n, m)

/** Whether the server has the right voters, and the rules keep it from campaigning. */
export const isWronglyHeldBack = (n: Server, constants: Constants): boolean =>
  (HasConfiguration(n) || isSame(n.base, constants.founders)) && isHeldBack(n, constants)

/** Whether the new version leads a log without a configuration under other voters than those of its origin. */
export const leadsUnderOtherVoters = (n: Server): boolean =>
  n.runs === "new" && n.leads && !HasConfiguration(n)
  && !(isSame(n.origin, n.base) && n.sources.length === 1 && isSame(n.sources[0]!, n.base))

/** Whether the server has just started with the new version, and with other voters than those of its origin. */
export const startsWithOtherVoters = (n: Server, next: Server): boolean =>
  n.runs === "none" && next.runs === "new" && next.base.length > 0
  && n.sources.some((origin) => !isSame(origin, next.base))

export const properties = (constants: Constants): ReadonlyArray<Property> => [
  state("OriginsNeverMix", (servers) => servers.every(({ sources }) => sources.length <= 1)),
  state("NoMemberIsRefused", (servers, w) => !w.healthy || !servers.some((n) => servers.some((m) => refuses(n, m)))),
  state("MembersMayCampaign", (servers, w) => !w.healthy || !servers.some((n) => isWronglyHeldBack(n, constants))),
  {
    name: "StartKeepsVoters",
    reads: "step",
    holds: ({ after, before }) =>
      !Object.entries(before.servers).some(([s, n]) => startsWithOtherVoters(n, after.servers[s]!))
  },
  state("OriginDecidesVoters", (servers) => !servers.some(leadsUnderOtherVoters))
]

/** A goal that one action reaches by changing one server from `n` to `next`. */
const step = (name: string, action: string, holds: (n: Server, next: Server, w: World) => boolean): Property => ({
  name,
  reads: "step",
  holds: ({ after, before, label }) =>
    Object.entries(before.servers).some(([s, n]) => label === `${action}_${s}` && holds(n, after.servers[s]!, after))
})

const isKnown = (origin: Origin): boolean => origin.length > 0

export const sometimes = (constants: Constants): ReadonlyMap<string, Property> => {
  const { founders, target } = constants
  const goals = [
    state("OtherOriginIsRefused", (servers) => servers.some((n) => servers.some((m) => m.leads && refuses(n, m)))),
    state("CampaignIsHeldBack", (servers, w) => w.healthy && servers.some((n) => isHeldBack(n, constants))),
    state(
      "JoinedServerLeads",
      (servers, w) =>
        w.healthy && IsCommitted(w) && servers.some((n) => n.leads && n.base.length === 0 && isKnown(n.origin))
    ),
    step(
      "StaleRecordIsIgnored",
      "StartAction",
      (n, next, w) => w.healthy && isKnown(n.record) && !isSame(n.record, founders) && !isKnown(next.origin)
    ),
    step("StaleRecordIsErased", "AppendAction", (n, next) => isKnown(n.record) && !isKnown(next.record)),
    step("RollbackDropsRecord", "StartOldAction", (n, _, w) => w.healthy && isKnown(n.record) && n.holds !== "nothing"),
    step(
      "UpgradedLogGetsOrigin",
      "ElectAction",
      (n, next, w) => w.healthy && n.holds === "entries" && !isKnown(n.origin) && isKnown(next.record)
    ),
    step(
      "LaggardInheritsOrigin",
      "FollowAction",
      (n, next, w) =>
        w.healthy && IsCommitted(w) && n.holds === "entries" && isSame(n.base, target) && isSame(next.origin, founders)
    ),
    // The goals below show what stays unprotected.
    step(
      "EmptyServersBeginSecondLog",
      "ElectAction",
      (n, _, w) =>
        n.holds === "nothing" && n.base.length > 1 && !isSame(n.base, founders)
        && Object.values(w.servers).some((m) => m.leads && isSame(m.origin, founders))
    ),
    step(
      "LogWithoutOriginObeysFile",
      "ElectAction",
      (n, next) => n.holds === "entries" && !isKnown(n.origin) && isKnown(next.origin) && !isSame(next.origin, founders)
    ),
    step(
      "StrayFollowsOldLeader",
      "AppendAction",
      (n, _, w) =>
        n.leads && isKnown(n.origin) && !isSame(n.origin, founders)
        && Object.values(w.servers).every((m) => !m.leads || (m.runs === "old" && isSame(m.base, founders)))
    )
  ]
  return new Map(goals.map((goal) => [goal.name, goal]))
}
