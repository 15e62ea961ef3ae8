/**
 * While servers are upgraded one at a time, some of them don't know operations that are newer than the protocol: to delete a
 * key if it has a value, to add to a number, and to swap the values of several keys, maybe only if they end when they should. They refuse
 * messages with its entry (`src/shell/Packed.ts`) and would get no more of the log, so no such entry is made while they are there.
 */
import * as Effect from "effect/Effect"
import type { Answer } from "../../client/Servers.ts"
import { untilOf } from "../../kv/Map.ts"
import type { Request } from "../../kv/Sessions.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { Replica } from "../replica/Replica.ts"
import type { PeerCounts } from "../transport/Tcp.ts"

const isNewer = (request: Request): boolean =>
  request.type === "command"
  && (request.operation.op === "swap" || request.operation.op === "add" || (request.operation.op === "cas" && request.operation.to === null))

/** There may be another way to swap one value, or to add to it, so whoever wants it is told at once. */
const refusal = (request: Request) =>
  request.type === "command" && request.operation.op !== "cas"
    ? { type: "refused", reason: `the program of a server is older, and can't ${request.operation.op === "add" ? "add to a number" : "swap several keys"}: upgrade all first` } as const
    : { type: "busy" } as const

/** The replica, which doesn't take what others wouldn't understand. `areThere`: whether one of them has an older program. */
export const mindful = (replica: Replica["Service"], areThere: Effect.Effect<boolean>): Replica["Service"] => ({
  ...replica,
  ask: (request, patience) =>
    isNewer(request)
      ? Effect.flatMap(areThere, (are) => are ? Effect.succeed(refusal(request)) : replica.ask(request, patience))
      : replica.ask(request, patience)
})

const wantsEnds = (request: Request): boolean => request.type === "command" && untilOf(request.operation).length > 0

const unknownEnds: Answer = { type: "refused", reason: "the program of a server is older, and can't tell when keys end: upgrade all first" }

/** Asks for no swap that says when keys are to end while the program of a peer, as far as it is known, hasn't learnt that. */
export const mindfulOfEnds = <Rest extends ReadonlyArray<unknown>>(
  ask: (request: Request, ...rest: Rest) => Effect.Effect<Answer>,
  peers: Effect.Effect<ReadonlyMap<ServerId, Pick<PeerCounts, "takes">>>
): typeof ask =>
(request, ...rest) =>
  wantsEnds(request)
    ? Effect.flatMap(peers, (all) => [...all.values()].some(({ takes }) => takes?.has("until") === false) ? Effect.succeed(unknownEnds) : ask(request, ...rest))
    : ask(request, ...rest)

/** Whether no peer is known to run a version without intents. */
export const allKnowIntents = (peers: Effect.Effect<ReadonlyMap<ServerId, Pick<PeerCounts, "takes">>>): Effect.Effect<boolean> =>
  Effect.map(peers, (all) => ![...all.values()].some(({ takes }) => takes?.has("intents") === false))
