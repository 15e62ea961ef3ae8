/**
 * Virtual time: when each timer fires and each message arrives. The schedule is a function of the run alone, so undo,
 * links and branches need no clock of their own, and the same run always goes on in the same way.
 */
import type { Server, ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Flight } from "../../../models/scenarios/story/Network.ts"
import { unlessThrown } from "./Engine.ts"
import type { Engine } from "./Engine.ts"

/** Durations in milliseconds at normal speed: far slower than in a real cluster, so that the eye can follow. */
const LATENCY = { least: 800, most: 1100 }
const ELECTION = { least: 6000, most: 11_000 }
const HEARTBEAT = 3000
/** Work that a server does without waiting for anything. */
const AT_ONCE = 250

export interface Span {
  readonly from: number
  readonly due: number
}

/** When each timer of a server fires. */
export interface Timers {
  readonly election: Span
  readonly heartbeat: number
  /** When the minimum election timeout has passed since the last message from a leader. */
  readonly contact: number
  readonly quorum: number
}

export interface Due {
  readonly at: number
  readonly command: string
}

export interface Schedule {
  /** The time of the event that led to the moment. An event out of turn takes no time. */
  readonly now: number
  readonly timers: ReadonlyMap<ServerId, Timers>
  /** By the id of each copy in flight. */
  readonly flights: ReadonlyMap<number, Span>
  /** What happens next if nobody interferes. */
  readonly next: Due | undefined
}

/** A number in the range that depends only on `seed` (FNV-1a, then a finalizer). */
const drawn = (seed: string, { least, most }: typeof LATENCY): number => {
  let hash = 0x811c9dc5
  for (let n = 0; n < seed.length; n++) hash = Math.imul(hash ^ seed.charCodeAt(n), 0x01000193)
  hash = Math.imul(hash ^ hash >>> 16, 0x85ebca6b)
  return least + ((hash ^ hash >>> 13) >>> 0) % (most - least)
}

export const canReach = (m: RaftMoment, a: ServerId, b: ServerId): boolean =>
  m.partition.length === 0 || m.partition.some((group) => group.includes(a) && group.includes(b))

/** Whether the message would be lost if it arrived now. */
export const isBlocked = (m: RaftMoment, { position }: Flight): boolean => {
  const { dest, source } = m.sent[position]!
  return m.down.has(dest) || !canReach(m, source, dest)
}

/** The messages in flight in the order of the page's list, which begins with what the latest step has sent. */
export const newestFirst = (m: RaftMoment): ReadonlyArray<Flight> => m.inFlight.toSorted((a, b) => b.sentAt - a.sentAt)

/** The message reaches the end of its link. */
export const arrivalCommand = (engine: Engine, m: RaftMoment, flight: Flight): string =>
  `${isBlocked(m, flight) ? "drop" : "deliver"} ${engine.messageName(m, flight.position)}`

/** A heartbeat begins a new round when a read waits for one. */
export const heartbeatCommand = (m: RaftMoment, s: Server): string =>
  m.reads.some((read) => read.leader === s.id && read.term === s.currentTerm && read.round === s.round)
    ? `heartbeat ${s.id} @${s.round + 1}`
    : `heartbeat ${s.id}`

const started = (id: ServerId, depth: number, now: number): Timers => ({
  election: { from: now, due: now + drawn(`${id} ${depth}`, ELECTION) },
  heartbeat: now + HEARTBEAT,
  contact: now + ELECTION.least,
  quorum: now + ELECTION.least
})

/** The timers of the server at which the event happened. */
const restarted = (m: RaftMoment, id: ServerId, old: Timers, now: number): Timers => {
  const { message, resetsTimer, type } = m.event
  const fresh = started(id, m.depth, now)
  const [led, leads] = [m.parent!, m].map((at) => at.servers.get(id)!.role === "leader")
  if (led !== leads || type === "restart") return fresh
  const heardLeader = resetsTimer && message?.type !== "RequestVoteRequest"
  return {
    election: resetsTimer ? fresh.election : old.election,
    heartbeat: type === "heartbeat" ? fresh.heartbeat : old.heartbeat,
    contact: heardLeader ? fresh.contact : old.contact,
    quorum: type === "check-quorum" ? fresh.quorum : old.quorum
  }
}

