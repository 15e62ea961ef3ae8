/**
 * The encoding of a swap as arguments of LOCKSTEP.DO. Each clause may occur any number of times:
 *
 *     is <key> <value>   absent <key>     preconditions
 *     put <key> <value>  delete <key>     writes, applied if the preconditions hold
 *     last <key> <ms>    keep <key>       set the key's TTL; keep its current TTL
 *     until <key> <ms>   ever <key>       set the key's expiry, in log time; remove its expiry
 *     version <key> <version>             a precondition for EXEC, which the leader checks (src/kv/WatchedKeys.ts)
 *     reservation <step> <id>             the swap's part in a reservation (Reservations.ts); the last one counts
 */
import { maxDurationMs } from "../kv/Limits.ts"
import { keysOf, livesOf, untilOf } from "../kv/Map.ts"
import type { Said, Swap } from "../kv/Map.ts"
import { reservationSteps } from "./Reservations.ts"
import type { Reservation, ReservingSwap } from "./Reservations.ts"
import { versionsOf } from "./trackedReads.ts"
import { readInteger } from "../wire/Resp.ts"
import type { Bytes } from "../wire/Resp.ts"

type Numbers = NonNullable<Swap["lives"]>

const valueClauses = (
  all: ReadonlyArray<Said>,
  present: string,
  absent: string,
  toBytes: (text: string) => Bytes
): ReadonlyArray<Bytes> =>
  all.flatMap(([key, value]) => value === null ? [absent, toBytes(key)] : [present, toBytes(key), toBytes(value)])

const numberClauses = (
  all: Numbers,
  some: string,
  none: string,
  toBytes: (text: string) => Bytes
): ReadonlyArray<Bytes> =>
  all.flatMap(([key, number]) => number === null ? [none, toBytes(key)] : [some, toBytes(key), `${number}`])

export const swapArguments = (
  swap: ReservingSwap,
  toBytes: (text: string) => Bytes
): ReadonlyArray<Bytes> => [
  ...valueClauses(swap.from, "is", "absent", toBytes),
  ...valueClauses(swap.to, "put", "delete", toBytes),
  ...numberClauses(livesOf(swap), "last", "keep", toBytes),
  ...numberClauses(untilOf(swap), "until", "ever", toBytes),
  ...versionsOf(swap).flatMap(([key, version]) => ["version", toBytes(key), version]),
  ...swap.reservation === undefined ? [] : ["reservation", swap.reservation.step, swap.reservation.id]
]

/** For each clause, the list that receives its key, and whether a value follows the key. */
const clauses: Readonly<
  Record<string, readonly [list: "from" | "to" | "lives" | "until" | "versions", hasMore: boolean]>
> = {
  is: ["from", true],
  absent: ["from", false],
  put: ["to", true],
  delete: ["to", false],
  last: ["lives", true],
  keep: ["lives", false],
  until: ["until", true],
  ever: ["until", false],
  version: ["versions", true]
}

const maxIdLength = 64

const reservationIn = (arg: Bytes | undefined, id: Bytes | undefined): Reservation | undefined => {
  const step = reservationSteps.find((one) => one === arg?.toLowerCase())
  return step === undefined || id === undefined || id.length > maxIdLength ? undefined : { step, id }
}

/** Parses a swap from these arguments; `undefined` if they are malformed. */
export const swapIn = (args: ReadonlyArray<Bytes>): ReservingSwap | undefined => {
  const values: { readonly from: Array<Said>; readonly to: Array<Said> } = { from: [], to: [] }
  const numbers: { readonly lives: Array<Numbers[number]>; readonly until: Array<Numbers[number]> } = {
    lives: [],
    until: []
  }
  const versions: Array<Said> = []
  let reservation: Reservation | undefined
  for (let at = 0; at < args.length;) {
    const name = args[at]!.toLowerCase()
    if (name === "reservation") {
      reservation = reservationIn(args[at + 1], args[at + 2])
      if (reservation === undefined) return undefined
      at += 3
      continue
    }
    if (!Object.hasOwn(clauses, name)) return undefined
    const [list, hasValue] = clauses[name]!
    const [key, value] = [args[at + 1], hasValue ? args[at + 2] : null]
    if (key === undefined || value === undefined) return undefined
    if (list === "from" || list === "to") values[list].push([key, value])
    else if (list === "versions") versions.push([key, value])
    else {
      const number = value === null ? null : readInteger(value)
      if (number === undefined || (number !== null && number < 0)) return undefined
      // Earlier libraries send an endless lease as it is.
      numbers[list].push([key, list === "lives" ? number && Math.min(number, maxDurationMs) : number])
    }
    at += hasValue ? 3 : 2
  }
  const { lives, until } = numbers
  const swap: Swap = {
    op: "swap",
    ...values,
    ...lives.length === 0 ? {} : { lives },
    ...until.length === 0 ? {} : { until },
    ...versions.length === 0 ? {} : { versions }
  }
  if (reservation === undefined) return swap
  // The keys choose the shard.
  return keysOf(swap).length === 0 ? undefined : { ...swap, reservation }
}
