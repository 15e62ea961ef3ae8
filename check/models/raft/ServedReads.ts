/**
 * The model of served linearizable reads during leader and membership changes. Twin of spec/ServedReads.tla, whose
 * comments explain each action. An action maps a state to its successors.
 */
import type { Message, Step } from "../../../src/raft/Message.ts"
import { Dead, Handle } from "../../../src/raft/Raft.ts"
import { Confirmed } from "../../../src/raft/Read.ts"
import { BeginRound, RoundIndex, Told, Vouched } from "../../../src/raft/ReadRound.ts"
import type { ReadRound } from "../../../src/raft/ReadRound.ts"
import { InForce } from "../../../src/raft/Server.ts"
import type { Index, Server, ServerId, Term } from "../../../src/raft/Server.ts"
import { Ticket, Vouches } from "../../../src/raft/Vouch.ts"
import { Actions, Remember, Settle } from "../../../src/raft/World.ts"
import type { Bounds, Ghost, Left } from "../../../src/raft/World.ts"
import type { Predicate } from "../../tools/explorer/Model.ts"
import { mail } from "./Clocks.ts"

interface Reply {
  readonly by: ServerId
  readonly to: ServerId
  readonly term: Term
  readonly number: number
  /** `null` in a confirmation. */
  readonly index: Index | null
}

export interface ReadsWorld {
  readonly servers: Readonly<Record<ServerId, Server>>
  /** In the order of `mail`, like `responses`. */
  readonly messages: ReadonlyArray<Message>
  readonly ghost: Ghost
  readonly rounds: Readonly<Record<ServerId, ReadRound | null>>
  readonly began: Readonly<Record<ServerId, Index>>
  readonly responses: ReadonlyArray<Reply>
}

export interface ReadsBounds extends Bounds {
  readonly readers: ReadonlyArray<ServerId>
  /** How many rounds may begin. They are numbered downwards from it. */
  readonly reads: number
}

type Action = (bounds: ReadsBounds, w: ReadsWorld, i: ServerId) => ReadonlyArray<ReadsWorld>

const take = (bounds: Bounds, w: ReadsWorld, step: Step): ReadsWorld => {
  const s = Settle(bounds, step.server)
  const servers = { ...w.servers, [s.id]: s }
  const messages = mail([...w.messages, ...step.sends].filter((m) => !Dead(servers[m.dest]!, m)))
  return { ...w, servers, messages, ghost: Remember(w.ghost, s) }
}

/** An action of src/raft/World.ts. */
const Meanwhile = (name: string): Action => {
  const { steps } = Actions.find((action) => action.name === name)!
  return (bounds, w, i) => steps(bounds, w.servers[i]!).map((step) => take(bounds, w, step))
}

const Receives: Action = (bounds, w, i) =>
  w.messages.flatMap((m) => {
    const step = m.dest === i ? Handle(w.servers[i]!, m) : undefined
    return step === undefined ? [] : [take(bounds, w, step)]
  })

const withRound = (w: ReadsWorld, i: ServerId, round: ReadRound | undefined): ReadonlyArray<ReadsWorld> =>
  round === undefined ? [] : [{ ...w, rounds: { ...w.rounds, [i]: round } }]

const BeginsRound: Action = ({ readers, reads }, w, i) => {
  if (!readers.includes(i)) return []
  const number = Math.min(reads + 1, ...Object.values(w.rounds).map((round) => round?.number ?? Infinity)) - 1
  const began = { ...w.began, [i]: w.ghost.committed.length }
  return withRound({ ...w, began }, i, BeginRound(w.servers[i]!, number))
}

const Replies: Action = (_, w, i) =>
  Object.entries(w.rounds).flatMap(([j, round]) => {
    if (j === i || round === null) return []
    const { number, read, term } = round
    const s = w.servers[i]!
    const index = read === null ? Ticket(s, j, term) : Vouches(s, term) ? null : undefined
    if (index === undefined) return []
    return [{ ...w, responses: mail([...w.responses, { by: i, to: j, term, number, index }]) }]
  })

const HearsReply: Action = (_, w, i) => {
  const round = w.rounds[i]!
  return w.responses.flatMap(({ by, index, number, term, to }) =>
    to !== i || round === null
      ? []
      : withRound(w, i, index === null ? Vouched(round, by, term, number) : Told(round, number, index))
  )
}

