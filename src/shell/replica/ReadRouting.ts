/** Chooses the path of a read: served locally, or after a confirmation from the leader. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type { Answer } from "../../client/Servers.ts"
import { HeartbeatTimeout } from "../../raft/Replication.ts"
import type { Index, ServerId } from "../../raft/Server.ts"
import type { Mail } from "../Transport.ts"
import { lookFor } from "./Reads.ts"
import type { Look, Reads } from "./Reads.ts"
import type { Readable } from "./Replicated.ts"
import type { Steps } from "./Steps.ts"
import { serveReadIndex } from "./ReadIndexMessages.ts"

export interface ReadingOptions<State> {
  readonly steps: Pick<Steps<State>, "announced" | "leader" | "server" | "take">
  readonly reads: Reads<State>
  /** Lets reads go on at once: one may begin its round, or have been confirmed. */
  readonly proceed: () => void
  /** The same, after what comes in meanwhile. */
  readonly gather: () => void
  /** A step was taken here, and is to be carried out. */
  readonly wake: () => void
  /** The server ends, and no read begins any more. */
  readonly isOver: () => boolean
  /** The reply to every read while the server cannot serve reads. */
  readonly unavailable?: () => Answer<never> | undefined
  /** Members whose programs know nothing of such reads: they answer no rounds, and have nothing to say of them. */
  readonly older: () => ReadonlyArray<ServerId>
  /** Absent: only the leader answers. */
  readonly mail: Mail["Service"] | undefined
  /** Milliseconds since the state's time. */
  readonly elapsed: (state: State) => number
  readonly life: string
}

export const reading = <State>(
  { elapsed, gather, isOver, life, mail, older, proceed, reads, steps, unavailable, wake }: ReadingOptions<State>
): Pick<Readable<State, never, unknown>, "glance" | "read"> => {
  /** Who is alone waits for nobody; where several shared the latest round, more are likely to come. */
  const begin = (wanted: Look<State>): void => {
    const refusal = unavailable?.()
    if (refusal !== undefined) return wanted.refuse(refusal)()
    if (isOver() || !reads.answers(wanted.mode)) return wanted.refuse({ type: "notLeader", leader: steps.leader })()
    if (!reads.ask(wanted) || reads.isUnderWay) return
    if (reads.areShared) gather()
    else proceed()
  }

  const read: Readable<State, never, unknown>["read"] = (mode, look) =>
    Effect.suspend(() => {
      const found = mode === "stale" ? [] : older()
      if (found.length > 0) return Effect.succeed({ type: "refused", reason: `the program of ${found.join(", ")} is older: only the log can be read` })
      const { answer, wanted } = lookFor(mode, (state: State, index) => look(state, index, elapsed(state)))
      begin(wanted)
      return Deferred.await(answer)
    })

  const glance: Readable<State, never, unknown>["glance"] = (mode, look, tell) => {
    const nothing = () => tell(undefined)
    if (mode !== "stale" && older().length > 0) return nothing()
    const see = (state: State, index: Index) => {
      const seen = look(state, index, elapsed(state))
      return () => tell(seen)
    }
    begin({ mode, see, refuse: () => nothing })
  }

  /** Else `j` would learn it from the next write or heartbeat. One that isn't `pipelined` has yet to catch up, and learns it by that. */
  const announce = (j: ServerId, committed: Index): void => {
    if (committed <= steps.announced(j) || !steps.server.pipelined.includes(j) || isOver()) return
    if (steps.take("HeartbeatTimeoutAction", HeartbeatTimeout(steps.server), [], undefined, [j])) wake()
  }

  if (mail !== undefined) {
    const index = (tell: (index: Index | undefined) => void) => glance("linearizable", (_, index) => index, tell)
    const hear = serveReadIndex({ mail, life, server: () => steps.server, reads, proceed, index, announce })
    mail.listen((letter) => {
      if (!isOver()) hear(letter)
    })
  }
  return { read, glance }
}
