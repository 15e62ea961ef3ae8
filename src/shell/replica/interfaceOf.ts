/** Implements the interface of `Replicated.ts` on the parts of a running replica. */
import * as Cause from "effect/Cause"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type { Answer } from "../../client/Servers.ts"
import { adminCalls } from "./adminCalls.ts"
import type { Parts } from "./Parts.ts"
import { reading } from "./ReadRouting.ts"
import type { ReplicaStatus, RunningReplica } from "./Replicated.ts"
import { tell } from "./Requests.ts"
import { statusOf } from "./statusOf.ts"
import { appliedOf } from "./Subscriptions.ts"
import { kept } from "./survivorState.ts"

export const interfaceOf = <State, Request, Reply, Gauges extends string>(
  parts: Parts<State, Request, Reply>
): RunningReplica<State, Request, Reply, Gauges> => {
  const { core, disk, loop, mailbox, output, refusals, rounds, supervisor, transport } = parts
  const { admission, clock, commitNotices, life, machine, reads, requests, steps, subscriptions } = core

  /** Reads the state in mailbox order, and returns the result once that state is durable. */
  const readDurable = <A>(view: () => A): Effect.Effect<A> =>
    Effect.suspend(() => {
      const answer = Deferred.makeUnsafe<A>()
      return mailbox.call({ type: "read", read: () => tell(answer, view()) }, answer)
    })

  return {
    id: steps.server.id,
    ask: (request, timeoutMs) =>
      Effect.suspend((): Effect.Effect<Answer<Reply>> => {
        if (loop.stopping) return Effect.succeed(refusals.toLeader)
        if (disk.isStalled) return Effect.succeed(refusals.stalled)
        const answer = Deferred.makeUnsafe<Answer<Reply>>()
        if (timeoutMs !== undefined) requests.patience.wait(answer, timeoutMs)
        return mailbox.call({ type: "request", request, answer }, answer)
      }),
    ...reading({
      ...rounds,
      steps,
      reads,
      life,
      wake: mailbox.wake,
      mail: transport.mail,
      isOver: () => loop.stopping,
      unavailable: () => disk.isStalled ? refusals.stalled : steps.isRestoring ? refusals.restoring : undefined,
      elapsed: (state) => clock.elapsed(state),
      older: () => transport.understood?.("members") ?? []
    }),
    applied: readDurable(() => appliedOf(steps)),
    kept: readDurable(() => kept(machine, steps.server, appliedOf(steps))),
    status: Effect.sync(() => statusOf(parts) as ReplicaStatus & Readonly<Record<Gauges, number>>),
    ...adminCalls(parts),
    removed: output.removed,
    subscribe: (listener, options) => {
      const unsubscribe = subscriptions.add(listener, appliedOf(steps))
      const release = options?.isPrompt === true ? commitNotices.want() : undefined
      return () => {
        unsubscribe()
        release?.()
      }
    },
    onApplied: (listener) => void loop.onApplied.push(listener),
    refuseWrites: (reason) => void (admission.closed = reason),
    fail: (error) => supervisor.fail(Cause.die(error)),
    failed: supervisor.failed
  }
}
