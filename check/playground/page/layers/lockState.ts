/** What the picture of a lock says, read from a run of a model of locks. */
import type { Holder, LocksWorld } from "../../../models/kv/Locks.ts"
import type { ModelMoment } from "../../../models/scenarios/runner/ModelRun.ts"
import { unlessThrown } from "../cluster/Engine.ts"
import type { Engine } from "../cluster/Engine.ts"

export interface LockWrite {
  readonly value: number
  /** The fencing token, unless the rules in force leave it out. */
  readonly token: number | undefined
  readonly isAccepted: boolean
}

export interface LockClient {
  readonly name: string
  /** The token with which the client believes that it holds the lock. */
  readonly token: number | undefined
  /** Whether the reply to the client's `lock` was lost. */
  readonly awaitsReply: boolean
  /** The value of the counter that the client has read, and not yet replaced. */
  readonly read: number | undefined
  /** The time that has passed since a holder's last step. */
  readonly pause: number
  /** The client's write, if the last step was one. */
  readonly write: LockWrite | undefined
}

export interface LockState {
  readonly time: number
  /** The lock in the store, unless it is free. `holder` is the client that has its token. */
  readonly lock: { readonly token: number; readonly holder: string | undefined; readonly until: number } | undefined
  /** Whether the last step made the lock expire. */
  readonly hasExpired: boolean
  readonly counter: number
  readonly writes: number
  readonly clients: ReadonlyArray<LockClient>
}

const worldOf = ({ world }: ModelMoment): LocksWorld => world.actors[0] as LocksWorld

/** The picture leaves out the base that all tokens share, and so shows their last digits. */
const shortToken = (token: string | null | undefined): number | undefined =>
  typeof token === "string" ? Number(token.slice(-4)) : undefined

const tokenInWrite = ({ Guarded, lockKeys }: Engine, { token }: Holder): number | undefined =>
  shortToken(unlessThrown(() => Guarded(lockKeys.lock, token!, { op: "swap", from: [], to: [] }).from[0]?.[1], null))

const clientOf = (engine: Engine, moment: ModelMoment, name: string): LockClient => {
  const [world, before] = [worldOf(moment), worldOf(moment.parent ?? moment)]
  const { lost, token, value } = world.clients[name]!
  let own = moment
  while (own.parent !== undefined && own.step?.actor !== name) own = own.parent
  const earlier = before.clients[name]!
  const hasWritten = own === moment && moment.step?.action === "WriteAction"
  return {
    name,
    token: shortToken(token),
    awaitsReply: lost.length > 0,
    read: value.length === 0 ? undefined : Number(value[0]),
    pause: token === null ? 0 : world.kv.time - worldOf(own).kv.time,
    write: hasWritten
      ? {
        value: Number(earlier.value[0]) + 1,
        token: tokenInWrite(engine, earlier),
        isAccepted: world.writes > before.writes
      }
      : undefined
  }
}

export const lockStateOf = (engine: Engine, moment: ModelMoment): LockState => {
  const { lockKeys, tableEntries } = engine
  const valueAt = (at: ModelMoment, key: string): string | undefined =>
    new Map(tableEntries(worldOf(at).kv.data)).get(key)
  const { clients: holders, kv: { ends, time }, writes } = worldOf(moment)
  const clients = Object.keys(holders).toSorted().map((name) => clientOf(engine, moment, name))
  const token = shortToken(valueAt(moment, lockKeys.lock))
  const until = ends && new Map(tableEntries(ends)).get(lockKeys.lock)
  const holder = clients.find((client) => client.token === token)?.name
  return {
    time,
    lock: token === undefined ? undefined : { token, holder, until: until ?? Infinity },
    hasExpired: token === undefined && moment.step?.action === "PassAction"
      && valueAt(moment.parent!, lockKeys.lock) !== undefined,
    counter: Number(valueAt(moment, lockKeys.guarded) ?? 0),
    writes,
    clients
  }
}
