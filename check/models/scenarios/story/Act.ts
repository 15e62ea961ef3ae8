/**
 * What one decision of a random execution comes to: an event of the cluster, or something a client does. As text, an
 * act is one line; the events are those of a scenario script, clients have lines of their own:
 *
 *     client 1 open at s1 @20                         client 1 asks s1, whose clock reads 20 (without it: 0), for a session
 *     client 1 put k0 "x" at s1                       client 1's next operation, asked of s1 (others alike)
 *     client 1 cas k0 null "x" at s1                  … from absent to x
 *     client 1 swap [["k0",null]] [["k0","x"]] lives [["k0",9]] until [["k0",null]] at s1
 *                                                     … if k0 lasts for ever; then it lasts for 9 (either may be left out)
 *     client 1 again 2 at s2                          of what it waits for it asks for the second again, at another server
 *     client 1 echo 3 at s2                           a late copy of its last request but two reaches s2
 *     client 1 gives up                               for good: the outcomes stay unknown
 *     apply s1 unheard                                s1 applies its next entry; an answer that is due gets lost
 *     tick s1                                         s1's clock goes on, where there are leases
 */
import type { Operation, Swap } from "../../../../src/kv/Map.ts"
import type { Time } from "../../../../src/kv/Sessions.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Cluster, Event } from "../cluster/Cluster.ts"
import { commandOf, eventsOf, known, ScriptError, suffixOf } from "./Script.ts"
import type { View } from "./Script.ts"

/** Whom a client asks, what that one's clock reads, and how the event that it makes of it ends, or doesn't yet. */
type Asking = Pick<Event, "cut" | "unsynced"> & {
  readonly client: number
  readonly server: ServerId
  readonly time: Time
}

export type Act =
  | Event
  | { readonly type: "unheard"; readonly server: ServerId }
  | { readonly type: "tick"; readonly server: ServerId }
  | { readonly type: "open" } & Asking
  | { readonly type: "call"; readonly operation: Operation } & Asking
  | { readonly type: "again" | "echo"; readonly nth: number } & Asking
  | { readonly type: "giveUp"; readonly client: number }

const textOfOperation = (o: Operation): string => {
  switch (o.op) {
    case "get":
    case "delete":
      return `${o.op} ${o.key}`
    case "put":
    case "append":
    case "add":
      return `${o.op} ${o.key} ${JSON.stringify(o.value)}`
    case "cas":
      return `cas ${o.key} ${JSON.stringify(o.from)} ${JSON.stringify(o.to)}`
    case "remove":
      return `remove ${o.keys.join(" ")}`
    case "clear":
      return "clear"
    case "lock":
      return `lock ${o.key} ${o.lease}`
    case "swap":
      return [
        `swap ${JSON.stringify(o.from)} ${JSON.stringify(o.to)}`,
        ...o.lives === undefined ? [] : [`lives ${JSON.stringify(o.lives)}`],
        ...o.until === undefined ? [] : [`until ${JSON.stringify(o.until)}`]
      ].join(" ")
  }
}

const askedOf = ({ server, time, ...how }: Asking): string => ` at ${server}${time === 0 ? "" : ` @${time}`}${suffixOf(how)}`

/** The act as its line, in the cluster as it is before. */
export const textOf = (cluster: Cluster, act: Act): string => {
  switch (act.type) {
    case "unheard":
      return `apply ${act.server} unheard`
    case "tick":
      return `tick ${act.server}`
    case "call":
      return `client ${act.client} ${textOfOperation(act.operation)}${askedOf(act)}`
    case "open":
      return `client ${act.client} open${askedOf(act)}`
    case "again":
    case "echo":
      return `client ${act.client} ${act.type} ${act.nth}${askedOf(act)}`
    case "giveUp":
      return `client ${act.client} gives up`
    default:
      return commandOf(cluster, act)
  }
}

const value = (line: string, word: string | undefined): string => {
  const found = valueOrNull(line, word)
  if (found === null) throw new ScriptError(`expected a quoted value, found null: "${line}"`)
  return found
}

