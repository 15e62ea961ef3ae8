/** An operator's calls to a replica: a snapshot, a change of members, and a transfer of leadership. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type { Index, ServerId } from "../../raft/Server.ts"
import type { ChangeResult } from "./MembershipStatus.ts"
import type { Parts } from "./Parts.ts"
import type { Replicated } from "./Replicated.ts"

export const adminCalls = <State, Request, Reply>(
  { core: { steps }, disk, loop, mailbox, refusals, transport }: Parts<State, Request, Reply>
): Pick<Replicated<Request, Reply>, "reconfigure" | "snapshot" | "transfer"> => {
  /** The members whose version supports neither membership changes nor leadership transfer. */
  const older = (): ReadonlyArray<ServerId> => transport.understood?.("members") ?? []

  const whileLeading = (
    change: (answer: Deferred.Deferred<ChangeResult>) => Effect.Effect<ChangeResult>
  ): Effect.Effect<ChangeResult> =>
    Effect.suspend(() => {
      if (disk.isStalled) return Effect.succeed(refusals.toOther)
      if (loop.stopping || steps.server.role !== "leader") return Effect.succeed(refusals.toLeader)
      return change(Deferred.makeUnsafe())
    })

  return {
    snapshot: Effect.suspend(() => {
      const answer = Deferred.makeUnsafe<Index>()
      return mailbox.call({ type: "snapshot", answer }, answer)
    }),
    reconfigure: (wish) =>
      whileLeading((answer) => {
        const outdated = older().filter((j) => steps.server.members.includes(j))
        if (outdated.length === 0) return mailbox.call({ type: "reconfigure", wish, answer }, answer)
        const reason = `${outdated.join(", ")} can't change members yet: upgrade all servers first`
        return Effect.succeed({ type: "refused", reason })
      }),
    transfer: (to) => whileLeading((answer) => mailbox.call({ type: "transfer", to, older: older(), answer }, answer))
  }
}
