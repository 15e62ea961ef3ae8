/** Keeps a machine with unstable keys on a single server. */
import * as Effect from "effect/Effect"
import { Members } from "../../raft/Server.ts"
import type { Changed, Wish } from "../../shell/replica/MembershipStatus.ts"
import type { Replicated } from "../../shell/replica/Replicated.ts"
import type { ServerOptions } from "../../shell/startup/Assembly.ts"
import type { AnyMachine } from "../machine/StateMachine.ts"
import { unstableKeysOf, unstableKeysText } from "../state/unstableKeys.ts"
import { StartError } from "./options.ts"

type Guard = <R extends Pick<Replicated<never, unknown>, "reconfigure" | "status">>(replica: R) => R

const unguarded: Guard = (replica) => replica

const refusingSecondMember = (reason: string): Guard => (replica) => ({
  ...replica,
  reconfigure: Effect.fnUntraced(function*(wish: Wish): Effect.fn.Return<Changed> {
    const members = Members((yield* replica.status).configuration)
    const addsSecond = members.length === 1 && [...wish.voters, ...wish.learners].some((one) => one !== members[0])
    return addsSecond ? { type: "refused", reason } : yield* replica.reconfigure(wish)
  })
})

/**
 * Refuses a start with peers or `join`, and returns the guard of a single server's replica. The keys of `previous` do
 * not count, so that a group can migrate them.
 */
export const keyGuard = Effect.fnUntraced(function*(
  { name, state }: AnyMachine,
  { file, id, joins }: ServerOptions
): Effect.fn.Return<Guard, StartError> {
  const keys = unstableKeysOf(state)
  if (keys.length === 0) return unguarded
  const message = `${name} is safe only on a single server: ${unstableKeysText(keys)}`
  const isCertain = keys.some((key) => key.isCertain)
  if (isCertain && (joins === true || file.addresses.size > 1)) return yield* new StartError({ message })
  yield* Effect.annotateLogs(Effect.logWarning(message), { server: id })
  return isCertain ? refusingSecondMember(message) : unguarded
})