const ServesRound: Action = (_, w, i) => {
  const round = w.rounds[i]!
  const index = round === null ? undefined : RoundIndex(w.servers[i]!, round)
  return index === undefined ? [] : Array.from({ length: index + 1 }, () => w)
}

const ConfirmsByHeartbeats: Action = (_, w, i) => {
  const read = w.rounds[i]?.read ?? null
  return read !== null && Confirmed(w.servers[i]!, read) ? [w] : []
}

/** In the specification's order. */
export const ReadsActions: ReadonlyArray<{
  readonly name: string
  readonly spends?: keyof Left
  readonly outcomes: Action
  readonly perMessage?: boolean
}> = [
  { name: "Campaigns", outcomes: Meanwhile("TimeoutAction") },
  { name: "Beats", spends: "heartbeats", outcomes: Meanwhile("HeartbeatTimeoutAction") },
  { name: "ChangesMembers", spends: "changes", outcomes: Meanwhile("ChangeAction") },
  { name: "FinishesChange", outcomes: Meanwhile("FinishChangeAction") },
  { name: "Receives", outcomes: Receives, perMessage: true },
  { name: "BeginsRound", spends: "reads", outcomes: BeginsRound },
  { name: "Replies", outcomes: Replies, perMessage: true },
  { name: "HearsReply", outcomes: HearsReply, perMessage: true },
  { name: "ServesRound", outcomes: ServesRound, perMessage: true },
  { name: "ConfirmsByHeartbeats", outcomes: ConfirmsByHeartbeats }
]

export const ReadsInit = (
  servers: ReadonlyArray<Server>,
  messages: ReadonlyArray<Message>,
  ghost: Ghost
): ReadsWorld => ({
  servers: Object.fromEntries(servers.map((s) => [s.id, s])),
  messages: mail(messages),
  ghost,
  rounds: Object.fromEntries(servers.map(({ id }) => [id, null])),
  began: Object.fromEntries(servers.map(({ id }) => [id, 0])),
  responses: []
})

type Property = Predicate<ReadsWorld, never, null>

/** A server's round, with its `RoundIndex` and the number of entries that were committed when it began. */
interface Reading {
  readonly s: Server
  readonly round: ReadRound
  readonly index: Index | undefined
  readonly began: Index
}

export const readingsOf = ({ began, rounds, servers }: ReadsWorld): ReadonlyArray<Reading> =>
  Object.values(servers).flatMap((s) => {
    const round = rounds[s.id]!
    return round === null ? [] : [{ s, round, index: RoundIndex(s, round), began: began[s.id]! }]
  })

export const readsProperties: ReadonlyArray<Property> = [{
  name: "ServedReadsAreFresh",
  reads: "actors",
  holds: ([w]) => readingsOf(w!).every(({ began, index }) => index === undefined || index >= began)
}]

const some = (name: string, holds: (reading: Reading, w: ReadsWorld) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => readingsOf(w!).some((reading) => holds(reading, w!))
})

const isJoint = (s: Server): boolean => InForce(s).voters.length > 1

/** What models must reach, by name. */
export const readsSometimes: ReadonlyMap<string, Property> = new Map([
  some("ConfirmedWhileJoint", ({ index, round, s }) => index !== undefined && round.vouchers.length > 0 && isJoint(s)),
  some(
    "ToldWhileJoint",
    ({ round, s }, { responses, servers }) =>
      round.told !== null && responses.some(({ by, to }) => to === s.id && isJoint(servers[by]!))
  ),
  some("FollowerIsTold", ({ index, s }) => index !== undefined && s.role === "follower"),
  some("ConfirmedByHeartbeats", ({ round: { read }, s }) => read !== null && Confirmed(s, read)),
  // The round began before C_old,new was committed, and is confirmed with C_new committed.
  some(
    "ConfirmedAcrossChange",
    ({ began, index, round, s }, { ghost }) =>
      index !== undefined && round.vouchers.length > 0 && !isJoint(s)
      && ghost.committed.slice(began).filter(({ entry }) => entry.type === "configuration").length === 2
  ),
  some(
    "StaleRoundIsVouchedFor",
    ({ began, round: { read, vouchers } }) => read !== null && read.index < began && vouchers.length > 0
  ),
  some(
    "OlderReplyIsStale",
    ({ began, round, s }, { responses }) =>
      responses.some(({ index, number, to }) =>
        to === s.id && number !== round.number && (index ?? round.read?.index ?? Infinity) < began
      )
  )
].map((predicate) => [predicate.name, predicate]))
