/**
 * The model of clients that increment a counter under a lock and do not notice its expiry. Twin of spec/Locks.tla. An
 * action maps a state to its successor, or to `undefined` when disabled. The store is changed by the same operations
 * that clients send to servers.
 */
import { isDeepStrictEqual } from "node:util"
import {
  fenceKey,
  Guarded,
  Hold,
  isTicket,
  isValid,
  Keep,
  needsTicket,
  Owned,
  ownerKey,
  ownerRecord,
  Release,
  Renew,
  Take,
  ticketOf,
  tokenFor,
  tokenKey
} from "../../../src/kv/Locks.ts"
import { valueOf } from "../../../src/kv/Map.ts"
import type { Operation, Swap } from "../../../src/kv/Map.ts"
import { Advance, InitKV, storeMachine } from "../../../src/kv/Sessions.ts"
import type { KV } from "../../../src/kv/Sessions.ts"
import { withEnds } from "../../../src/kv/expiringKeys.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { LocalStep, Predicate } from "../../tools/explorer/Model.ts"

const name = "lock"
const guarded = "guarded"

/** All keys that there are, by the names that they have in the specification. */
export const keys: Readonly<Record<string, string>> = {
  lock: name,
  token: tokenKey(name),
  owner: ownerKey(name),
  guarded
}

/** The fields are explained in `InitHolder` of the specification. */
export interface Holder {
  readonly seen: readonly [] | readonly [string | null]
  readonly held: string | null
  readonly drawn: number
  readonly token: number
  readonly fence: string
  readonly value: readonly [] | readonly [string | null]
}

export const InitHolder: Holder = { seen: [], held: null, drawn: 0, token: 0, fence: tokenKey(name), value: [] }

export interface LocksWorld {
  readonly kv: KV
  readonly draws: number
  readonly tickets: number
  readonly clients: Readonly<Record<string, Holder>>
  readonly writes: number
  readonly latest: number
}

/** What bounds a model; the constants of the same names in the specification. */
export interface Bounds {
  readonly clients: ReadonlyArray<string>
  /** Those of them who ask for the lock by their names; the others look, and take it. */
  readonly asking?: ReadonlyArray<string>
  /** Whether clients may also acquire the lock as an ephemeral one. */
  readonly ephemeral?: boolean
  /** Whether a client draws and acquires in one step. */
  readonly atOnce?: boolean
  /** Whether the clients that look may also be of an earlier version. */
  readonly older?: boolean
  readonly lease: number
  readonly pause: ReadonlyArray<number>
}

export const InitWorld = ({ clients }: Bounds): LocksWorld => ({
  kv: InitKV,
  draws: 0,
  tickets: 0,
  clients: Object.fromEntries(clients.map((c) => [c, InitHolder])),
  writes: 0,
  latest: 0
})

const Become = (w: LocksWorld, c: string, changed: Partial<Holder>): LocksWorld => ({
  ...w,
  clients: { ...w.clients, [c]: { ...w.clients[c]!, ...changed } }
})

const Holds = ({ token }: Holder): boolean => token !== 0

const Has = ({ held, token }: Holder, value: string): boolean => value === held || value === `${token}`

interface After {
  readonly kv: KV
  readonly isDone: boolean
}

/** The store after it has applied the operation, and whether the swap has succeeded. */
const applied = (kv: KV, operation: Operation): After => {
  const { data, ends, response } = storeMachine(kv, operation)
  return { kv: withEnds({ ...kv, data }, ends!), isDone: response === true }
}

type Action<Of> = (bounds: Bounds, w: LocksWorld, of: Of) => LocksWorld | undefined

const withOwner = ({ asking = [] }: Bounds, c: string, value: number | string, swap: Swap): Swap =>
  asking.includes(c) ? Owned(name, c, value, swap) : swap

const stored = ({ kv }: LocksWorld, key: string): string | null => valueOf(kv.data, key)

const LookAction: Action<string> = (_, w, c) =>
  isDeepStrictEqual(w.clients[c], InitHolder) ? Become(w, c, { seen: [stored(w, tokenKey(name))] }) : undefined

