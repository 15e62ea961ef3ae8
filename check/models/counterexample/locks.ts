/** Counterexamples in the models of locks, and in those of session ids and tokens across restores. */
import { epochOf } from "../../../src/kv/Epochs.ts"
import { tokenFor } from "../../../src/kv/Locks.ts"
import { valueOf } from "../../../src/kv/Map.ts"
import type { KV } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { replyText } from "../kv/Notation.ts"
import { keys, lockOf } from "../kv/Locks.ts"
import type { Bounds, Holder, LocksWorld } from "../kv/Locks.ts"
import { listed } from "../scenarios/steps/words.ts"
import { lockIn } from "../shards/Epochs.ts"
import type { EpochsWorld } from "../shards/Epochs.ts"
import { expiryOf } from "./contents.ts"
import type { Explainer, Sentences } from "./Explainer.ts"

const counterOf = ({ kv }: LocksWorld): string => valueOf(kv.data, keys.guarded) ?? "0"

const lasting = (kv: KV): string => {
  const end = expiryOf(kv, keys.lock)
  return end === undefined ? "for ever" : `until time ${end}`
}

const lockText = (kv: KV): string =>
  lockOf({ kv }) === null ? "free" : `taken with token ${lockOf({ kv })}, ${lasting(kv)}`

const changeText = (before: KV, after: KV): string | false =>
  lockText(before) !== lockText(after) && `The lock was ${lockText(before)}, and is now ${lockText(after)}`

const holderText = (c: string, { lost, token, value }: Holder): string => {
  const facts = [
    ...lost.map((first) => `has not received the response ${first}`),
    ...token === null ? [] : [`believes that it holds the lock with token ${token}`],
    ...value.map((read) => `has read the guarded value ${read ?? 0}`)
  ]
  return `${c} ${listed(facts, "does not hold the lock")}`
}

const lockState = (world: LocksWorld): Sentences => [
  `Log time is ${world.kv.time}`,
  `The lock is ${lockText(world.kv)}`,
  `The guarded value is ${counterOf(world)}, and the number of accepted writes is ${world.writes}`,
  ...Object.entries(world.clients).map(([c, holder]) => holderText(c, holder))
]

const requestNames: Readonly<Record<string, string>> = { Write: "write", Renew: "renewal", Release: "release" }

export const locksExplainer = ({ lease }: Bounds): Explainer<LocksWorld> => ({
  state: lockState,
  faults: {
    OneHolder: ({ after: { clients } }) =>
      [...Map.groupBy(Object.keys(clients), (c) => clients[c]!.token)].map(([token, holders]) =>
        token !== null && holders.length > 1 && `${listed(holders)} have the same token, ${token}`
      ),
    LocksEnd: ({ after: { kv } }) => [
      `At time ${kv.time}, the lock is taken and lasts ${lasting(kv)}, although its TTL is ${lease}`
    ],
    NothingIsLeft: ({ after: { kv } }) =>
      Table.entries(kv.data).map(([key]) =>
        key !== keys.guarded && expiryOf(kv, key) === undefined && `The key ${key} never expires`
      ),
    NoUpdateIsLost: ({ after }) => [
      `${after.writes} writes have each added 1 to the guarded value, but it is ${counterOf(after)}`
    ],
    TokensGrow: ({ after, before, of }) => [
      `${of} acquires the lock with token ${after.latest}, although an earlier holder had token ${before.latest}`
    ],
    KeptUntilItsTime: ({ after, before }) => [
      `At time ${after.kv.time}, token ${lockOf(before)} loses the lock, although its holder has not released it, `
      + `and it was to last ${lasting(before.kv)}`
    ],
    OnlyRenewalsExtend: ({ after, before }) => [
      `The lock was to last ${lasting(before.kv)}, and now lasts ${lasting(after.kv)} without a renewal`
    ],
    OnlyLockCreates: ({ after }) => [`The free lock gets token ${lockOf(after)} without a new acquisition`],
    RetryChangesNothing: ({ after, before, of }) => [
      changeText(before.kv, after.kv),
      ...before.clients[of]!.lost.map((first) =>
        first !== after.clients[of]!.token
        && `The first response to ${of} was ${first}, but its retry gets ${after.clients[of]!.token}`
      )
    ],
    OldTokensAreRefused: ({ action, before, of }) => [
      `The store accepts a ${requestNames[action]} of ${of} with token ${before.clients[of]!.token}, although the lock `
      + (lockOf(before) === null ? "is free" : `has token ${lockOf(before)}`)
    ]
  }
})

const kinds = ["session", "token"] as const

const numberText = (kind: typeof kinds[number], n: number): string =>
  kind === "session" ? `session id ${n}` : `token ${tokenFor(n)}`

export const epochsExplainer: Explainer<EpochsWorld> = {
  state: ({ backups, issued, state: { kv, opened } }) => [
    `The cluster is in epoch ${epochOf(kv)}, and its counter is at ${opened + (kv.restored?.offset ?? 0)}`,
    `The lock is ${lockText(kv)}`,
    ...backups.map((backup, n) =>
      `Backup ${n + 1} has epoch ${epochOf(backup.kv)}, and its lock is ${lockText(backup.kv)}`
    ),
    ...kinds.flatMap((kind) => issued[kind].map((n) => `A client has received ${numberText(kind, n)}`))
  ],
  faults: {
    NeverAgain: ({ action, after }) => [
      after.repeated
      && `The cluster issues ${
        action === "Open" ? `session id ${after.session}` : `token ${lockIn(after.state)}`
      } a second time`,
      ...kinds.flatMap((kind) =>
        after.issued[kind].map((n) =>
          n <= after.ceiling[kind]
          && `The restored cluster issues ${numberText(kind, n)}, although ${
            numberText(kind, after.ceiling[kind])
          } was issued before the restore`
        )
      )
    ],
    RetryKeepsItsReply: ({ after, before }) => [
      changeText(before.state.kv, after.state.kv),
      replyText(before.heard!) !== replyText(after.heard!)
      && `The first reply was ${replyText(before.heard!)}, but the retry gets ${replyText(after.heard!)}`
    ]
  }
}
