/**
 * The version gate for rolling upgrades. Older versions lack the operations that were added after the protocol:
 * conditional delete, increment, and multi-key swap, optionally conditional on expiry times. Such a server rejects
 * messages with these entries (`src/shell/Packed.ts`) and would receive no more of the log, so none is proposed while
 * an older server is present.
 */
import * as Effect from "effect/Effect"
import { isOlder } from "../../client/Servers.ts"
import type { Answer } from "../../client/Servers.ts"
import { untilOf } from "../../kv/Map.ts"
import type { Request } from "../../kv/Sessions.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { Replica } from "../replica/Replica.ts"
import type { Support } from "../shards/TenureClaims.ts"
import type { Extension } from "../Transport.ts"
import type { PeerCounts } from "../transport/Tcp.ts"

type Peers = ReadonlyMap<ServerId, Pick<PeerCounts, "takes">>

/** Whether these peers have an extension. A peer that was never reached is `unknown`, and not an older version. */
export const supportOf = (peers: Peers, extension: Extension, ids: Iterable<ServerId> = peers.keys()): Support => {
  const known = Array.from(ids, (j) => peers.get(j)?.takes?.has(extension))
  return known.includes(false) ? "lacking" : known.includes(undefined) ? "unknown" : "all"
}

export const isLacking = (peers: Peers, extension: Extension): boolean => supportOf(peers, extension) === "lacking"

const needsNewerVersion = (request: Request): boolean =>
  request.type === "command"
  && (request.operation.op === "swap" || request.operation.op === "add"
    || (request.operation.op === "cas" && request.operation.to === null))

/** A swap or an increment is refused at once, because the caller may have another way to perform it. */
const refusal = (request: Request) =>
  request.type === "command" && request.operation.op !== "cas"
    ? {
      type: "refused",
      reason: `${isOlder}, and can't ${
        request.operation.op === "add" ? "add to a number" : "swap several keys"
      }: upgrade all first`
    } as const
    : { type: "busy" } as const

/** Wraps the replica to refuse operations that a peer cannot decode, for as long as `hasOlderPeer` is true. */
export const withVersionGate = (
  replica: Replica["Service"],
  hasOlderPeer: Effect.Effect<boolean>
): Replica["Service"] => ({
  ...replica,
  ask: (request, timeoutMs) =>
    needsNewerVersion(request)
      ? Effect.flatMap(hasOlderPeer, (isPresent) =>
        isPresent ? Effect.succeed(refusal(request)) : replica.ask(request, timeoutMs))
      : replica.ask(request, timeoutMs)
})

const needsExpiryTimes = (request: Request): boolean =>
  request.type === "command" && untilOf(request.operation).length > 0

const expiryRefusal: Answer = { type: "refused", reason: `${isOlder}, and can't tell when keys end: upgrade all first` }

/** Proposes no swap with expiry times while a peer is known to run a version without them. */
export const withExpiryVersionGate = <Rest extends ReadonlyArray<unknown>>(
  ask: (request: Request, ...rest: Rest) => Effect.Effect<Answer>,
  peers: Effect.Effect<Peers>
): typeof ask =>
(request, ...rest) =>
  needsExpiryTimes(request)
    ? Effect.flatMap(peers, (all) => isLacking(all, "until") ? Effect.succeed(expiryRefusal) : ask(request, ...rest))
    : ask(request, ...rest)
