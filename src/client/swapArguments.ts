/**
 * The encoding of a swap as arguments of LOCKSTEP.DO. Each clause may occur any number of times:
 *
 *     is <key> <value>   absent <key>     preconditions
 *     put <key> <value>  delete <key>     writes, applied if the preconditions hold
 *     last <key> <ms>    keep <key>       set the key's TTL; keep its current TTL
 *     until <key> <ms>   ever <key>       set the key's expiry, in log time; remove its expiry
 *     reservation <step> <id>             the swap's part in a reservation (Reservations.ts); the last one counts
 */
import { maxDurationMs } from "../kv/Limits.ts"
import { keysOf } from "../kv/Map.ts"
import type { Said, Swap } from "../kv/Map.ts"
import { reservationSteps } from "./Reservations.ts"
import type { Reservation, ReservingSwap } from "./Reservations.ts"
import { readInteger } from "../wire/Resp.ts"
import type { Bytes } from "../wire/Resp.ts"

type Numbers = NonNullable<Swap["lives"]>

const said = (all: ReadonlyArray<Said>, present: string, absent: string, toBytes: (text: string) => Bytes): ReadonlyArray<Bytes> =>
  all.flatMap(([key, value]) => value === null ? [absent, toBytes(key)] : [present, toBytes(key), toBytes(value)])

const numbers = (all: Numbers, some: string, none: string, toBytes: (text: string) => Bytes): ReadonlyArray<Bytes> =>
  all.flatMap(([key, number]) => number === null ? [none, toBytes(key)] : [some, toBytes(key), `${number}`])

export const swapArguments = ({ from, lives = [], reservation, to, until = [] }: ReservingSwap, toBytes: (text: string) => Bytes): ReadonlyArray<Bytes> => [
  ...said(from, "is", "absent", toBytes),
  ...said(to, "put", "delete", toBytes),
  ...numbers(lives, "last", "keep", toBytes),
  ...numbers(until, "until", "ever", toBytes),
  ...reservation === undefined ? [] : ["reservation", reservation.step, reservation.id]
]

/** Where each word's key goes, and whether something follows it. */
const kinds: Readonly<Record<string, readonly [list: "from" | "to" | "lives" | "until", hasMore: boolean]>> = {
  is: ["from", true],
  absent: ["from", false],
  put: ["to", true],
  delete: ["to", false],
  last: ["lives", true],
  keep: ["lives", false],
  until: ["until", true],
  ever: ["until", false]
}

const maxIdLength = 64

const reservationIn = (word: Bytes | undefined, id: Bytes | undefined): Reservation | undefined => {
  const step = reservationSteps.find((one) => one === word?.toLowerCase())
  return step === undefined || id === undefined || id.length > maxIdLength ? undefined : { step, id }
}

/** The swap in these words; `undefined`: there is none. */
export const swapIn = (words: ReadonlyArray<Bytes>): ReservingSwap | undefined => {
  const said: { readonly from: Array<Said>; readonly to: Array<Said> } = { from: [], to: [] }
  const numbers: { readonly lives: Array<Numbers[number]>; readonly until: Array<Numbers[number]> } = { lives: [], until: [] }
  let reservation: Reservation | undefined
  for (let at = 0; at < words.length;) {
    const name = words[at]!.toLowerCase()
    if (name === "reservation") {
      reservation = reservationIn(words[at + 1], words[at + 2])
      if (reservation === undefined) return undefined
      at += 3
      continue
    }
    if (!Object.hasOwn(kinds, name)) return undefined
    const [list, hasMore] = kinds[name]!
    const [key, value] = [words[at + 1], hasMore ? words[at + 2] : null]
    if (key === undefined || value === undefined) return undefined
    if (list === "from" || list === "to") said[list].push([key, value])
    else {
      const number = value === null ? null : readInteger(value)
      if (number === undefined || (number !== null && number < 0)) return undefined
      // Earlier libraries send an endless lease as it is.
      numbers[list].push([key, list === "lives" ? number && Math.min(number, maxDurationMs) : number])
    }
    at += hasMore ? 3 : 2
  }
  const { lives, until } = numbers
  const swap: Swap = { op: "swap", ...said, ...lives.length === 0 ? {} : { lives }, ...until.length === 0 ? {} : { until } }
  if (reservation === undefined) return swap
  // The keys choose the shard.
  return keysOf(swap).length === 0 ? undefined : { ...swap, reservation }
}
