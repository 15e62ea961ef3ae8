/** The watch of one shard, or of the unsharded store: it finds a server, assembles views from parts, and reconnects. */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type * as Random from "effect/Random"
import type { ServerId } from "../raft/Server.ts"
import { now } from "../wire/Timer.ts"
import { attemptTimeout, isLocked, leaderOf } from "./Leader.ts"
import type { Asked } from "./Leader.ts"
import type { ShardView } from "./PrefixView.ts"
import { silent } from "./Servers.ts"
import type { Answer, RemoteWatch, Servers } from "./Servers.ts"
import type { KeyChange, ViewPart } from "./WatchEvents.ts"

export interface WatchContext {
  readonly servers: Servers["Service"]
  readonly clock: Clock.Clock
  readonly random: (typeof Random.Random)["Service"]
}

export interface ShardListener {
  readonly onView: (view: ShardView) => void
  /** The connection has ended. A listing follows once a server is found. */
  readonly onDisconnect: (reason: string) => void
}

/** The limits of the pause before a reconnect. The actual pause is between half of it and all of it. */
const minPauseMs = 20
const maxPauseMs = 1_000
/** A watch that has lasted so long reconnects with the shortest pause. */
const stableMs = 5_000
/** The wait for a server's first part doubles with each silent server, so many times at most. */
const maxDoublings = 4

/** How an attempt at one server is over, other than by failing to list. */
type Outcome =
  | { readonly type: "done" | "sharded" }
  | { readonly type: "ended"; readonly server: ServerId; readonly answer: Answer<never>; readonly lastedMs: number }

const incomplete: Answer<never> = { type: "unreachable", reason: "the listing was not complete in time" }

const reasonOf = (answer: Answer<never>): string => {
  if (answer.type === "elsewhere") return "the shard has moved"
  if (answer.type === "busy") return answer.locked === true ? isLocked : "the watcher fell behind"
  return ("reason" in answer ? answer.reason : undefined) ?? "the server cannot reach a leader"
}

/**
 * The mismatch, if these answers show a cluster that was rebuilt with another sharding or name: every server that was
 * reached has another one. A single such server may only have taken over an address.
 */
const otherClusterIn = (answers: ReadonlyMap<ServerId, Answer<unknown>>): string | undefined => {
  let mismatch: string | undefined
  for (const [server, answer] of answers) {
    if (answer.type !== "unsent" && answer.type !== "unreachable") return undefined
    if (answer.kind === "otherCluster") mismatch = `${server}: ${answer.reason}`
  }
  return mismatch
}

/**
 * Follows the shard. The effect fails, with the reason, if the first listing does: at `deadline`, or as soon as every
 * known server has refused. Later it fails only if the cluster has another sharding or name. It succeeds with `done`
 * after the listing of `once`, and with `sharded` if the request has no shard and the cluster turns out to be sharded.
 */
export const followShard = Effect.fnUntraced(function*(
  { clock, random, servers }: WatchContext,
  request: RemoteWatch,
  deadline: number,
  { onDisconnect, onView }: ShardListener
): Effect.fn.Return<"done" | "sharded", string> {
  let hasListed = false
  let silences = 0
  const refusals = new Map<ServerId, string>()
  /** Each server's latest answer in the current search. */
  const answers = new Map<ServerId, Answer<unknown>>()

  /** The answer that makes the search try the other servers. One server's refusal may be its own, like its version. */
  const declined = (server: ServerId, answer: Answer<never>): Answer<never> => {
    if (answer.type === "unreachable") silences = Math.min(silences + 1, maxDoublings)
    if (answer.type !== "refused" && answer.type !== "busy") return answer
    const reason = reasonOf(answer)
    if (answer.type === "refused" && !hasListed) refusals.set(server, reason)
    return { type: !hasListed && servers.ids.every((id) => refusals.has(id)) ? "refused" : "unsent", reason }
  }

  const watchAt = (server: ServerId, leftMs: number): Effect.Effect<Answer<Outcome>> => {
    let listedAt: number | undefined
    let parts: Array<ReadonlyArray<KeyChange>> = []
    const onPart = ({ changes, epoch, isLast }: ViewPart): void => {
      parts.push(changes)
      if (!isLast) return
      const view = { changes: parts.flat(), epoch, isListing: listedAt === undefined }
      parts = []
      listedAt ??= now(clock)
      hasListed = true
      silences = 0
      onView(view)
    }
    const watch = servers.watch!(server, request, attemptTimeout * 2 ** silences, onPart)
    const timeout = Effect.flatMap(
      Effect.sleep(leftMs),
      () => hasListed ? Effect.never : Effect.succeed(parts.length === 0 ? silent(leftMs) : incomplete)
    )
    return Effect.map(hasListed ? watch : Effect.raceFirst(watch, timeout), (answer): Answer<Outcome> => {
      answers.set(server, answer)
      if (answer.type === "replied") return { type: "replied", reply: { type: "done" } }
      if (request.shard === undefined && servers.sharding?.() !== undefined) {
        return { type: "replied", reply: { type: "sharded" } }
      }
      if (listedAt === undefined) return declined(server, answer)
      return { type: "replied", reply: { type: "ended", server, answer, lastedMs: now(clock) - listedAt } }
    })
  }

  /** The server to try first after a watch has ended: the shard's new group, or any other server. */
  const successorOf = (server: ServerId, answer: Answer<never>): ServerId | null => {
    if (answer.type === "elsewhere" && answer.server !== null) return answer.server
    const others = servers.ids.filter((id) => id !== server)
    return others[Math.floor(others.length * random.nextDoubleUnsafe())] ?? null
  }

  /** The first search lasts until the deadline. A later one is a single round, so that an outage causes little load. */
  const search = (first: ServerId | null): Effect.Effect<Asked<Outcome>> => {
    const { find } = leaderOf(servers, clock, random, first, request.shard)
    if (!hasListed) return find(watchAt, deadline)
    const roundIsOver = Effect.succeed({ type: "refused", reason: "no server serves the watch" } as const)
    let attempts = 0
    return find((server, leftMs) => attempts++ < servers.ids.length ? watchAt(server, leftMs) : roundIsOver, Infinity)
  }

  let first: ServerId | null = null
  let pauseMs = minPauseMs
  while (true) {
    answers.clear()
    const { reply, trouble }: Asked<Outcome> = yield* search(first)
    first = null
    if (reply === undefined) {
      // A refusal says more than the silence of a server that is down.
      const [refusal] = refusals
      if (!hasListed) return yield* Effect.fail(refusal?.join(": ") ?? trouble)
      const mismatch = otherClusterIn(answers)
      if (mismatch !== undefined) return yield* Effect.fail(mismatch)
    } else if (reply.type !== "ended") return reply.type
    else if (request.mode === "once") return "done"
    else {
      onDisconnect(`${reply.server}: ${reasonOf(reply.answer)}`)
      first = successorOf(reply.server, reply.answer)
      if (reply.lastedMs >= stableMs) pauseMs = minPauseMs
    }
    yield* Effect.sleep(Math.ceil(pauseMs * (1 + random.nextDoubleUnsafe()) / 2))
    pauseMs = Math.min(2 * pauseMs, maxPauseMs)
  }
})
