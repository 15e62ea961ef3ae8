/**
 * The model of clients that increment a counter under a lock and do not notice its expiry. Twin of spec/Locks.tla. An
 * action maps a state to its successor, or to `undefined` when disabled. Each request is an entry for the served `apply`.
 */
import { isDeepStrictEqual } from "node:util"
import { Guarded, isNumbered, Release, Renew } from "../../../src/kv/Locks.ts"
import { valueOf } from "../../../src/kv/Map.ts"
import type { Operation, Response, Swap } from "../../../src/kv/Map.ts"
import { Advance, apply, InitKV } from "../../../src/kv/Sessions.ts"
import type { Command, KV, Request } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { LocalStep, Predicate } from "../../tools/explorer/Model.ts"

const name = "lock"
const guarded = "guarded"

/** All keys of the model. */
export const keys = { lock: name, guarded } as const

/** The fields are explained in `InitHolder` of the specification. */
export interface Holder {
  readonly session: number
  readonly asked: Command | null
  readonly lost: readonly [] | readonly [string | null]
  readonly token: string | null
  readonly value: readonly [] | readonly [string | null]
}

const InitHolder: Holder = { session: 0, asked: null, lost: [], token: null, value: [] }
const withoutLock: Partial<Holder> = { token: null, value: [] }

export interface LocksWorld {
  readonly kv: KV
  readonly index: number
  readonly clients: Readonly<Record<string, Holder>>
  readonly writes: number
  readonly latest: string | null
}

/** What bounds a model; the constants of the same names in the specification. */
export interface Bounds {
  readonly clients: ReadonlyArray<string>
  readonly lease: number
  readonly pause: ReadonlyArray<number>
}

export const InitWorld = ({ clients }: Bounds): LocksWorld => ({
  kv: InitKV,
  index: 0,
  clients: Object.fromEntries(clients.map((c) => [c, InitHolder])),
  writes: 0,
  latest: null
})

const Become = (w: LocksWorld, c: string, changed: Partial<Holder>): LocksWorld => ({
  ...w,
  clients: { ...w.clients, [c]: { ...w.clients[c]!, ...changed } }
})

/** The value of the lock's key. */
export const lockOf = ({ kv }: Pick<LocksWorld, "kv">): string | null => valueOf(kv.data, name)

/** The world after a request's entry, and what the reply says. */
interface Logged {
  readonly after: LocksWorld
  readonly session: number
  readonly response: Response
}

const logged = (w: LocksWorld, request: Request): Logged => {
  const { kv, reply } = apply(w.kv, w.index + 1, { time: w.kv.time, request })
  const latest = [null, lockOf(w)].includes(lockOf({ kv })) ? w.latest : lockOf({ kv })
  return {
    after: { ...w, kv, index: w.index + Number(isNumbered(request)), latest },
    session: reply.session,
    response: reply.status === "OK" ? reply.response : null
  }
}

/** The same for the next command of a session. A client without a session first opens one. */
const sent = (w: LocksWorld, id: number, operation: Operation): Logged & { readonly command: Command } => {
  const isOpen = Table.get(w.kv.sessions, id) !== undefined
  const { after, session } = isOpen ? { after: w, session: id } : logged(w, { type: "open", timeout: 1000 })
  const seq = Table.get(after.kv.sessions, session)!.first + 1
  const command: Command = { type: "command", session, seq, first: seq, operation }
  return { ...logged(after, command), command }
}

type Action<Of> = (bounds: Bounds, w: LocksWorld, of: Of) => LocksWorld | undefined

const Take = (isLost: boolean): Action<string> => ({ lease }, w, c) => {
  const client = w.clients[c]!
  if (client.token !== null || client.lost.length > 0) return undefined
  const { after, command, response, session } = sent(w, client.session, { op: "lock", key: name, lease })
  const token = response as string | null
  return Become(after, c, { session, asked: command, ...isLost ? { lost: [token] } : { token } })
}

const RetryAction: Action<string> = (_, w, c) => {
  const { asked, lost } = w.clients[c]!
  if (asked === null) return undefined
  const { after, response } = logged(w, asked)
  return lost.length === 0 ? after : Become(after, c, { lost: [], token: response as string | null })
}

