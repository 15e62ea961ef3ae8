/** Chooses the path of a read: served locally, or after a confirmation from the leader. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type { Answer } from "../../client/Servers.ts"
import { HeartbeatTimeout } from "../../raft/Replication.ts"
import type { Index, ServerId } from "../../raft/Server.ts"
import type { Mail } from "../Transport.ts"
import { lookFor } from "./Reads.ts"
import type { PendingRead, Reads } from "./Reads.ts"
import type { Readable } from "./Replicated.ts"
import type { Steps } from "./Steps.ts"
import { serveReadIndex } from "./ReadIndexMessages.ts"

export interface ReadingOptions<State> {
  readonly steps: Pick<Steps<State>, "announced" | "leader" | "server" | "take">
  readonly reads: Reads<State>
  /** Advances pending reads at once: a round may be due, or confirmed. */
  readonly proceed: () => void
  /** Advances pending reads after the event loop has delivered the input that is ready. */
  readonly gather: () => void
  /** Wakes the loop, which passes a step that was taken here to the writer. */
  readonly wake: () => void
  /** Whether the server is stopping, and so starts no more reads. */
  readonly isOver: () => boolean
  /** The reply to every read while the server cannot serve reads. */
  readonly unavailable?: () => Answer<never> | undefined
  /** The members whose version lacks ReadIndex: they neither acknowledge rounds nor reply to its messages. */
  readonly older: () => ReadonlyArray<ServerId>
  /** Absent: only the leader serves linearizable reads. */
  readonly mail: Mail["Service"] | undefined
  /** Milliseconds since the state's time. */
  readonly elapsed: (state: State) => number
  readonly life: string
}

export const reading = <State>(
  { elapsed, gather, isOver, life, mail, older, proceed, reads, steps, unavailable, wake }: ReadingOptions<State>
): Pick<Readable<State, never, unknown>, "glance" | "read"> => {
  /** A single read starts its round at once. If several reads shared the latest round, this one waits for more. */
  const begin = (pending: PendingRead<State>): void => {
    const refusal = unavailable?.()
    if (refusal !== undefined) return pending.refuse(refusal)()
    if (isOver() || !reads.answers(pending.mode)) return pending.refuse({ type: "notLeader", leader: steps.leader })()
    if (!reads.ask(pending) || reads.isUnderWay) return
    if (reads.areShared) gather()
    else proceed()
  }

  const read: Readable<State, never, unknown>["read"] = (mode, look) =>
    Effect.suspend(() => {
      const olderMembers = mode === "stale" ? [] : older()
      if (olderMembers.length > 0)
        return Effect.succeed({
          type: "refused",
          reason: `the program of ${olderMembers.join(", ")} is older: only the log can be read`
        })
      const { answer, wanted: pending } = lookFor(mode, (state: State, index) => look(state, index, elapsed(state)))
      begin(pending)
      return Deferred.await(answer)
    })

  const glance: Readable<State, never, unknown>["glance"] = (mode, look, callback) => {
    const decline = () => callback(undefined)
    if (mode !== "stale" && older().length > 0) return decline()
    const see = (state: State, index: Index) => {
      const result = look(state, index, elapsed(state))
      return () => callback(result)
    }
    begin({ mode, see, refuse: () => decline })
  }

  /**
   * Sends `j` the commit index ahead of the next write or heartbeat. A peer that is not `pipelined` learns it while it
   * catches up.
   */
  const announce = (j: ServerId, committed: Index): void => {
    if (committed <= steps.announced(j) || !steps.server.pipelined.includes(j) || isOver()) return
    if (steps.take("HeartbeatTimeoutAction", HeartbeatTimeout(steps.server), [], undefined, [j])) wake()
  }

  if (mail !== undefined) {
    const index = (callback: (index: Index | undefined) => void) =>
      glance("linearizable", (_, index) => index, callback)
    const handleMessage = serveReadIndex({ mail, life, server: () => steps.server, reads, proceed, index, announce })
    mail.listen((message) => {
      if (!isOver()) handleMessage(message)
    })
  }
  return { read, glance }
}