export const hasElectionTimer = (engine: Engine, s: Server): boolean =>
  s.role !== "leader" && unlessThrown(() => engine.Eligible(s), true)

export const canFinishChange = (engine: Engine, s: Server): boolean =>
  s.role === "leader" && unlessThrown(() => engine.FinishChange(s) !== undefined, true)

function* dueAt(engine: Engine, m: RaftMoment, s: Server, timers: Timers, now: number): Generator<Due> {
  if (m.internal.cluster.unsynced(s.id) > 0) return yield { at: now, command: `sync ${s.id}` }
  if (s.lastApplied < s.commitIndex) yield { at: now + AT_ONCE, command: `apply ${s.id}` }
  if (s.leaderContact) yield { at: timers.contact, command: `contact-lost ${s.id}` }
  if (hasElectionTimer(engine, s)) yield { at: timers.election.due, command: `timeout ${s.id}` }
  if (s.role !== "leader") return
  if (canFinishChange(engine, s)) yield { at: now + AT_ONCE, command: `finish-change ${s.id}` }
  const checksQuorum = unlessThrown(() => engine.CheckQuorum(s) !== undefined, true)
  if (checksQuorum) yield { at: timers.quorum, command: `check-quorum ${s.id}` }
  yield { at: timers.heartbeat, command: heartbeatCommand(m, s) }
}

const nextDue = (engine: Engine, m: RaftMoment, { flights, now, timers }: Omit<Schedule, "next">): Due | undefined => {
  const dueOf = (flight: Flight): number => flights.get(flight.id)!.due
  const all = m.ids.filter((id) => !m.down.has(id))
    .flatMap((id) => [...dueAt(engine, m, m.servers.get(id)!, timers.get(id)!, now)])
  if (m.inFlight.length > 0) {
    const first = m.inFlight.reduce((a, b) => dueOf(b) < dueOf(a) ? b : a)
    all.unshift({ at: dueOf(first), command: arrivalCommand(engine, m, first) })
  }
  if (all.length === 0) return undefined
  const { at, command } = all.reduce((a, b) => b.at < a.at ? b : a)
  return { at: Math.max(at, now), command }
}

/** The election timers have most of their minimum behind them, so that a new cluster soon does something. */
const firstTimers = (m: RaftMoment): ReadonlyMap<ServerId, Timers> =>
  new Map(m.ids.map((id) => [id, started(id, 0, 1800 - ELECTION.least)]))

const following = (engine: Engine, m: RaftMoment, before: Schedule | undefined): Schedule => {
  const now = before === undefined ? 0 : before.next?.command === m.line ? before.next.at : before.now
  const timers = new Map(before?.timers ?? firstTimers(m))
  const { server } = m.event
  if (server !== undefined) timers.set(server, restarted(m, server, timers.get(server)!, now))
  const flights = new Map(m.inFlight.map(({ id, position }) => {
    const { dest, source } = m.sent[position]!
    return [id, before?.flights.get(id) ?? { from: now, due: now + drawn(source + dest, LATENCY) }]
  }))
  return { now, timers, flights, next: nextDue(engine, m, { now, timers, flights }) }
}

const schedules = new WeakMap<RaftMoment, Schedule>()

export const scheduleOf = (engine: Engine, moment: RaftMoment): Schedule => {
  const unknown: Array<RaftMoment> = []
  for (let m: RaftMoment | undefined = moment; m !== undefined && !schedules.has(m); m = m.parent) unknown.push(m)
  for (const m of unknown.reverse()) schedules.set(m, following(engine, m, m.parent && schedules.get(m.parent)))
  return schedules.get(moment)!
}

/** How much of the span has passed at `time`, from 0 to 1. */
export const progress = ({ due, from }: Span, time: number): number =>
  Math.min(1, Math.max(0, (time - from) / (due - from)))

/** The share of the election timeout that is left at `time`. A restart fills the ring, however short the new timeout. */
export const timeLeft = ({ election }: Timers, time: number): number => 1 - progress(election, time)