const valueOrNull = (line: string, word: string | undefined): string | null => {
  if (word === "null") return null
  try {
    const found: unknown = JSON.parse(word ?? "")
    if (typeof found === "string") return found
  } catch {
    // Said below.
  }
  throw new ScriptError(`expected a quoted value, found ${word ?? "nothing"}: "${line}"`)
}

/** What a swap says of keys, in values or in times: `[["k0","x"],["k1",null]]`. */
const said = <A extends string | number>(line: string, word: string | undefined, type: "string" | "number"): ReadonlyArray<readonly [string, A | null]> => {
  let found: unknown
  try {
    found = JSON.parse(word ?? "")
  } catch {
    // Said below.
  }
  const isSaid = (one: unknown): one is readonly [string, A | null] =>
    Array.isArray(one) && one.length === 2 && typeof one[0] === "string" && (one[1] === null || typeof one[1] === type)
  if (!Array.isArray(found) || !found.every(isSaid)) throw new ScriptError(`expected keys with their ${type === "string" ? "values" : "times"}, found ${word ?? "nothing"}: "${line}"`)
  return found
}

/** How long keys then last, and when they are to end, each after its word. */
const timesOf = (line: string, words: ReadonlyArray<string>): Pick<Swap, "lives" | "until"> => {
  const [name, times, ...others] = words
  if (name === undefined) return {}
  if (name !== "lives" && name !== "until") throw new ScriptError(`expected lives or until, found ${name}: "${line}"`)
  return { [name]: said<number>(line, times, "number"), ...timesOf(line, others) }
}

const operationOf = (line: string, words: ReadonlyArray<string>): Operation => {
  const [op, key, a, b] = words
  if (key === undefined) throw new ScriptError(`expected a key: "${line}"`)
  switch (op) {
    case "get":
    case "delete":
      return { op, key }
    case "put":
    case "append":
      return { op, key, value: value(line, a) }
    case "cas":
      return { op, key, from: valueOrNull(line, a), to: value(line, b) }
    case "swap":
      return { op, from: said(line, key, "string"), to: said(line, a, "string"), ...timesOf(line, words.slice(3)) }
    default:
      throw new ScriptError(`clients can get, put, append, cas, delete and swap, not ${op ?? "nothing"}: "${line}"`)
  }
}

/** The acts of one line, each as it comes due. Throws a `ScriptError` for a line that can't be understood. */
export function* actsOf(cluster: View, line: string): Generator<Act> {
  const unheard = /^apply (\S+) unheard$/.exec(line)
  if (unheard !== null) {
    yield { type: "unheard", server: known(cluster, unheard[1]!) }
    return
  }
  const tick = /^tick (\S+)$/.exec(line)
  if (tick !== null) {
    yield { type: "tick", server: known(cluster, tick[1]!) }
    return
  }
  const gone = /^client (\d+) gives up$/.exec(line)
  if (gone !== null) {
    yield { type: "giveUp", client: Number(gone[1]) }
    return
  }
  const asks = /^client (\d+) (\S.*) at (\S+?)(?: @(\d+))?(?: crash after (\d+))?( unsynced)?$/.exec(line)
  if (asks === null) {
    yield* eventsOf(cluster, line)
    return
  }
  const [, client, what, server, time, cut, unsynced] = asks as unknown as [string, string, string, string, string?, string?, string?]
  const common = {
    client: Number(client),
    server: known(cluster, server),
    time: Number(time ?? 0),
    ...(cut === undefined ? {} : { cut: Number(cut) }),
    ...(unsynced === undefined ? {} : { unsynced: true as const })
  }
  const copy = /^(again|echo) (\d+)$/.exec(what) as readonly [string, "again" | "echo", string] | null
  if (copy !== null) yield { type: copy[1], nth: Number(copy[2]), ...common }
  else if (what === "open") yield { type: "open", ...common }
  else yield { type: "call", operation: operationOf(line, what.split(" ")), ...common }
}
