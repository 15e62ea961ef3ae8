/**
 * Session ids and fencing tokens through restores. Twin of spec/Epochs.tla. The world holds numbers; each step turns
 * them into the state of a served machine, applies an entry or a served rule, and reads the numbers back.
 */
import { withRestore } from "../../../src/kv/expiringKeys.ts"
import * as Epochs from "../../../src/kv/Epochs.ts"
import {
  Hold,
  isTicket,
  isValid,
  needsTicket,
  Owned,
  ownerKey,
  Take,
  ticketOf,
  tokenFor,
  tokenKey
} from "../../../src/kv/Locks.ts"
import { mapMachine } from "../../../src/kv/Machine.ts"
import { execute, valueOf } from "../../../src/kv/Map.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import { Execute, InitKV, OpenSession } from "../../../src/kv/Sessions.ts"
import type { KV } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Machine } from "../../../src/raft/Machine.ts"
import { partsOf } from "../../../src/shards/ShardDiff.ts"
import { pieceIn, pieceText } from "../../../src/shards/Encoding.ts"
import { InitShard, joined } from "../../../src/shards/Group.ts"
import type { Content } from "../../../src/shards/Group.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupState } from "../../../src/shards/Machine.ts"
import type { LocalStep, Predicate } from "../../tools/explorer/Model.ts"

/** The fields are explained in the specification. */
export interface State {
  readonly count: number
  readonly epoch: number
  readonly offset: number
  readonly keys: { readonly lock: number; readonly greatest: number; readonly owner: number }
}

type Kind = "session" | "token"

export interface EpochsWorld {
  readonly state: State
  readonly backups: ReadonlyArray<State>
  readonly now: number
  readonly seen: readonly [] | readonly [greatest: number]
  readonly drawn: number
  readonly taken: number
  /** In ascending order. */
  readonly issued: Readonly<Record<Kind, ReadonlyArray<number>>>
  readonly ceiling: Readonly<Record<Kind, number>>
  readonly repeated: boolean
}

export const InitWorld: EpochsWorld = {
  state: { count: 0, epoch: 0, offset: 0, keys: { lock: 0, greatest: 0, owner: 0 } },
  backups: [],
  now: 0,
  seen: [],
  drawn: 0,
  taken: 0,
  issued: { session: [], token: [] },
  ceiling: { session: 0, token: 0 },
  repeated: false
}

// Between the numbers and the served state.

const name = "lock"
const owner = "owner"
const leaseMs = 1

/** The world has the numbers of the specification, whose `tokenBase` is so much less than the code's. */
const baseDifference = Epochs.tokenBase - 3000
const ticket = ticketOf(1)

const textOf = (value: number): string | null => value === 0 ? null : value < 0 ? ticket : `${value + baseDifference}`
const numberOf = (text: string | null): number =>
  text === null ? 0 : isTicket(text) ? -1 : Number.parseInt(text, 10) - baseDifference

const kvOf = ({ epoch, keys, offset }: State): KV => {
  const values = [
    [name, keys.lock, ""],
    [tokenKey(name), keys.greatest, ""],
    [ownerKey(name), keys.owner, ` ${owner}`]
  ] as const
  const data = Table.tableOf(
    values.flatMap(([key, token, rest]) => token === 0 ? [] : [[key, textOf(token) + rest] as const])
  )
  return withRestore({ ...InitKV, data }, epoch === 0 ? undefined : { epoch, offset })
}

const stateOf = (kv: KV, count: number): State => {
  const tokenAt = (key: string): number => numberOf(valueOf(kv.data, key))
  return {
    count,
    epoch: Epochs.epochOf(kv),
    offset: kv.restored?.offset ?? 0,
    keys: { lock: tokenAt(name), greatest: tokenAt(tokenKey(name)), owner: tokenAt(ownerKey(name)) }
  }
}

const contentOf = (state: State): Content => ({ opened: state.count, kv: kvOf(state) })

const group = groupMachine(1, 1)

const groupOf = (state: State): GroupState => ({
  ...group.init,
  config: { num: 1, groups: [1], holder: [1] },
  shards: Table.tableOf([[1, contentOf(state)]])
})

/** An entry, applied to the state as a snapshot or a backup stores it. */
const appliedBy = <S, R, Reply>(machine: Machine<S, R, Reply>, state: S, index: number, value: string) =>
  machine.apply(machine.fromPieces([...machine.piecesOf(state, 1000)]), index, { term: 1, type: "command", value })

