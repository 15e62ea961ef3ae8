/**
 * Session ids and fencing tokens through migrations and restores. Twin of spec/Epochs.tla, which explains the fields and
 * the steps. Each request is an entry for a served machine.
 */
import { isDeepStrictEqual } from "node:util"
import { epochAt, epochOf, restoredEntry } from "../../../src/kv/Epochs.ts"
import { withEnds, withRestore } from "../../../src/kv/expiringKeys.ts"
import { tokenFor } from "../../../src/kv/Locks.ts"
import { mapMachine } from "../../../src/kv/Machine.ts"
import { valueOf } from "../../../src/kv/Map.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import { Execute } from "../../../src/kv/Sessions.ts"
import type { Command, Reply, Request } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Machine } from "../../../src/raft/Machine.ts"
import { pieceIn, pieceText } from "../../../src/shards/Encoding.ts"
import { InitShard, joined } from "../../../src/shards/Group.ts"
import type { Content } from "../../../src/shards/Group.ts"
import { EmptyLedger } from "../../../src/shards/Ledger.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupState } from "../../../src/shards/Machine.ts"
import { partsOf } from "../../../src/shards/ShardDiff.ts"
import type { LocalStep, Predicate } from "../../tools/explorer/Model.ts"
import { commandOf } from "../kv/commandOf.ts"

type Kind = "session" | "token"

/** All lists of numbers are in ascending order. */
export interface EpochsWorld {
  readonly state: Content
  readonly backups: ReadonlyArray<Content>
  readonly now: number
  readonly session: number
  readonly asked: Command | null
  readonly heard: Reply | null
  readonly granted: ReadonlyArray<number>
  readonly issued: Readonly<Record<Kind, ReadonlyArray<number>>>
  readonly ceiling: Readonly<Record<Kind, number>>
  readonly repeated: boolean
}

const NothingIssued: EpochsWorld["issued"] = { session: [], token: [] }

export const InitWorld = (hasLedger: boolean): EpochsWorld => ({
  state: hasLedger ? { ...InitShard, ledger: EmptyLedger } : InitShard,
  backups: [],
  now: 0,
  session: 0,
  asked: null,
  heard: null,
  granted: [],
  issued: NothingIssued,
  ceiling: { session: 0, token: 0 },
  repeated: false
})

// The served machines.

const name = "lock"

/** The value of the lock's key. */
export const lockIn = ({ kv }: Content): string | null => valueOf(kv.data, name)

const group = groupMachine(1, 1)

const groupOf = (content: Content): GroupState => ({
  ...group.init,
  config: { num: 1, groups: [1], holder: [1] },
  shards: Table.tableOf([[1, content]])
})

/** An entry, applied to the state as a snapshot or a backup stores it. */
const appliedBy = <S, R, Said>(machine: Machine<S, R, Said>, state: S, index: number, value: string) =>
  machine.apply(machine.fromPieces([...machine.piecesOf(state, 1000)]), index, { term: 1, type: "command", value })

type Applied = readonly [state: Content, reply: Reply]

const applied = (isSharded: boolean, before: Content, value: string): Applied => {
  if (isSharded) {
    const { reply, state } = appliedBy(group, groupOf(before), 1, value)
    return [Table.get(state.shards, 1)!, reply as Reply]
  }
  const index = before.opened + 1
  const { reply, state } = appliedBy(mapMachine, { ...before.kv, bytes: 0 }, index, value)
  const { data, ends = Table.empty, restored, sessions, time } = state
  return [{ opened: index, kv: withEnds(withRestore({ time, data, sessions }, restored), ends) }, reply!]
}

const logged = (isSharded: boolean, before: Content, request: Request, elapsed: number = 0): Applied => {
  const value = isSharded
    ? group.encode({ type: "serve", shard: 1, request }, before.kv.time + elapsed, groupOf(before))
    : mapMachine.encode(request, elapsed, { ...before.kv, bytes: 0 })
  return applied(isSharded, before, value)
}

// The steps.

const open: Request = { type: "open", timeout: 1000 }

export const ascending = (numbers: ReadonlyArray<number>): ReadonlyArray<number> =>
  [...new Set(numbers)].toSorted((a, b) => a - b)

const Issue = (w: EpochsWorld, kind: Kind, numbers: ReadonlyArray<number>): EpochsWorld => ({
  ...w,
  issued: { ...w.issued, [kind]: ascending([...w.issued[kind], ...numbers]) },
  repeated: w.repeated || numbers.some((n) => w.issued[kind].includes(n))
})

/** `undefined`: the action is not enabled. */
type Outcome = (w: EpochsWorld, isSharded: boolean) => EpochsWorld | undefined

const OpenAction: Outcome = (w, isSharded) => {
  const [state, { session }] = logged(isSharded, w.state, open)
  return Issue({ ...w, state, session }, "session", [session])
}

const Send = (w: EpochsWorld, isSharded: boolean, asked: Command, had: ReadonlyArray<number>): EpochsWorld => {
  const [state, heard] = logged(isSharded, w.state, asked)
  const tokens = heard.status === "OK" && heard.response !== null ? [Number(heard.response) - Number(tokenFor(0))] : []
  const granted = ascending([...had, ...tokens])
  return Issue({ ...w, state, asked, heard, granted }, "token", tokens.filter((n) => !had.includes(n)))
}

const TakeAction: Outcome = (w, isSharded) =>
  w.session === 0
    ? undefined
    : Send(w, isSharded, commandOf(w.session, (w.asked?.seq ?? 0) + 1, { op: "lock", key: name, lease: 1 }), [])

