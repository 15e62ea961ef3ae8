/** Transaction workloads: the keys that each transaction reads, and the writes that it derives from their values. */
import type { Said } from "../../../src/kv/Map.ts"
import type { MicroOperation } from "../../tools/transactions/input/Transaction.ts"
import type { Random } from "../../tools/support/Random.ts"

/** What keys have at one moment. */
export type Values = ReadonlyMap<string, string | null>

/** By which right something is written: the token of a lock, and how many writes have said it, with this one. */
export interface Right {
  readonly token: number
  readonly write: number
}

export interface Wanted {
  readonly keys: ReadonlyArray<string>
  /** Under which lock, where clients have locks. Then it is one key. */
  readonly lock?: string
  /** What these get if they still have that; asked again whenever they haven't. */
  readonly change: (values: Values, right?: Right) => ReadonlyArray<Said>
}

export interface Workload {
  /** Before all others, and alone; a look unless told. */
  readonly first?: Wanted
  /** How many operations one after the other most of them take, where that isn't as usual. */
  readonly steps?: number
  /** `time`: milliseconds of the run. */
  readonly next: (time: number) => Wanted
  /** What it does to a key, as docs/check/isolation.md has it. `to` is absent where it only reads; then `from` is what it has read. */
  readonly told: (key: string, from: string | null, to?: string | null) => ReadonlyArray<MicroOperation>
  /** Why these values can't be there at one moment, which is after a transaction. */
  readonly wrong?: (values: Values) => string | undefined
}

/** Keys at a time: so many that transactions meet, and most are done all the same. */
const keysAtATime = 6
const most = 3
/** Milliseconds until new keys are used, so that lists stay short. */
const keysLast = 3_000
/** Per cent of the transactions that read one of the keys of earlier times, too. */
const lookingBack = 10

/** Numbers are appended to lists, and lists are read, several at once. */
const append = (random: Random): Workload => {
  let elements = 0
  const listOf = (value: string | null) => value === null ? null : value.split(" ").map(Number)
  return {
    next: (now) => {
      const time = Math.floor(now / keysLast)
      const keys = new Set(
        Array.from({ length: 1 + random.below(most) }, () => `list${random.below(keysAtATime)}.${time}`)
      )
      const written = [...keys].filter(() => random.percent(50)).map((key) => [key, String(elements++)] as const)
      if (random.percent(lookingBack)) keys.add(`list${random.below(keysAtATime)}.${random.below(time + 1)}`)
      return {
        keys: [...keys],
        change: (values) =>
          written.map(([key, element]) => [key, values.get(key) === null ? element : `${values.get(key)} ${element}`])
      }
    },
    told: (key, from, to) => to === undefined ? [["r", key, listOf(from)]] : [["append", key, listOf(to!)!.at(-1)!]]
  }
}

const accounts = Array.from({ length: keysAtATime }, (_, n) => `account${n}`)
const opening = 100
const total = accounts.length * opening

/** Money goes from one account to another, or all are looked at: there must always be as much. */
const bank = (random: Random): Workload => {
  let transfers = 0
  const amountIn = (value: string | null) => Number(value?.split(" ")[0] ?? 0)
  // A number behind it tells each value from all others.
  const balance = (amount: number) => `${amount} #${transfers++}`
  const all = (change: Wanted["change"]): Wanted => ({ keys: accounts, change })
  return {
    first: all((values) =>
      accounts.every((account) => values.get(account) === null)
        ? accounts.map((account) => [account, balance(opening)])
        : []
    ),
    next: () => {
      if (random.percent(10)) return all(() => [])
      const from = random.of(accounts)
      const to = random.of(accounts.filter((account) => account !== from))
      const wished = 1 + random.below(opening / 5)
      return {
        keys: [from, to],
        change: (values) => {
          const [left, there] = [amountIn(values.get(from)!), amountIn(values.get(to)!)]
          const amount = Math.min(wished, left)
          return amount === 0 ? [] : [[from, balance(left - amount)], [to, balance(there + amount)]]
        }
      }
    },
    told: (key, from, to) => [["r", key, from], ...to === undefined ? [] : [["w", key, to] as const]],
    wrong: (values) => {
      if (values.size < accounts.length) return undefined
      const sum = accounts.reduce((sum, account) => sum + amountIn(values.get(account)!), 0)
      return sum === total ? undefined : `the accounts sum to ${sum}, not ${total}`
    }
  }
}

/** So few that clients are in each other's way. */
const locks = 3
/** Transactions until there are new lists. Not milliseconds: on a busy machine, too, clients write again where they have written. */
const listsLast = 300

/** Whoever writes to a list adds the right to do so: so these must grow. Without one, clients only look. */
const lock = (random: Random): Workload => {
  let transactions = 0
  return {
    steps: 1,
    next: () => {
      const name = `lock${random.below(locks)}`
      const key = `${name}.${Math.floor(transactions++ / listsLast)}`
      return {
        keys: [key],
        lock: name,
        change: (values, right) =>
          right === undefined ? [] : [[key, `${values.get(key) ?? ""}${right.token}.${right.write} `]]
      }
    },
    told: (key, from, to) => [["r", key, from], ...to === undefined ? [] : [["w", key, to] as const]],
    wrong: (values) => {
      for (const [key, value] of values) {
        const rights = (value?.trim().split(" ") ?? []).map((right) =>
          right.split(".").map(Number) as [token: number, write: number]
        )
        for (const [n, [token, write]] of rights.entries()) {
          const [before, last] = rights[n - 1] ?? [0, 0]
          if (token < before || (token === before && write <= last))
            return `${key} was written with token ${token} after token ${before}`
        }
      }
      return undefined
    }
  }
}

export const workloads = { append, bank, lock } as const
export type WorkloadName = keyof typeof workloads