/** The state after the next entry, and the id of the session that the entry opens. */
const applied = (isSharded: boolean, before: State, value: string): readonly [state: State, session: number] => {
  const index = before.count + 1
  if (!isSharded) {
    const { reply, state } = appliedBy(mapMachine, { ...kvOf(before), bytes: 0 }, index, value)
    return [stateOf(state, index), reply?.session ?? 0]
  }
  const { reply, state } = appliedBy(group, groupOf(before), index, value)
  const { kv, opened } = Table.get(state.shards, 1)!
  return [stateOf(kv, opened), reply?.status === "OPENED" ? reply.session : 0]
}

/** The state after the operation, and whether a swap has succeeded. */
const after = (state: State, operation: Operation): readonly [state: State, isDone: boolean] => {
  const kv = kvOf(state)
  const { data, response } = execute(kv.data, operation)
  return [stateOf({ ...kv, data }, state.count), response === true]
}

const opened = (state: State, isSharded: boolean): ReturnType<typeof applied> => {
  const request = { type: "open", timeout: 1 } as const
  const value = isSharded
    ? group.encode({ type: "serve", shard: 1, request }, 0, group.init)
    : mapMachine.encode(request, 0, mapMachine.init)
  return applied(isSharded, state, value)
}

const readEpoch = (state: State): number => {
  const operation = { op: "get", key: Epochs.epochKey(name) } as const
  const { reply } = Execute(OpenSession(kvOf(state), 1, 1).kv, {
    type: "command",
    session: 1,
    seq: 1,
    first: 1,
    operation
  })
  return Epochs.epochFrom("response" in reply ? reply.response as string | null : null)
}

// The steps.

const Tell = (w: EpochsWorld, kind: Kind, n: number): EpochsWorld => ({
  ...w,
  issued: { ...w.issued, [kind]: [...new Set([...w.issued[kind], n])].toSorted((a, b) => a - b) }
})

const Issue = (w: EpochsWorld, kind: Kind, n: number): EpochsWorld => ({
  ...Tell(w, kind, n),
  repeated: w.repeated || w.issued[kind].includes(n)
})

/** `undefined`: the action is not enabled. */
type Outcome = (w: EpochsWorld, isSharded: boolean) => EpochsWorld | undefined

const OpenAction: Outcome = (w, isSharded) => {
  const [state, session] = opened(w.state, isSharded)
  return Issue({ ...w, state }, "session", session)
}

const ReadAction: Outcome = (w) => {
  const { greatest, lock } = w.state.keys
  if (w.seen.length > 0 || w.taken > 0 || lock !== 0) return undefined
  const [state] = needsTicket(null, textOf(greatest)) ? after(w.state, Hold(name, ticket, leaseMs)) : [w.state]
  return { ...w, state, seen: [greatest] }
}

const DrawAction: Outcome = (w, isSharded) => {
  if (w.seen.length === 0 || w.drawn > 0) return undefined
  const [state, session] = opened(w.state, isSharded)
  return { ...w, state, drawn: Epochs.drawnFrom(session) - baseDifference }
}

const TakeAction: Outcome = (w) => {
  if (w.drawn === 0) return undefined
  const greatest = textOf(w.seen[0]!)
  const [held, token] = [needsTicket(null, greatest) ? ticket : null, tokenFor(w.drawn + baseDifference, greatest)]
  const [state, isDone] = after(w.state, Take(name, held, greatest, token, tokenKey(name), leaseMs))
  return { ...w, state, seen: [], drawn: 0, taken: isDone ? token - baseDifference : 0 }
}

const isCurrent = (w: EpochsWorld, token: number): boolean =>
  Epochs.isCurrent(token + baseDifference, readEpoch(w.state))

const CheckAction: Outcome = (w) =>
  w.taken === 0 ? undefined : { ...isCurrent(w, w.taken) ? Issue(w, "token", w.taken) : w, taken: 0 }

const AskAction: Outcome = (w, isSharded) => {
  const { keys } = w.state
  if (keys.lock !== 0 && keys.lock !== keys.owner) return undefined
  const [held, greatest] = [textOf(keys.lock), textOf(keys.greatest)]
  const [drawing, session] = opened(w.state, isSharded)
  if (Epochs.isForeign(greatest, session)) return undefined
  if (held !== null && isValid(name, held, false, greatest) && isCurrent(w, keys.lock))
    return Tell(w, "token", keys.lock)
  const token = tokenFor(Epochs.drawnFrom(session), greatest)
  const [state] = after(drawing, Owned(name, owner, token, Take(name, held, greatest, token, tokenKey(name), leaseMs)))
  return Issue({ ...w, state }, "token", token - baseDifference)
}