const Ask = (ephemeral: boolean): Action<string> => ({ lease }, w, c) => {
  const client = w.clients[c]!
  if (client.seen.length > 0) return undefined
  const [held, greatest] = [stored(w, name), stored(w, tokenKey(name))]
  const isOwn = held !== null && stored(w, ownerKey(name)) === ownerRecord(c, held)
  if (!isOwn || !isValid(name, held, ephemeral, greatest))
    return Become(w, c, isOwn || held === null ? { ...InitHolder, seen: [greatest], held } : InitHolder)
  const [token, fence] = [Number(held), fenceKey(name, ephemeral, greatest)]
  const kept: Holder = { ...InitHolder, token, fence, value: client.token === token ? client.value : [] }
  return { ...Become(w, c, kept), kv: applied(w.kv, Keep(name, c, held, lease)).kv }
}

const HoldAction: Action<string> = (bounds, w, c) => {
  const { held, seen: [greatest] } = w.clients[c]!
  if (greatest === undefined || !needsTicket(held, greatest)) return undefined
  const ticket = ticketOf(w.tickets + 1)
  const { isDone, kv } = applied(w.kv, withOwner(bounds, c, ticket, Hold(name, ticket, bounds.lease)))
  return { ...Become(w, c, isDone ? { held: ticket } : InitHolder), kv, tickets: w.tickets + Number(isDone) }
}

const DrawAction: Action<string> = (_, w, c) => {
  const { drawn, held, seen: [greatest] } = w.clients[c]!
  if (greatest === undefined || needsTicket(held, greatest) || drawn !== 0) return undefined
  return { ...Become(w, c, { drawn: w.draws + 1 }), draws: w.draws + 1 }
}

const Acquire = (w: LocksWorld, c: string, take: Swap, token: number, fence: string): LocksWorld => {
  const { isDone, kv } = applied(w.kv, take)
  const client = isDone ? { ...InitHolder, token, fence } : InitHolder
  return { ...Become(w, c, client), kv, latest: isDone ? token : w.latest }
}

const Try = (bounds: Bounds, w: LocksWorld, c: string, drawn: number, ephemeral: boolean): LocksWorld => {
  const { held, seen: [greatest = null] } = w.clients[c]!
  const [token, fence] = [tokenFor(drawn, greatest), fenceKey(name, ephemeral, greatest)]
  return Acquire(
    w,
    c,
    withOwner(bounds, c, token, Take(name, held, greatest, token, fence, bounds.lease)),
    token,
    fence
  )
}

const Confirm = (ephemeral: boolean): Action<string> => (bounds, w, c) =>
  w.clients[c]!.drawn === 0 ? undefined : Try(bounds, w, c, w.clients[c]!.drawn, ephemeral)

const TakeAction: Action<string> = (bounds, w, c) => {
  const { drawn, seen } = w.clients[c]!
  if (seen.length === 0 || drawn !== 0) return undefined
  const after = Try(bounds, w, c, w.draws + 1, false)
  return { ...after, draws: Math.max(w.draws, after.latest) }
}

const CountAction: Action<string> = ({ lease }, w, c) => {
  const { drawn, seen: [greatest = null] } = w.clients[c]!
  if (greatest === null || drawn !== 0) return undefined
  const token = Number(greatest) + 1
  return Acquire(w, c, Take(name, null, greatest, token, tokenKey(name), lease), token, tokenKey(name))
}

const ForgetAction: Action<string> = (_, w, c) =>
  Holds(w.clients[c]!) || w.clients[c]!.held !== null ? Become(w, c, InitHolder) : undefined

const RenewAction: Action<string> = ({ lease }, w, c) => {
  const client = w.clients[c]!
  if (!Holds(client)) return undefined
  const { isDone, kv } = applied(w.kv, Renew(name, client.token, lease))
  return { ...Become(w, c, isDone ? client : InitHolder), kv }
}

const ReadAction: Action<string> = (_, w, c) =>
  Holds(w.clients[c]!) ? Become(w, c, { value: [valueOf(w.kv.data, guarded)] }) : undefined

const WriteAction: Action<string> = (_, w, c) => {
  const { fence, token, value: [value] } = w.clients[c]!
  if (value === undefined) return undefined
  const more: Swap = { op: "swap", from: [], to: [[guarded, `${Number(value) + 1}`]] }
  const { isDone, kv } = applied(w.kv, Guarded(fence, token, more))
  return { ...Become(w, c, isDone ? { value: [] } : InitHolder), kv, writes: isDone ? w.writes + 1 : w.writes }
}

const ReleaseAction: Action<string> = (_, w, c) => {
  const client = w.clients[c]!
  return Holds(client) ? { ...Become(w, c, InitHolder), kv: applied(w.kv, Release(name, client.token)).kv } : undefined
}

