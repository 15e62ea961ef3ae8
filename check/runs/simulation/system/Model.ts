/**
 * The sequential model that judges a run: a map of strings with TTLs, a backup of it, and the commands of the workload.
 * It shares no code with the server.
 *
 * A key with a TTL may expire at any moment between its `earliest` and `latest` real time. The checker needs a
 * deterministic step, so a state is the set of all maps that are still possible.
 */
import type { Json } from "../../../tools/linearizability/history/Texts.ts"
import type { Model } from "../../../tools/linearizability/history/Model.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"

export type Words = ReadonlyArray<string>

/** Commands that take effect at one moment. */
export type Request = {
  readonly commands: ReadonlyArray<Words>
  /** Names the WATCH that this request is, or that its EXEC depends on. */
  readonly watch?: string
}

/** A request with the real times of its call and its return, in milliseconds. */
export type TimedRequest = Request & { readonly from: number; readonly to: number }

/** Stands for infinity, which JSON lacks. */
export const never = 1e12
/** The output of an EXEC whose watched keys have changed. */
export const aborted = "aborted"
/** The output of an EXEC that has replied null after a fault, for which no key need have changed. */
export const disrupted = "disrupted"
/** Stands for a reply that the client library does not pass on. */
export const unseen = "unseen"

/** Log time is in whole milliseconds. */
const roundingMs = 2

export interface Timing {
  /** Clocks run at a rate between 1 - drift and 1 + drift. */
  readonly drift: number
  /** The real time by which a key must be gone whose TTL started at `from` at the latest. */
  readonly deadline: (key: string, from: number, ttlMs: number) => number
}

/** A time property that the model leaves out, to find out which one a history violates. */
export type Waived = "NeverEarly" | "NeverLate" | "NeverBack"

interface Cell {
  readonly value: string
  readonly expiry?: { readonly ttlMs: number; readonly earliest: number; readonly latest: number }
}

/** By key; also by names of their own for a key's copy in a backup, and for whether a WATCH has met a change. */
type Cells = Record<string, Cell>

/** The possible maps, each as JSON, sorted. */
type State = ReadonlyArray<string>

export const isKey = (word: string): boolean => /^k\d+[a-z]$/.test(word)

const reads = new Set(["GET", "MGET", "EXISTS", "PTTL", "WATCH"])

export const isRead = ({ commands }: Request): boolean => commands.every(([name]) => reads.has(name!))

/** The form in which numbers are compared: Redis computes with more digits than a double has. */
const numberText = (n: number): string => Math.abs(n) < 1e20 ? String(n) : n.toPrecision(12)

/** A value as the model has it. */
export const normalized = (value: string): string => /^\d[\d.e+]*$/.test(value) ? numberText(Number(value)) : value

