/**
 * Keeps a machine with unstable keys from beginning a group of several servers, and from growing into one. A start
 * cannot tell a new group from a replaced disk, because both have an empty directory. So each start only warns, and the
 * leader refuses.
 */
import * as Effect from "effect/Effect"
import type { Answer } from "../../client/Servers.ts"
import type { Reply } from "../../kv/Sessions.ts"
import { Members } from "../../raft/Server.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { Changed, Wish } from "../../shell/replica/MembershipStatus.ts"
import type { RunningReplica } from "../../shell/replica/Replicated.ts"
import { hasBegun } from "../machine/Hosted.ts"
import type { Hosted, HostedRequest } from "../machine/Hosted.ts"
import type { AnyMachine } from "../machine/StateMachine.ts"
import { unstableKeysOf, unstableKeysText } from "../state/unstableKeys.ts"

type Guarded = RunningReplica<Hosted<any>, HostedRequest, Reply, never>

export interface KeyGuard {
  readonly warn: Effect.Effect<void>
  /**
   * The replica, with an `ask` that refuses the initial state and all commands in a new group of several servers, and
   * a `reconfigure` that refuses a second member.
   */
  readonly refusing: <R extends Guarded>(replica: R) => R
}

/** Only a leader that has applied the entries of earlier leaders knows that none of them has begun the group. */
const leadsNewGroupOfSeveral = Effect.fnUntraced(function*(replica: Guarded) {
  if (hasBegun((yield* replica.applied).state)) return false
  if ([...Members((yield* replica.status).configuration)].length < 2) return false
  const latest = yield* replica.read("linearizable", hasBegun)
  return latest.type === "replied" ? !latest.reply : latest
})

export const keyGuard = ({ name, state }: AnyMachine, id: ServerId): KeyGuard => {
  const keys = unstableKeysOf(state)
  if (keys.length === 0) return { warn: Effect.void, refusing: (replica) => replica }
  const warning = `${name} is safe only on a single server: ${unstableKeysText(keys)}`
  const warn = Effect.annotateLogs(Effect.logWarning(warning), { server: id })
  const certain = keys.filter(({ isCertain }) => isCertain)
  if (certain.length === 0) return { warn, refusing: (replica) => replica }

  const reason = `${name} cannot begin a group of several servers: ${unstableKeysText(certain)}`
  let isLogged = false
  const refuse = Effect.gen(function*() {
    if (!isLogged) yield* Effect.annotateLogs(Effect.logError(reason), { server: id })
    isLogged = true
    return { type: "refused", reason } satisfies Answer<Reply>
  })
  const refusing = <R extends Guarded>(replica: R): R => ({
    ...replica,
    reconfigure: Effect.fnUntraced(function*(wish: Wish): Effect.fn.Return<Changed> {
      const members = Members((yield* replica.status).configuration)
      const addsSecond = members.length === 1 && [...wish.voters, ...wish.learners].some((one) => one !== members[0])
      return addsSecond ? { type: "refused", reason: warning } : yield* replica.reconfigure(wish)
    }),
    ask: Effect.fnUntraced(function*(request: HostedRequest, timeoutMs?: number) {
      const mustRefuse = (request.type === "begin" || request.type === "command")
        && (yield* leadsNewGroupOfSeveral(replica))
      if (typeof mustRefuse !== "boolean") return mustRefuse
      return yield* mustRefuse ? refuse : replica.ask(request, timeoutMs)
    })
  })
  return { warn, refusing }
}