const PassAction: Action<number> = (_, w, pause) => ({ ...w, kv: Advance(w.kv, w.kv.time + pause) })

const Remove = (...removed: ReadonlyArray<string>): Action<string> => (_, w) =>
  removed.every((key) => stored(w, key) === null)
    ? undefined
    : { ...w, kv: applied(w.kv, { op: "remove", keys: removed }).kv }

/** The actions by the names that they have in the specification's `Next`, and the budgets that they use up. `asking`: only of clients that do, or don't. */
export const clientActions: ReadonlyArray<{
  readonly name: string
  readonly asking?: boolean
  /** Only in the models that have, or lack, the option `atOnce`. */
  readonly atOnce?: boolean
  /** The option that a model must have. */
  readonly needs?: "ephemeral" | "older"
  readonly spends?: "takes" | "writes"
  readonly outcome: Action<string>
}> = [
  { name: "LookAction", asking: false, outcome: LookAction },
  { name: "AskAction", asking: true, outcome: Ask(false) },
  { name: "AskEphemeralAction", asking: true, needs: "ephemeral", outcome: Ask(true) },
  { name: "HoldAction", atOnce: false, outcome: HoldAction },
  { name: "DrawAction", atOnce: false, spends: "takes", outcome: DrawAction },
  { name: "ConfirmAction", atOnce: false, outcome: Confirm(false) },
  { name: "ConfirmEphemeralAction", needs: "ephemeral", outcome: Confirm(true) },
  { name: "TakeAction", atOnce: true, spends: "takes", outcome: TakeAction },
  { name: "CountAction", asking: false, needs: "older", spends: "takes", outcome: CountAction },
  { name: "ForgetAction", asking: true, outcome: ForgetAction },
  { name: "RenewAction", outcome: RenewAction },
  { name: "ReadAction", outcome: ReadAction },
  { name: "WriteAction", spends: "writes", outcome: WriteAction },
  { name: "ReleaseAction", outcome: ReleaseAction }
]

/** What this client may do. */
export const actionsOf = (bounds: Bounds, c: string): typeof clientActions => {
  const [isAsking, isAtOnce] = [bounds.asking?.includes(c) === true, bounds.atOnce === true]
  return clientActions.filter(({ asking = isAsking, atOnce = isAtOnce, needs }) =>
    asking === isAsking && atOnce === isAtOnce && (needs === undefined || bounds[needs] === true)
  )
}

export const timeActions: ReadonlyArray<
  { readonly name: string; readonly spends: "passes"; readonly outcome: Action<number> }
> = [
  { name: "PassAction", spends: "passes", outcome: PassAction }
]

export const userActions: ReadonlyArray<
  { readonly name: string; readonly spends: "deletes"; readonly outcome: Action<string> }
> = [
  { name: "DeleteLockAction", spends: "deletes", outcome: Remove(name) },
  { name: "DeleteTokenAction", spends: "deletes", outcome: Remove(tokenKey(name)) },
  { name: "FlushAction", spends: "deletes", outcome: Remove(name, tokenKey(name), ownerKey(name)) }
]

// What must hold.

type Property = Predicate<LocksWorld, never, null>

const isDeletion = (label: string): boolean => userActions.some((action) => label.startsWith(action.name))