/** Runs one command on `cells`; returns its reply, or a test of the reply where several are right. */
const execute = (
  cells: Cells,
  [name, ...words]: Words,
  { from, to }: TimedRequest,
  { deadline, drift }: Timing,
  waived: Waived | undefined
): Json | ((reply: Json) => boolean) => {
  const [key, argument, ...options] = words as [string, string, ...Array<string>]
  const cell = cells[key]
  const valueOf = (other: string): string | null => cells[other]?.value ?? null
  const expiryIn = (ttlMs: number): NonNullable<Cell["expiry"]> => ({
    ttlMs,
    earliest: from + ttlMs / (1 + drift) - roundingMs,
    latest: deadline(key, to, ttlMs)
  })
  const pairs = (list: Words): Array<readonly [string, string]> =>
    list.flatMap((word, n) => n % 2 === 0 ? [[word, list[n + 1]!] as const] : [])
  switch (name) {
    case "GET":
      return valueOf(key)
    case "MGET":
      return words.map(valueOf)
    case "EXISTS":
      return words.filter((other) => other in cells).length
    case "SET":
      if (options.includes("NX") && cell !== undefined) return null
      cells[key] = options[0] === "PX"
        ? { value: argument, expiry: expiryIn(Number(options[1])) }
        : { ...options[0] === "KEEPTTL" ? cell : {}, value: argument }
      return "OK"
    case "MSET":
      for (const [other, value] of pairs(words)) cells[other] = { value }
      return "OK"
    case "APPEND":
      return (cells[key] = { ...cell, value: (cell?.value ?? "") + argument }).value.length
    case "INCR":
      return Number((cells[key] = { ...cell, value: String(Number(cell?.value ?? 0) + 1) }).value)
    case "INCRBYFLOAT":
      return (cells[key] = { ...cell, value: numberText(Number(cell?.value ?? 0) + Number(argument)) }).value
    case "DEL":
      return words.filter((other) => other in cells && delete cells[other]).length
    // The words name the keys of the store, and are not sent.
    case "FLUSHDB":
      for (const other of words) delete cells[other]
      return "OK"
    case "PEXPIRE":
      if (cell !== undefined) cells[key] = { ...cell, expiry: expiryIn(Number(argument)) }
      return Number(cell !== undefined)
    case "PERSIST":
      if (cell?.expiry !== undefined) cells[key] = { value: cell.value }
      return Number(cell?.expiry !== undefined)
    case "PTTL": {
      if (cell?.expiry === undefined) return cell === undefined ? -2 : -1
      const { earliest, latest, ttlMs } = cell.expiry
      const least = waived === "NeverEarly" ? 0 : Math.max(0, (earliest - to) * (1 + drift))
      const most = waived === "NeverLate" ? ttlMs : Math.min(ttlMs, (latest - from) * (1 + drift))
      return (left) => typeof left === "number" && least <= left && left <= most
    }
    // The library's swap: the pairs before THEN are compared, those after it are written. "" is an absent key.
    case "SWAP": {
      const split = words.indexOf("THEN")
      if (pairs(words.slice(0, split)).some(([other, value]) => (valueOf(other) ?? "") !== value)) return 0
      for (const [other, value] of pairs(words.slice(split + 1))) cells[other] = { value }
      return 1
    }
    // Three scripts: delete the key if it has this value, add to its TTL if so, and one that does nothing.
    case "RELEASE":
      if (cell?.value === argument) delete cells[key]
      return Number(cell?.value === argument)
    case "EXTEND": {
      if (cell?.value !== argument || cell.expiry === undefined) return 0
      const moreMs = Number(options[0])
      const { earliest, latest, ttlMs } = cell.expiry
      const expiry = {
        ttlMs: ttlMs + moreMs,
        earliest: earliest + moreMs / (1 + drift) - roundingMs,
        latest: deadline(key, latest + to - from, moreMs)
      }
      cells[key] = { ...cell, expiry }
      return 1
    }
    case "DISABLED":
      return null
    // The first word names the backup.
    case "BACKUP":
      for (const other of words.slice(1)) put(cells, `backup ${key} ${other}`, cells[other])
      return "OK"
    // TTLs resume from the backup.
    case "RESTORE":
      for (const other of words.slice(1)) {
        const saved = cells[`backup ${key} ${other}`]
        const expiry = saved?.expiry && { ...saved.expiry, latest: deadline(other, to, saved.expiry.ttlMs) }
        put(cells, other, saved && { ...saved, ...expiry && { expiry } })
      }
      return "OK"
    default:
      throw new Error(`the model has no command ${name}`)
  }
}

const put = (cells: Cells, key: string, cell: Cell | undefined): void => {
  if (cell === undefined) delete cells[key]
  else cells[key] = cell
}

const without = (cells: Cells, ...keys: ReadonlyArray<string>): Cells =>
  Object.fromEntries(Object.entries(cells).filter(([key]) => !keys.includes(key)))

