/**
 * The entry of every read: it is refused, served at once, or joins a confirmation round. `readThen` calls back, because
 * a fiber would cost as much as the rest of the read. `read` wraps it in an Effect.
 */
import * as Effect from "effect/Effect"
import type { ReadMode } from "../../client/ReadMode.ts"
import type { Answer } from "../../client/Servers.ts"
import type { Index, ServerId } from "../../raft/Server.ts"
import type { Mail } from "../Transport.ts"
import { announceCommit } from "./CommitNotices.ts"
import type { Reads } from "./Reads.ts"
import type { Readable } from "./Replicated.ts"
import type { Steps } from "./Steps.ts"
import { serveReadIndex } from "./ReadIndexMessages.ts"

export interface ReadingOptions<State> {
  readonly steps: Pick<Steps<State>, "announced" | "leader" | "server" | "take">
  readonly reads: Reads<State>
  /** Advances pending reads at once: a round may be due, or confirmed. */
  readonly proceed: () => void
  /** Schedules a turn of the loop, which advances pending reads and sends the messages of steps. */
  readonly wake: () => void
  /** Whether the server is stopping, and so starts no more reads. */
  readonly isOver: () => boolean
  /** The reply to every read while the server cannot serve reads. */
  readonly unavailable?: () => Answer<never> | undefined
  /** Absent: only the leader serves linearizable reads. */
  readonly mail: Mail["Service"] | undefined
  /** Milliseconds since the state's time. */
  readonly elapsed: (state: State) => number
  readonly life: string
}

export const reading = <State>(
  { elapsed, isOver, life, mail, proceed, reads, steps, unavailable, wake }: ReadingOptions<State>
): Pick<Readable<State, never, unknown>, "read" | "readThen"> => {
  /** The answer to a read that this server cannot serve now, if it cannot. */
  const refusalOf = (mode: ReadMode): Answer<never> | undefined => {
    return unavailable?.()
      ?? (isOver() || !reads.answers(mode) ? { type: "notLeader", leader: steps.leader } : undefined)
  }

  const readThen: Readable<State, never, unknown>["readThen"] = (mode, view, callback) => {
    const refusal = refusalOf(mode)
    if (refusal !== undefined) return callback(refusal)
    const see = (state: State, index: Index) => {
      const reply = view(state, index, elapsed(state))
      return () => callback({ type: "replied", reply })
    }
    if (!reads.ask({ mode, see, refuse: (answer) => () => callback(answer) }) || reads.isUnderWay) return
    // A single read starts its round at once. If several reads shared the latest round, this one waits for more.
    if (reads.areShared) wake()
    else proceed()
  }

  const read: Readable<State, never, unknown>["read"] = (mode, view) =>
    Effect.callback((resume) => readThen(mode, view, (answer) => resume(Effect.succeed(answer))))

  const announce = (j: ServerId, committed: Index): void => {
    if (!isOver() && announceCommit(steps, j, committed)) wake()
  }

  if (mail !== undefined) {
    const index = (callback: (index: Index | undefined) => void) =>
      readThen(
        "linearizable",
        (_, index) => index,
        (answer) => callback(answer.type === "replied" ? answer.reply : undefined)
      )
    const handleMessage = serveReadIndex({ mail, life, server: () => steps.server, reads, proceed, index, announce })
    mail.listen((message) => {
      if (!isOver()) handleMessage(message)
    })
  }
  return { read, readThen }
}