export const properties = (bounds: Bounds): ReadonlyArray<Property> => [
  {
    name: "OneHolder",
    reads: "actors",
    holds: ([world]) => {
      const tokens = Object.values(world!.clients).filter(Holds).map(({ token }) => token)
      return new Set(tokens).size === tokens.length
    }
  },
  {
    name: "LocksEnd",
    reads: "actors",
    holds: ([world]) => {
      const { data, ends = Table.empty, time } = world!.kv
      const end = Table.get<string, number>(ends, name)
      return valueOf(data, name) === null || (end !== undefined && end >= time && end <= time + bounds.lease)
    }
  },
  {
    name: "NoUpdateIsLost",
    reads: "actors",
    holds: ([world]) => Number(valueOf(world!.kv.data, guarded) ?? 0) === world!.writes
  },
  {
    name: "NothingIsLeft",
    reads: "step",
    holds: ({ after, before, label }) => {
      const isPermanent = (key: string): boolean =>
        stored(after, key) !== null && Table.get(after.kv.ends ?? Table.empty, key) === undefined
      // As in the specification, the step counts by its effect, whichever action has taken it.
      const isEphemeral = label.startsWith("Confirm")
        && bounds.clients.some((c) => isDeepStrictEqual(Confirm(true)(bounds, before, c)?.kv.data, after.kv.data))
      return !isEphemeral || stored(before, tokenKey(name)) !== null
        || ![name, tokenKey(name), ownerKey(name)].some(isPermanent)
    }
  },
  {
    name: "TokensGrow",
    reads: "step",
    holds: ({ after, before }) => {
      const value = stored(after, name)
      return value === null || value === stored(before, name) || isTicket(value) || Number(value) > before.latest
    }
  },
  {
    name: "KeptUntilItsTime",
    reads: "step",
    holds: ({ after, before, label }) => {
      const token = valueOf(before.kv.data, name)
      return token === null || valueOf(after.kv.data, name) === token || isDeletion(label)
        || after.kv.time > Table.get<string, number>(before.kv.ends ?? Table.empty, name)!
        || Object.entries(before.clients).some(([c, client]) => Has(client, token) && !Has(after.clients[c]!, token))
    }
  },
  {
    name: "AskedAgainIsTheSame",
    reads: "step",
    holds: ({ after, before, label }) => {
      const [latest, greatest] = [`${before.latest}`, stored(before, tokenKey(name))]
      const asks = (c: string): boolean =>
        (greatest === latest && label === `AskAction_${c}`)
        || ([null, latest].includes(greatest) && label === `AskEphemeralAction_${c}`)
      return stored(before, name) !== latest
        || Object.entries(after.clients).every(([c, { token }]) =>
          !asks(c) || stored(before, ownerKey(name)) !== `${latest} ${c}` || token === before.latest
        )
    }
  },
  {
    name: "OldTokensAreRefused",
    reads: "step",
    holds: ({ after, before }) =>
      after.writes === before.writes
      || Object.entries(before.clients).some(([c, client]) =>
        !isDeepStrictEqual(client, after.clients[c]) && client.token === before.latest
      )
  }
]

const step = (name: string, holds: (s: LocalStep<LocksWorld, never>) => boolean): Property => ({
  name,
  reads: "step",
  holds
})

/** A step in which this client sends `Take`. */
const takeStep = (name: string, holds: (client: Holder, s: LocalStep<LocksWorld, never>) => boolean): Property =>
  step(
    name,
    (s) => s.label.startsWith("Confirm") && holds(s.before.clients[s.label.slice(s.label.indexOf("_") + 1)]!, s)
  )

/** What a model must reach ("sometimes"), by name. */
export const sometimes: ReadonlyMap<string, Property> = new Map([
  step(
    "LateWriteIsRefused",
    ({ after, before, label }) => label.startsWith("WriteAction") && after.writes === before.writes
  ),
  step(
    "LostUnnoticed",
    ({ after, label }) => /^(Take|Confirm)/.test(label) && Object.values(after.clients).filter(Holds).length > 1
  ),
  step(
    "AskedInVain",
    ({ after, before, label }) => label.startsWith("AskAction") && isDeepStrictEqual(after, before)
  ),
  step(
    "AskedAgain",
    ({ after, before, label }) =>
      label.startsWith("AskAction") && !Object.values(before.clients).some(Holds)
      && valueOf(before.kv.data, name) !== null && Object.values(after.clients).some(Holds)
  ),
  takeStep("TicketLost", ({ held }, { after, before }) => held !== null && after.latest === before.latest),
  takeStep(
    "Overtaken",
    ({ drawn, held }, { before }) => held === null && stored(before, name) === null && drawn < before.latest
  ),
  takeStep("Reissued", ({ held }, { after, before }) => held === `${before.latest}` && after.latest > before.latest),
  takeStep(
    "TakenWithoutTokenKey",
    ({ seen }, { after, before }) => seen[0] === null && after.latest > before.latest && before.latest > 0
  ),
  takeStep("BehindOlderClient", ({ drawn }, { after, before }) => after.latest > Math.max(drawn, before.latest)),
  step(
    "EphemeralWrite",
    ({ after, before }) => stored(before, tokenKey(name)) === null && after.writes > before.writes
  ),
  step(
    "Renewed",
    ({ after, before, label }) => label.startsWith("RenewAction") && !isDeepStrictEqual(after.kv, before.kv)
  )
].map((predicate) => [predicate.name, predicate]))
