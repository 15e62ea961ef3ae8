/** Parses the TTL arguments of Redis commands: EX, PX, EXAT and PXAT. */
import { maxRedisTtlMs } from "../../kv/Limits.ts"
import { type Bytes, error, type RespValue } from "../../wire/Resp.ts"
import { parseOffset } from "./offsets.ts"

export interface Unit {
  readonly milliseconds: number
  /** The argument is a Unix timestamp instead of a duration. */
  readonly isMoment: boolean
}

export const units = {
  EX: { milliseconds: 1000, isMoment: false },
  PX: { milliseconds: 1, isMoment: false },
  EXAT: { milliseconds: 1000, isMoment: true },
  PXAT: { milliseconds: 1, isMoment: true }
} as const

const invalid = (command: string): RespValue => error(`ERR invalid expire time in '${command}' command`)

/** The TTL in milliseconds from now, or an error reply. */
export const parseTtlMs = ({ isMoment, milliseconds }: Unit, word: Bytes, command: string): number | RespValue => {
  const n = parseOffset(word)
  if (n === undefined) return error("ERR value is not an integer or out of range")
  const ttlMs = n * milliseconds - (isMoment ? Date.now() : 0)
  return Math.abs(ttlMs) > maxRedisTtlMs ? invalid(command) : ttlMs
}

/** The TTL that accompanies a value: the duration or timestamp must be positive. A past timestamp gives a TTL of 0. */
export const parsePositiveTtlMs = (unit: Unit, word: Bytes, command: string): number | RespValue => {
  const ttlMs = parseTtlMs(unit, word, command)
  if (typeof ttlMs !== "number") return ttlMs
  return word === "0" || word.startsWith("-") ? invalid(command) : Math.max(0, ttlMs)
}