const RenewAction: Action<string> = ({ lease }, w, c) => {
  const { session, token } = w.clients[c]!
  if (token === null) return undefined
  const { after, response } = sent(w, session, Renew(name, token, lease))
  return response === true ? after : Become(after, c, withoutLock)
}

const ReadAction: Action<string> = (_, w, c) =>
  w.clients[c]!.token === null ? undefined : Become(w, c, { value: [valueOf(w.kv.data, guarded)] })

const WriteAction: Action<string> = (_, w, c) => {
  const { session, token, value: [value] } = w.clients[c]!
  if (value === undefined) return undefined
  const more: Swap = { op: "swap", from: [], to: [[guarded, `${Number(value) + 1}`]] }
  const { after, response } = sent(w, session, Guarded(name, token!, more))
  return response === true
    ? { ...Become(after, c, { value: [] }), writes: w.writes + 1 }
    : Become(after, c, withoutLock)
}

const ReleaseAction: Action<string> = (_, w, c) => {
  const { session, token } = w.clients[c]!
  return token === null ? undefined : Become(sent(w, session, Release(name, token)).after, c, withoutLock)
}

const PassAction: Action<number> = (_, w, pause) => ({ ...w, kv: Advance(w.kv, w.kv.time + pause) })

const DeleteAction: Action<string> = (_, w) =>
  lockOf(w) === null ? undefined : sent(w, 0, { op: "delete", key: name }).after

const FlushAction: Action<string> = (_, w) =>
  lockOf(w) === null ? undefined : { ...sent(w, 0, { op: "clear" }).after, writes: 0 }

/** An action by its name in the specification's `Next`, with the budget that it uses up. */
interface Named<Of> {
  readonly name: string
  readonly spends?: "takes" | "retries" | "renewals" | "writes" | "passes" | "deletes"
  /** Only a model with retries has the action. */
  readonly needsRetries?: true
  readonly outcome: Action<Of>
}

export const clientActions: ReadonlyArray<Named<string>> = [
  { name: "TakeAction", spends: "takes", outcome: Take(false) },
  { name: "LoseAction", spends: "takes", needsRetries: true, outcome: Take(true) },
  { name: "RetryAction", spends: "retries", needsRetries: true, outcome: RetryAction },
  { name: "RenewAction", spends: "renewals", outcome: RenewAction },
  { name: "ReadAction", outcome: ReadAction },
  { name: "WriteAction", spends: "writes", outcome: WriteAction },
  { name: "ReleaseAction", outcome: ReleaseAction }
]

export const timeActions: ReadonlyArray<Named<number>> = [{ name: "PassAction", spends: "passes", outcome: PassAction }]

export const userActions: ReadonlyArray<Named<string>> = [
  { name: "DeleteAction", spends: "deletes", outcome: DeleteAction },
  { name: "FlushAction", spends: "deletes", outcome: FlushAction }
]

// What must hold.

type Property = Predicate<LocksWorld, never, null>
type Step = LocalStep<LocksWorld, never>

const state = (name: string, holds: (w: LocksWorld) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!)
})

const step = (name: string, holds: (s: Step) => boolean): Property => ({ name, reads: "step", holds })

const isOf = ({ label }: Step, ...actions: ReadonlyArray<string>): boolean =>
  actions.some((action) => label.startsWith(`${action}Action`))

/** The client that takes the step, before and after it. */
const clientOf = ({ after, before, label }: Step): readonly [before: Holder, after: Holder] => {
  const c = label.slice(label.indexOf("_") + 1)
  return [before.clients[c]!, after.clients[c]!]
}

const endOf = ({ kv }: LocksWorld, key: string = name): number | undefined =>
  Table.get<string, number>(kv.ends ?? Table.empty, key)

const keysOf = (w: LocksWorld): ReadonlyArray<readonly [key: string, value: string, end: number | undefined]> =>
  Table.entries(w.kv.data).map(([key, value]) => [key, value, endOf(w, key)])

const KeysStay = ({ after, before }: Step): boolean => isDeepStrictEqual(keysOf(after), keysOf(before))

