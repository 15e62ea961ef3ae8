/** The replicated state machine of the key-value store with its client sessions. */
import { completed } from "../raft/Machine.ts"
import type { Machine, Sliced } from "../raft/Machine.ts"
import { mapDemands, writes } from "./Demands.ts"
import { encode, fromPieces, piecesOf, requestIn, restore } from "./Encoding.ts"
import { BeginEpoch, epochIn } from "./Epochs.ts"
import { pulse, slicesOf } from "./Expiry.ts"
import { keysOf, valueOf } from "./Map.ts"
import type { Data } from "./Map.ts"
import { apply, InitKV, Reading } from "./Sessions.ts"
import type { KV, Reply, Request } from "./Sessions.ts"
import * as Table from "./Table.ts"

/**
 * The state, with the size of its keys and values in bytes. The size is updated incrementally, because a full count
 * takes as long as a snapshot.
 */
export interface MeasuredKV extends KV {
  readonly bytes: number
}

/** The size of a key and its value in bytes; 0 if the key is absent. */
export const bytesAt = (data: Data, key: string): number => {
  const value = valueOf(data, key)
  return value === null ? 0 : key.length + value.length
}

/** The growth of the store in bytes, given that only these keys have changed. */
export const grown = (before: Data, after: Data, keys: Iterable<string>): number => {
  let by = 0
  if (before !== after) { for (const key of keys) by += bytesAt(after, key) - bytesAt(before, key) }
  return by
}

const pairBytes = (key: string, value: string): number => key.length + value.length

const keysPerSlice = 2 ** 16

/** The size of all keys and values in bytes. */
export function* countBytes(data: Data): Sliced<number> {
  let bytes = 0
  for (const part of Table.partsOf(data, keysPerSlice)) {
    bytes += Table.sum(part, pairBytes)
    yield
  }
  return bytes
}

/** The keys that a request other than a clear may have changed: its own, and those that have expired. */
const touched = (before: KV, after: KV, request: Request): Iterable<string> => {
  const own = request.type === "open" ? [] : keysOf(request.operation)
  if (before.ends === after.ends) return own
  return new Set([
    ...own,
    ...[...Table.changes<string, number>(before.ends ?? Table.empty, after.ends ?? Table.empty)].map(([key]) => key)
  ])
}

/**
 * The growth of the store in bytes by a request other than a clear. A remove may have very many keys, so one walk of
 * both tables replaces two lookups for each.
 */
export const grownBy = (before: KV, after: KV, request: Request): number =>
  request.type === "command" && request.operation.op === "remove"
    ? Table.growth(before.data, after.data, pairBytes)
    : grown(before.data, after.data, touched(before, after, request))

/** A clear names none of the keys that it deletes, and leaves an empty store. */
const bytesAfter = (before: MeasuredKV, after: KV, request: Request): number =>
  after.data.size === 0 ? 0 : before.bytes + grownBy(before, after, request)

/** The reply to a command that has taken effect, while its session caches that reply for retries. */
export const keptReply = ({ sessions }: KV<unknown>, request: Request<unknown>): Reply | undefined => {
  if (request.type === "open") return undefined
  const { seq, session } = request
  const replies = Table.get(sessions, session)?.replies
  const response = replies === undefined ? undefined : Table.get(replies, seq)
  return response === undefined ? undefined : { status: "OK", session, seq, response }
}

/** How a replica recognizes the copies of a command, for any machine with sessions. */
export const once = {
  idOf: (request: Request<unknown>): string | undefined =>
    request.type === "command" ? `${request.session} ${request.seq}` : undefined,
  replyIn: keptReply
}

function* measured(kv: KV): Sliced<MeasuredKV> {
  return { ...kv, bytes: yield* countBytes(kv.data) }
}

/** `lockstep prove` reads `init` and `apply`. */
export const mapMachine: Machine<MeasuredKV, Request, Reply, "keys" | "sessions" | "bytes"> = {
  init: { ...InitKV, bytes: 0 },
  encode: (request, elapsed, state) => encode({ time: Reading(state, elapsed), request }),
  timeOf: ({ time }) => time,
  expiry: {
    earliest: ({ ends }) => ends === undefined ? [] : [{ expiry: ends.least, pulse }],
    *sweep(state, entry, size) {
      const stamped = state.ends === undefined ? undefined : requestIn(entry)
      if (stamped === undefined) return
      let { bytes } = state
      for (const slice of slicesOf(state, stamped.time, size)) {
        bytes -= slice.bytes
        yield { state: { ...slice.kv, bytes }, keys: slice.keys }
      }
    }
  },
  apply: (state, index, entry) => {
    const epoch = epochIn(entry)
    if (epoch !== undefined) return { state: { ...state, ...BeginEpoch(state, index, epoch) }, reply: undefined }
    const stamped = requestIn(entry)
    if (stamped === undefined) return { state, reply: undefined }
    const { kv, reply } = apply(state, index, stamped)
    return { state: { ...kv, bytes: bytesAfter(state, kv, stamped.request) }, reply }
  },
  piecesOf,
  fromPieces: (pieces) => completed(measured(fromPieces(pieces))),
  *restore(pieces) {
    return yield* measured(yield* restore(pieces))
  },
  size: {
    bytes: ({ bytes }) => bytes,
    // A compare-and-swap counts as growth even if it shrinks the state: a client can delete instead.
    grows: (request) => request.type === "command" && writes(request.operation)
  },
  firstEpoch: {
    // A session expires only when log time has passed.
    isDue: ({ data, restored, sessions, time }) => restored === undefined && time + sessions.size + data.size === 0,
    placeholder: { ...pulse }
  },
  demands: mapDemands,
  once,
  gauges: {
    keys: { description: "keys in the map", read: ({ data }) => data.size },
    sessions: { description: "open sessions", read: ({ sessions }) => sessions.size },
    bytes: { description: "what keys and values measure", read: ({ bytes }) => bytes }
  }
}
