/**
 * Puts a request to the leader that this server follows. The replica learns of leaders and members from Raft itself,
 * so a node keeps no list of servers that a membership change could outdate.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Answer } from "../../client/Servers.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { Mail } from "../../shell/Transport.ts"
import { forwarding } from "./forwarding.ts"
import type { Ask } from "./forwarding.ts"
import type { View } from "./View.ts"

export const noLeader = "no leader is known"

const unsent = (reason: string): Effect.Effect<Answer> => Effect.succeed({ type: "unsent", reason })

export const askLeader = Effect.fnUntraced(function*(
  replica: { readonly id: ServerId; readonly ask: Ask },
  mail: Mail["Service"],
  view: View<unknown>
): Effect.fn.Return<Ask, never, Scope.Scope> {
  /** A follower's own `ask` would not tell that it has taken nothing. */
  const askHere: Ask = (request, patience) =>
    view.leader === replica.id && view.stopped === undefined
      ? replica.ask(request, patience)
      : unsent(`${replica.id} is not the leader`)
  const peers = yield* forwarding(mail, askHere)
  view.onLeaderChange(() => peers.abandon("the leader has changed"))

  const askNow: Ask = (request, patience) => {
    const { leader, stopped } = view
    if (stopped !== undefined) return Effect.succeed({ type: "refused", reason: stopped.reason })
    if (leader === null) return unsent(noLeader)
    return (leader === replica.id ? askHere : peers.askAt(leader))(request, patience)
  }
  const elected = view.until(() => view.stopped ?? view.leader ?? undefined)
  return (request, patience) =>
    Effect.suspend(() =>
      view.leader !== null
        ? askNow(request, patience)
        // The wait is an attempt of its own, so that no attempt outlasts its patience.
        : Effect.flatMap(
          Effect.timeoutOption(elected, patience),
          () => view.stopped === undefined ? unsent(noLeader) : askNow(request, patience)
        )
    )
})