const tokensOf = ({ clients }: LocksWorld): ReadonlyArray<string> =>
  Object.values(clients).flatMap(({ token }) => token ?? [])

/** Whether the step's client uses a token that the key does not have. */
const isLate = (s: Step, ...actions: ReadonlyArray<string>): boolean =>
  isOf(s, ...actions) && clientOf(s)[0].token !== lockOf(s.before)

export const properties = ({ lease }: Bounds): ReadonlyArray<Property> => [
  state("OneHolder", (w) => new Set(tokensOf(w)).size === tokensOf(w).length),
  state("LocksEnd", (w) => {
    const end = endOf(w)
    return lockOf(w) === null || (end !== undefined && end >= w.kv.time && end <= w.kv.time + lease)
  }),
  state("NoUpdateIsLost", (w) => Number(valueOf(w.kv.data, guarded)) === w.writes),
  state("NothingIsLeft", (w) => keysOf(w).every(([key, , end]) => key === guarded || end !== undefined)),
  step(
    "TokensGrow",
    ({ after, before }) =>
      [null, lockOf(before)].includes(lockOf(after)) || Number(lockOf(after)) > Number(before.latest)
  ),
  step("KeptUntilItsTime", (s) => {
    const token = lockOf(s.before)
    return token === null || lockOf(s.after) === token || isOf(s, "Delete", "Flush")
      || s.after.kv.time > endOf(s.before)!
      || Object.entries(s.before.clients).some(([c, client]) =>
        client.token === token && s.after.clients[c]!.token !== token
      )
  }),
  step(
    "OnlyRenewalsExtend",
    (s) => lockOf(s.after) !== lockOf(s.before) || endOf(s.after) === endOf(s.before) || isOf(s, "Renew")
  ),
  step("OnlyLockCreates", (s) => lockOf(s.before) !== null || lockOf(s.after) === null || isOf(s, "Take", "Lose")),
  step("RetryChangesNothing", (s) => {
    if (!isOf(s, "Retry")) return true
    const [{ asked, lost }, { token }] = clientOf(s)
    const isKnown = Table.get(s.before.kv.sessions, asked!.session) !== undefined
    return KeysStay(s) && lost.every((first) => !isKnown || token === first)
  }),
  step(
    "OldTokensAreRefused",
    (s) => !isLate(s, "Write", "Renew", "Release") || (KeysStay(s) && clientOf(s)[1].token === null)
  )
]

/** Whether the step is a retry after a lost reply, whose response was a token or none. */
const isRetryOf = (s: Step, response: "token" | "none"): boolean =>
  isOf(s, "Retry") && clientOf(s)[0].lost.some((first) => (first === null) === (response === "none"))

/** What a model must reach ("sometimes"), by name. */
export const sometimes: ReadonlyMap<string, Property> = new Map([
  step("LateWriteIsRefused", (s) => isLate(s, "Write")),
  step("LateRenewalIsRefused", (s) => isLate(s, "Renew") && lockOf(s.before) !== null),
  step("LateReleaseIsRefused", (s) => isLate(s, "Release") && lockOf(s.before) !== null),
  step("LostUnnoticed", (s) => isOf(s, "Take") && tokensOf(s.after).length > 1),
  step("Renewed", (s) => isOf(s, "Renew") && !KeysStay(s)),
  step("TakenAfterDelete", (s) => s.before.kv.time === 0 && isOf(s, "Take") && tokensOf(s.after).length > 1),
  step("WritesAreFlushed", (s) => isOf(s, "Flush") && s.before.writes > 0),
  step("RetriedWhileHeld", (s) => isRetryOf(s, "token") && clientOf(s)[1].token === lockOf(s.after)),
  step("RetriedAfterDelete", (s) => isRetryOf(s, "token") && lockOf(s.before) === null && s.before.kv.time === 0),
  step("RefusalIsRetriedWhileFree", (s) => isRetryOf(s, "none") && lockOf(s.before) === null),
  step("CopyArrivesLate", (s) => isOf(s, "Retry") && clientOf(s)[0].lost.length === 0 && lockOf(s.before) === null)
].map((predicate) => [predicate.name, predicate]))