const FreeAction: Outcome = (w) =>
  w.state.keys.lock === 0 ? undefined : { ...w, state: { ...w.state, keys: { ...w.state.keys, lock: 0, owner: 0 } } }

const FlushAction: Outcome = (w) => ({ ...w, state: after(w.state, { op: "clear" })[0] })

const BackupAction: Outcome = (w) => ({ ...w, backups: [...w.backups, w.state] })

const MigrateAction: Outcome = (w, isSharded) => {
  if (!isSharded) return undefined
  let content = InitShard
  for (const { change, last } of partsOf(InitShard, contentOf(w.state), 1)) {
    content = joined(content, pieceIn(pieceText({ shard: 1, num: 2, copy: 1, offset: 0, done: last, change }))!.change)
  }
  return { ...w, state: stateOf(content.kv, content.opened) }
}

const RestoreAction = (n: number): Outcome => (w, isSharded) => {
  const backup = w.backups[n - 1]
  if (backup === undefined) return undefined
  const now = w.now + 1
  const [state] = applied(isSharded, backup, Epochs.restoredEntry(Epochs.epochAt(now)))
  const top = (kind: Kind): number => Math.max(w.ceiling[kind], ...w.issued[kind])
  return { ...w, state, now, issued: InitWorld.issued, ceiling: { session: top("session"), token: top("token") } }
}

export interface Action {
  readonly name: string
  readonly spends?: "opens" | "takes" | "asks" | "flushes" | "backups" | "restores"
  readonly outcome: Outcome
}

/** By their names in the specification, with the budgets that they use up. */
export const clientActions: ReadonlyArray<Action> = [
  { name: "OpenAction", spends: "opens", outcome: OpenAction },
  { name: "ReadAction", spends: "takes", outcome: ReadAction },
  { name: "DrawAction", outcome: DrawAction },
  { name: "TakeAction", outcome: TakeAction },
  { name: "CheckAction", outcome: CheckAction },
  { name: "AskAction", spends: "asks", outcome: AskAction },
  { name: "FreeAction", outcome: FreeAction },
  { name: "FlushAction", spends: "flushes", outcome: FlushAction },
  { name: "BackupAction", spends: "backups", outcome: BackupAction },
  { name: "MigrateAction", outcome: MigrateAction }
]

/** Restores the `n`-th backup. */
export const restoreAction = (n: number): Action => ({
  name: "RestoreAction",
  spends: "restores",
  outcome: RestoreAction(n)
})

// What must hold, and what a model must reach.

type Property = Predicate<EpochsWorld, never, null>

export const properties = (isSharded: boolean): ReadonlyArray<Property> => [{
  name: "NeverAgain",
  reads: "actors",
  holds: ([w]) =>
    !w!.repeated && (["session", "token"] as const).every((kind) => w!.issued[kind].every((n) => n > w!.ceiling[kind]))
}, {
  name: "NoTokenIsForeign",
  reads: "actors",
  holds: ([w]) => !Epochs.isForeign(textOf(w!.state.keys.greatest), opened(w!.state, isSharded)[1])
}]

const step = (name: string, action: string, holds: (s: LocalStep<EpochsWorld, never>) => boolean): Property => ({
  name,
  reads: "step",
  holds: (s) => s.label.startsWith(action) && holds(s)
})

export const sometimes: ReadonlyMap<string, Property> = new Map([
  step("OpenedAfterTwoRestores", "OpenAction", ({ before }) => before.now === 2 && before.ceiling.session > 100),
  step(
    "TakenAfterTwoRestores",
    "CheckAction",
    ({ after }) => after.ceiling.token > 3100 && after.issued.token.length > 0
  ),
  step("TakenByAnOldToken", "TakeAction", ({ after }) => after.taken > 0 && after.taken <= after.ceiling.token),
  step(
    "Reissued",
    "AskAction",
    ({ after, before }) => before.state.keys.owner > 0 && after.state.keys.owner > before.state.keys.owner
  ),
  step(
    "TakenAfterFlush",
    "AskAction",
    ({ before }) => before.state.keys.greatest === 0 && before.issued.token.length > 0
  ),
  step("OlderAfterNewer", "RestoreAction_1", ({ before }) => (before.backups[1]?.epoch ?? 0) > 0)
].map((predicate) => [predicate.name, predicate]))
