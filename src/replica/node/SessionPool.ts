/** Spreads concurrent commands over client sessions, since the servers keep a limited number of replies for each. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type { Perform } from "../../client/Clerk.ts"

const commandsPerSession = 64

/** Further commands wait, in the order of their calls. */
export const maxInFlight = 16 * commandsPerSession

interface Session<E> {
  readonly perform: Perform<string, E>
  inFlight: number
}

/** A command's place in a session. `session` is `undefined` while the command waits. */
interface Place<E> {
  session: Session<E> | undefined
  granted?: Deferred.Deferred<void>
}

/** Deadlines must not decrease from call to call: a command then waits only for commands that end before it must. */
export const sessionPool = <E>(makePerformer: () => Perform<string, E>): Perform<string, E> => {
  const sessions: Array<Session<E>> = []
  const waiting = new Set<Place<E>>()
  /** Follows the changes of the set. A new iterator for each command would scan all deleted entries again. */
  const queue = waiting.values()

  const take = (): Place<E> => {
    let session = sessions.find(({ inFlight }) => inFlight < commandsPerSession)
    if (session === undefined && sessions.length * commandsPerSession < maxInFlight)
      sessions.push(session = { perform: makePerformer(), inFlight: 0 })
    if (session !== undefined) {
      session.inFlight++
      return { session }
    }
    const place: Place<E> = { session, granted: Deferred.makeUnsafe() }
    waiting.add(place)
    return place
  }

  const release = (place: Place<E>): void => {
    if (place.session === undefined) return void waiting.delete(place)
    if (waiting.size === 0) return void place.session.inFlight--
    const next = queue.next().value!
    waiting.delete(next)
    next.session = place.session
    Deferred.doneUnsafe(next.granted!, Effect.void)
  }

  return (command, deadline) =>
    Effect.acquireUseRelease(
      Effect.sync(take),
      (place) => {
        const perform = Effect.suspend(() => place.session!.perform(command, deadline))
        if (place.granted === undefined) return perform
        // Without the yield, a long queue of commands that fail at once would unwind on one stack.
        return Deferred.await(place.granted).pipe(Effect.andThen(Effect.yieldNow), Effect.andThen(perform))
      },
      (place) => Effect.sync(() => release(place))
    )
}
