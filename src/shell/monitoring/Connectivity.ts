/**
 * Detects a server that is cut off from its peers. A server that reaches its peers but is unreachable itself has
 * healthy connections, yet never learns the leader, and its clients wait in vain.
 */
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import type { ServerId } from "../../raft/Server.ts"

/** One sample of the server's connectivity. */
export interface Contact {
  readonly leader: ServerId | null
  /** The total number of messages received from peers. */
  readonly received: number
  /** The peers to which the server has a connection. */
  readonly reaches: ReadonlyArray<ServerId>
}

/** The number of samples, one per second, for which a problem must persist: longer than any healthy election. */
const windowSeconds = 5

/** Describes the problem if this state persists; `undefined` if there is none. `at`: the address that peers dial. */
export const connectivityProblem = (samples: ReadonlyArray<Contact>, at: string): string | undefined => {
  const first = samples[0]!
  const last = samples.at(-1)!
  const reached = first.reaches.filter((id) => samples.every(({ reaches }) => reaches.includes(id)))
  if (reached.length > 0 && first.received === last.received) {
    return `no peer reaches this server at ${at}, although the server reaches ${
      reached.join(", ")
    }. Check the address and the firewall`
  }
  return samples.every(({ leader }) => leader === null)
    ? "this server has no leader, and cannot serve clients"
    : undefined
}

/** Logs a connectivity problem once, and again when it is over. `contact` returns the current state. */
export const watchConnectivity = (contact: Effect.Effect<Contact>, at: string): Effect.Effect<unknown> => {
  let samples: ReadonlyArray<Contact> = []
  let reported: string | undefined
  return Effect.flatMap(contact, (now) => {
    samples = [...samples, now].slice(-windowSeconds - 1)
    const problem = samples.length > windowSeconds ? connectivityProblem(samples, at) : reported
    if (problem === reported) return Effect.void
    reported = problem
    return problem === undefined
      ? Effect.logInfo("this server is in contact with its peers again")
      : Effect.logWarning(problem)
  }).pipe(Effect.repeat(Schedule.spaced("1 second")))
}
