/** Counterexamples in the models of locks, and in those of session ids and tokens across restores. */
import { valueOf } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { keys } from "../kv/Locks.ts"
import type { Bounds, Holder, LocksWorld } from "../kv/Locks.ts"
import { listed } from "../scenarios/steps/words.ts"
import type { EpochsWorld } from "../shards/Epochs.ts"
import { expiryOf } from "./contents.ts"
import type { Explainer, Sentences } from "./Explainer.ts"

const lock = keys["lock"]!

const stored = ({ kv }: LocksWorld, name: string): string | null => valueOf(kv.data, keys[name]!)

const holderText = (c: string, { drawn, held, seen, token, value }: Holder): string => {
  const facts = [
    ...seen.map((greatest) => `has read ${greatest ?? "none"} as the latest token`),
    ...held === null ? [] : [`holds the lock with the value ${held}`],
    ...drawn === 0 ? [] : [`has drawn ${drawn}`],
    ...token === 0 ? [] : [`believes that it holds the lock with token ${token}`],
    ...value.map((read) => `has read the guarded value ${read ?? 0}`)
  ]
  return `${c} ${listed(facts, "does not hold the lock")}`
}

const lockState = (world: LocksWorld): Sentences => {
  const until = (name: string): string => {
    const end = expiryOf(world.kv, keys[name]!)
    return end === undefined ? "" : `, until time ${end}`
  }
  const fact = (name: string, subject: string): string | false =>
    stored(world, name) !== null && `${subject} ${stored(world, name)}${until(name)}`
  return [
    `Log time is ${world.kv.time}`,
    fact("lock", "The lock is taken, with the value") || "The lock is free",
    fact("token", "The lock's latest token is"),
    fact("owner", "The lock's token and owner are"),
    `The guarded value is ${stored(world, "guarded") ?? 0}, and the number of accepted writes is ${world.writes}`,
    ...Object.entries(world.clients).map(([c, holder]) => holderText(c, holder))
  ]
}

export const locksExplainer = ({ lease }: Bounds): Explainer<LocksWorld> => ({
  state: lockState,
  faults: {
    OneHolder: ({ after: { clients } }) =>
      [...Map.groupBy(Object.keys(clients), (c) => clients[c]!.token)].map(([token, holders]) =>
        token !== 0 && holders.length > 1 && `${listed(holders)} have the same token, ${token}`
      ),
    LocksEnd: ({ after: { kv } }) => {
      const end = expiryOf(kv, lock)
      const expiry = end === undefined ? "never expires" : `lasts until time ${end}`
      return [`At time ${kv.time}, the lock is taken and ${expiry}, although its TTL is ${lease}`]
    },
    NothingIsLeft: ({ after }) =>
      ["lock", "token", "owner"].map((name) =>
        stored(after, name) !== null && Table.get(after.kv.ends ?? Table.empty, keys[name]!) === undefined
        && `The key ${
          keys[name]!.replace("\0", "\\0")
        } never expires, although the lock was acquired as an ephemeral one`
      ),
    NoUpdateIsLost: ({ after }) => [
      `${after.writes} writes have each added 1 to the guarded value, but it is ${stored(after, "guarded") ?? 0}`
    ],
    TokensGrow: ({ after, before, of }) => [
      `${of} acquires the lock with token ${after.latest}, although an earlier holder had token ${before.latest}`
    ],
    KeptUntilItsTime: ({ after, before }) => [
      `At time ${after.kv.time}, token ${
        stored(before, "lock")
      } loses the lock, although its holder has not released it, `
      + `and it was to last ${
        expiryOf(before.kv, lock) === undefined ? "for ever" : `until time ${expiryOf(before.kv, lock)}`
      }`
    ],
    AskedAgainIsTheSame: ({ after, before, of }) => {
      const { token } = after.clients[of]!
      const result = token === 0 ? "is refused" : `gets token ${token}`
      return [`${of} holds the lock with token ${stored(before, "lock")}, but its retry ${result}`]
    },
    OldTokensAreRefused: ({ after, before }) =>
      Object.entries(before.clients).map(([c, holder]) =>
        canonical(holder) !== canonical(after.clients[c])
        && `The store accepts a write of ${c} with token ${holder.token}, although the latest token is ${before.latest}`
      )
  }
})

const kinds = [["session", "session id"], ["token", "token"]] as const

export const epochsExplainer: Explainer<EpochsWorld> = {
  state: ({ backups, drawn, issued, seen, state: { epoch, keys: { greatest, lock: token }, offset }, taken }) => [
    `The cluster is in epoch ${epoch}, and adds ${offset} to its session ids`,
    `The lock is ${
      token === 0 ? "free" : token < 0 ? "held with a ticket" : `taken with token ${token}`
    }, and its latest token is ${greatest}`,
    seen.length > 0 && `The client has read the latest token ${seen[0]}`,
    drawn > 0 && `The client has drawn ${drawn}`,
    taken > 0 && `The client has acquired token ${taken}, and has yet to check the epoch`,
    ...backups.map((backup, n) =>
      `Backup ${n + 1} has epoch ${backup.epoch} and the latest token ${backup.keys.greatest}`
    ),
    ...kinds.flatMap(([kind, name]) => issued[kind].map((n) => `A client has received ${name} ${n}`))
  ],
  faults: {
    NoTokenIsForeign: ({ after }) => [`The lock takes its own token ${after.state.keys.greatest} for a user's value`],
    NeverAgain: ({ action, after, before }) => {
      const token = action === "Check" ? before.taken : after.state.keys.lock
      const repeated = action === "Open" ? `one of the session ids ${listed(before.issued.session)}` : `token ${token}`
      return [
        after.repeated && `The cluster issues ${repeated} a second time`,
        ...kinds.flatMap(([kind, name]) =>
          after.issued[kind].map((n) =>
            n <= after.ceiling[kind]
            && `The restored cluster issues ${name} ${n}, although ${name} ${
              after.ceiling[kind]
            } was issued before the restore`
          )
        )
      ]
    }
  }
}