/** The map after the request, or `undefined` if the request cannot have this output there. */
const perform = (before: Cells, x: Operation, timing: Timing, waived: Waived | undefined): Cells | undefined => {
  const request = x.value as TimedRequest
  const { commands, watch } = request
  const cells = { ...before }
  const isUnknown = x.return === null
  if (commands[0]![0] === "WATCH") {
    cells[watch!] = { value: "unchanged" }
    return cells
  }
  if (watch !== undefined) {
    const seen = cells[watch]
    if (seen === undefined) return undefined
    delete cells[watch]
    if (x.output === disrupted) return cells
    if (seen.value === "changed") return isUnknown || x.output === aborted ? cells : undefined
  }
  if (x.output === aborted) return undefined
  const fits = commands.every((words, n) => {
    const earlier = { ...cells }
    const expected = execute(cells, words, request, timing, waived)
    // Every write makes a new cell, also for an equal value.
    for (const key of words) if (cells[key] !== earlier[key]) Object.assign(cells, noticed(cells, key))
    const reply = isUnknown ? unseen : (x.output as ReadonlyArray<Json>)[n]!
    if (reply === unseen) return true
    return typeof expected === "function" ? expected(reply) : JSON.stringify(expected) === JSON.stringify(reply)
  })
  return fits ? cells : undefined
}

/** The name of the `nth` WATCH, of these keys. */
export const watchName = (keys: Words, nth: number): string => `${keys.join(" ")} watch ${nth}`

const watchedKeys = (watch = ""): Words => watch.split(" ").filter(isKey)

/** The cells of the watches that have the key, after it was written or has expired. */
const noticed = (cells: Cells, key: string): Cells => {
  const watches = Object.keys(cells).filter((name) => name.includes(" watch ") && watchedKeys(name).includes(key))
  return Object.fromEntries(watches.map((name) => [name, { value: "changed" }]))
}

/** The maps that the request may find: each of its keys has expired or not, as far as the times allow. */
const withExpiries = (cells: Cells, request: TimedRequest, waived: Waived | undefined): ReadonlyArray<Cells> => {
  const { commands, from, to, watch } = request
  const keys = new Set([...commands.flat().filter(isKey), ...watchedKeys(watch)])
  const revives = waived === "NeverBack" && isRead(request)
  let all = [cells]
  for (const key of keys) {
    const expired = `expired ${key}`
    const cell = cells[key] ?? (revives ? cells[expired] : undefined)
    if (cell?.expiry === undefined) {
      if (expired in cells) all = all.map((one) => without(one, expired))
      continue
    }
    const mayBeThere = from <= cell.expiry.latest || waived === "NeverLate"
    const mayBeGone = to >= cell.expiry.earliest || waived === "NeverEarly"
    all = all.map((one) => without(one, key, expired)).flatMap((others) => [
      ...mayBeThere ? [{ ...others, [key]: cell }] : [],
      ...mayBeGone ? [{ ...others, ...noticed(others, key), ...revives && { [expired]: cell } }] : []
    ])
  }
  return all
}

const textOf = (cells: Cells): string =>
  JSON.stringify(Object.fromEntries(Object.entries(cells).sort(([a], [b]) => a < b ? -1 : 1)))

export const describe = ({ client, output, return: returned, value }: Operation): string => {
  const { commands, from, to, watch } = value as TimedRequest
  const text = commands.map((words) => words.join(" ")).join("; ") + (watch === undefined ? "" : ` (${watch})`)
  const outcome = returned === null ? "unknown" : `${JSON.stringify(output)} at ${to.toFixed(1)}`
  return `c${client} at ${from.toFixed(1)}: ${text} -> ${outcome}`
}

export const modelOf = (timing: Timing, waived?: Waived): Model<State> => ({
  name: "expiring map",
  init: ["{}"],
  step: (state, x) => {
    const after = state
      .flatMap((text) => withExpiries(JSON.parse(text) as Cells, x.value as TimedRequest, waived))
      .map((cells) => perform(cells, x, timing, waived))
      .filter((cells) => cells !== undefined)
    return after.length === 0 ? undefined : [...new Set(after.map(textOf))].sort()
  },
  hash: (state) => state.join(),
  equal: (a, b) => a.length === b.length && a.every((text, n) => text === b[n]),
  describe
})