const RetryAction: Outcome = (w, isSharded) => w.asked === null ? undefined : Send(w, isSharded, w.asked, w.granted)

const ExpireAction: Outcome = (w, isSharded) =>
  lockIn(w.state) === null
    ? undefined
    : { ...w, state: logged(isSharded, w.state, commandOf(0, 1, { op: "get", key: name }), 2)[0] }

const Remove = (operation: Operation): Outcome => (w, isSharded) => {
  if (lockIn(w.state) === null) return undefined
  const [state, { session }] = logged(isSharded, w.state, open)
  return { ...w, state: logged(isSharded, state, commandOf(session, 1, operation))[0] }
}

const ReadEpochAction: Outcome = (w, isSharded) => {
  if (w.asked !== null) return undefined
  const [state, { session }] = logged(isSharded, w.state, open)
  return { ...w, state: { ...state, kv: Execute(state.kv, commandOf(session, 1, { op: "get", key: "\0epoch" })).kv } }
}

const BackupAction: Outcome = (w) => ({ ...w, backups: [...w.backups, w.state] })

const MigrateAction: Outcome = (w, isSharded) => {
  if (!isSharded) return undefined
  let state = InitShard
  for (const { change, last } of partsOf(InitShard, w.state, 1)) {
    state = joined(state, pieceIn(pieceText({ shard: 1, num: 2, copy: 1, offset: 0, done: last, change }))!.change)
  }
  return { ...w, state }
}

const RestoreAction = (n: number): Outcome => (w, isSharded) => {
  const backup = w.backups[n - 1]
  if (backup === undefined) return undefined
  const now = w.now + 1
  const [state] = applied(isSharded, backup, restoredEntry(epochAt(now)))
  const top = (kind: Kind): number => Math.max(w.ceiling[kind], ...w.issued[kind])
  const ceiling = { session: top("session"), token: top("token") }
  return { ...w, state, now, heard: null, issued: NothingIssued, ceiling }
}

export interface Action {
  readonly name: string
  readonly spends?: "opens" | "takes" | "retries" | "others" | "backups" | "restores"
  readonly outcome: Outcome
}

/** By their names in the specification, with the budgets that they use up. */
export const clientActions: ReadonlyArray<Action> = [
  { name: "OpenAction", spends: "opens", outcome: OpenAction },
  { name: "TakeAction", spends: "takes", outcome: TakeAction },
  { name: "RetryAction", spends: "retries", outcome: RetryAction },
  { name: "ExpireAction", outcome: ExpireAction },
  { name: "DeleteAction", spends: "others", outcome: Remove({ op: "delete", key: name }) },
  { name: "FlushAction", spends: "others", outcome: Remove({ op: "clear" }) },
  { name: "ReadEpochAction", spends: "others", outcome: ReadEpochAction },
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
type Step = LocalStep<EpochsWorld, never>

const lockState = ({ heard, state }: EpochsWorld): ReadonlyArray<unknown> => [
  heard,
  lockIn(state),
  Table.get(state.kv.ends ?? Table.empty, name)
]

export const properties: ReadonlyArray<Property> = [{
  name: "NeverAgain",
  reads: "actors",
  holds: ([w]) =>
    !w!.repeated && (["session", "token"] as const).every((kind) => w!.issued[kind].every((n) => n > w!.ceiling[kind]))
}, {
  name: "RetryKeepsItsReply",
  reads: "step",
  holds: ({ after, before, label }) =>
    !label.startsWith("RetryAction") || before.heard === null || isDeepStrictEqual(lockState(after), lockState(before))
}]

const step = (name: string, action: string, holds: (s: Step) => boolean): Property => ({
  name,
  reads: "step",
  holds: (s) => s.label.startsWith(action) && holds(s)
})

const issuesToken = ({ after, before }: Step): boolean => after.issued.token.length > before.issued.token.length

/** Whether the present cluster has issued a token whose key is gone. */
const isFreed = ({ issued, state }: EpochsWorld): boolean => issued.token.length > 0 && lockIn(state) === null

export const sometimes: ReadonlyMap<string, Property> = new Map([
  step("OpenedAfterTwoRestores", "OpenAction", ({ before }) => before.now === 2 && before.ceiling.session > 100),
  step("TakenAfterTwoRestores", "TakeAction", (s) => s.before.ceiling.token > 100 && issuesToken(s)),
  step("TakenAfterExpiry", "TakeAction", (s) => isFreed(s.before) && s.before.state.kv.time > 0 && issuesToken(s)),
  step("TakenAfterDelete", "TakeAction", (s) => isFreed(s.before) && s.before.state.kv.time === 0 && issuesToken(s)),
  step("RetriedAfterDelete", "RetryAction", ({ before }) => isFreed(before) && before.state.kv.time === 0),
  step("RetryGetsNewToken", "RetryAction", ({ after }) => after.granted.length > 1),
  step(
    "RetryGetsRestoredToken",
    "RetryAction",
    (s) =>
      s.before.heard === null && !issuesToken(s) && s.after.heard!.status === "OK" && s.after.heard!.response !== null
  ),
  step("HeldLockMigrates", "MigrateAction", ({ before }) => before.now > 0 && lockIn(before.state) !== null),
  step("OlderAfterNewer", "RestoreAction_1", ({ before }) => before.backups.some(({ kv }) => epochOf(kv) > 0))
].map((predicate) => [predicate.name, predicate]))
