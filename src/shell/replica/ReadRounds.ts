/** Drives the confirmation rounds of reads, within the turns of the loop and between them. */
import * as Effect from "effect/Effect"
import * as Scheduler from "effect/Scheduler"
import type { Mail } from "../Transport.ts"
import type { Core } from "./Core.ts"
import { readIndexSender } from "./ReadIndexMessages.ts"

export interface ReadRounds {
  /** Sends the requests of a round that has begun, or lets the next round gather more reads. */
  readonly send: () => void
  /** Advances pending reads at once, without a turn of the loop. */
  readonly proceed: () => void
  /** Advances pending reads after the event loop has delivered the input that is ready, which may be more reads. */
  readonly gather: () => void
}

/** `wake` schedules a turn of the loop. */
export const makeReadRounds = Effect.fnUntraced(function*<State>(
  { life, reads, steps }: Pick<Core<State, never, never>, "life" | "reads" | "steps">,
  mail: Mail["Service"] | undefined,
  wake: () => void
): Effect.fn.Return<ReadRounds> {
  const dispatcher = (yield* Scheduler.Scheduler).makeDispatcher()
  let isGathering = false

  const send = (): void => {
    const outgoing = reads.questions()
    if (mail !== undefined && outgoing.length > 0) {
      readIndexSender(mail, life, outgoing)
      // Polling is for a single client: many clients keep the process awake anyway, and need the CPU.
      if (!reads.areShared) mail.poll?.(() => reads.isUnderWay)
    }
    if (reads.gathers) gather()
  }

  const proceed = (): void => {
    reads.proceed()
    send()
    if (steps.isWaiting) wake()
  }

  const gather = (): void => {
    if (isGathering) return
    isGathering = true
    dispatcher.scheduleTask(() => {
      isGathering = false
      proceed()
    }, 0)
  }

  return { send, proceed, gather }
})
