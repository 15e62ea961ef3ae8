/** The twin of Transactions.tla. Its clients are interchangeable, and so are its keys. */
import { each } from "../../check/tools/protocol/twin/index.ts"
import type { Protocol } from "../../check/tools/protocol/twin/index.ts"
import { subsets } from "./subsets.ts"

interface Transaction {
  readonly phase: "idle" | "active" | "committed"
  readonly start: number
  readonly primary: string | null
  readonly keys: ReadonlySet<string>
  readonly locked: ReadonlySet<string>
}

interface Write {
  readonly start: number
  readonly commit: number
}

interface State {
  readonly clock: number
  readonly txn: Readonly<Record<string, Transaction>>
  readonly lock: Readonly<Record<string, string | null>>
  readonly writes: Readonly<Record<string, ReadonlySet<Write>>>
}

const update = (s: State, client: string, change: Partial<Transaction>): State["txn"] => ({
  ...s.txn,
  [client]: { ...s.txn[client]!, ...change }
})

const write = (s: State, key: string, added: ReadonlyArray<Write>): State["writes"] => ({
  ...s.writes,
  [key]: new Set([...s.writes[key]!, ...added])
})

const writesOf = (s: State, key: string, { start }: Transaction): ReadonlyArray<Write> =>
  [...s.writes[key]!].filter((w) => w.start === start)

export const transactions = (clients: ReadonlyArray<string>, keys: ReadonlyArray<string>): Protocol<State> => ({
  init: [{
    clock: 0,
    txn: Object.fromEntries(
      clients.map((c) => [c, { phase: "idle", start: 0, primary: null, keys: new Set(), locked: new Set() }])
    ),
    lock: Object.fromEntries(keys.map((key) => [key, null])),
    writes: Object.fromEntries(keys.map((key) => [key, new Set()]))
  }],
  actions: {
    Begin: each(
      clients,
      keys,
      subsets(keys),
      (s, c, primary, own) =>
        s.txn[c]!.phase === "idle" && own.includes(primary) && {
          clock: s.clock + 1,
          txn: update(s, c, { phase: "active", start: s.clock + 1, primary, keys: new Set(own) })
        }
    ),
    Prewrite: each(clients, keys, (s, c, key) => {
      const t = s.txn[c]!
      if (t.phase !== "active" || !t.keys.has(key) || t.locked.has(key)) return false
      if (key !== t.primary && !t.locked.has(t.primary!)) return false
      if (s.lock[key] !== null || [...s.writes[key]!].some((w) => w.commit >= t.start)) return false
      return { lock: { ...s.lock, [key]: c }, txn: update(s, c, { locked: new Set(t.locked).add(key) }) }
    }),
    Commit: each(clients, (s, c) => {
      const t = s.txn[c]!
      return t.phase === "active" && t.locked.size === t.keys.size && s.lock[t.primary!] === c && {
        clock: s.clock + 1,
        txn: update(s, c, { phase: "committed" }),
        lock: { ...s.lock, [t.primary!]: null },
        writes: write(s, t.primary!, [{ start: t.start, commit: s.clock + 1 }])
      }
    }),
    Resolve: each(keys, (s, key) => {
      const owner = s.lock[key]
      if (!owner) return false
      const t = s.txn[owner]!
      if (key !== t.primary && s.lock[t.primary!] === owner) return false
      return { lock: { ...s.lock, [key]: null }, writes: write(s, key, writesOf(s, t.primary!, t)) }
    })
  },
  always: {
    NoOverlap: (s) =>
      Object.values(s.writes).every((all) =>
        [...all].every((v) => [...all].every((w) => v.start === w.start || v.commit < w.start || w.commit < v.start))
      ),
    Atomic: (s) =>
      Object.entries(s.txn).every(([c, t]) =>
        [...t.keys].every((key) => {
          const isWritten = writesOf(s, key, t).length > 0
          return t.phase === "committed" ? isWritten || s.lock[key] === c : !isWritten
        })
      )
  },
  symmetry: [clients, keys]
})
