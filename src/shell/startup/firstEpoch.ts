/**
 * The epoch of a new cluster (`src/kv/Epochs.ts`). A leader whose state was never used commits the entry of a restore
 * before any request. The servers cannot write that entry in advance, as restored servers do: a founder that starts
 * late would outrank the entries that an earlier version has committed in its first terms.
 *
 * Reads wait for the entry, on a follower for at most `electionTimeout.max`. A user's machine needs no first epoch,
 * because its sessions end with their servers.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"
import { patiently } from "../../client/Servers.ts"
import type { Answer } from "../../client/Servers.ts"
import { epochAt, restoredEntry } from "../../kv/Epochs.ts"
import type { Machine } from "../../raft/Machine.ts"
import type { Index, ServerId } from "../../raft/Server.ts"
import type { Configuration } from "../Configuration.ts"
import { replicate } from "../replica/Replica.ts"
import type { RunningReplica } from "../replica/Replica.ts"
import type { Storage, StorageError } from "../Storage.ts"
import { scopedTaskRunner } from "../../wire/Tasks.ts"
import type { Transport } from "../Transport.ts"

/** `replicate`, where requests and reads wait until a new state has its epoch. */
export const replicateWithEpoch = Effect.fnUntraced(function*<State, Request, Reply, Gauges extends string>(
  machine: Machine<State, Request, Reply, Gauges>,
  id: ServerId,
  configuration: Configuration
): Effect.fn.Return<RunningReplica<State, Request, Reply, Gauges>, StorageError, Scope.Scope | Storage | Transport> {
  if (machine.firstEpoch === undefined) return yield* replicate(machine, id, configuration)
  const { isDue, placeholder } = machine.firstEpoch
  const [clock, fork] = [yield* Clock.Clock, yield* scopedTaskRunner("first epoch")]
  const settled = Latch.makeUnsafe(false)
  let isSettled = false
  const awaitsEpoch = (state: State): boolean => {
    if (isSettled) return false
    isSettled = !isDue(state)
    if (isSettled) settled.openUnsafe()
    return !isSettled
  }
  // A leader encodes only after it has applied all earlier terms (T2), so a used cluster never looks new here.
  const encode: typeof machine.encode = (request, elapsed, state) =>
    request === placeholder && awaitsEpoch(state)
      ? restoredEntry(epochAt(clock.currentTimeMillisUnsafe()))
      : machine.encode(request, elapsed, state)
  const replica = yield* replicate({ ...machine, encode }, id, configuration)
  replica.onApplied((_, state) => awaitsEpoch(state))

  /** Callers share the proposal in flight, because a second entry would be a second epoch. */
  let proposal: Fiber.Fiber<Answer<Reply>> | undefined
  const propose = Effect.suspend(() => {
    if (proposal === undefined || proposal.pollUnsafe() !== undefined) proposal = fork(replica.ask(placeholder))
    return Effect.catchCause(Fiber.join(proposal), () => Effect.succeed({ type: "notLeader", leader: null } as const))
  })

  /** A follower waits only once at each index, so its reads end even if the leader commits no epoch. */
  let waitedAt: Index | undefined
  const wait = Effect.fnUntraced(function*(index: Index) {
    yield* Effect.yieldNow
    const { role } = yield* replica.status
    if (role === "leader" && !isSettled) yield* propose
    yield* Effect.timeoutOption(settled.await, configuration.electionTimeout.max)
    if (role !== "leader") waitedAt = index
    // The latch opens in the middle of the replica's turn.
    yield* Effect.yieldNow
  })

  const readThen: typeof replica.readThen = (mode, view, callback) => {
    if (isSettled || mode === "stale") return replica.readThen(mode, view, callback)
    replica.readThen(mode, (state, index, elapsed) => {
      if (!awaitsEpoch(state) || index === waitedAt) return { seen: view(state, index, elapsed) }
      return index
    }, (answer) => {
      if (answer.type !== "replied") callback(answer)
      else if (typeof answer.reply !== "number") callback({ type: "replied", reply: answer.reply.seen })
      else fork(wait(answer.reply)).addObserver(() => readThen(mode, view, callback))
    })
  }

  // A new leader's own read leads to the proposal, for which its followers' reads wait.
  const unsubscribe = replica.subscribe(({ leader, state }) => {
    if (!awaitsEpoch(state)) unsubscribe()
    else if (leader === id) fork(Effect.map(Effect.yieldNow, () => readThen("linearizable", () => {}, () => {})))
  })

  return {
    ...replica,
    readThen,
    read: (mode, view) => Effect.callback((resume) => readThen(mode, view, (answer) => resume(Effect.succeed(answer)))),
    ask: (request, timeoutMs) => {
      const asked = replica.ask(request, timeoutMs)
      if (isSettled) return asked
      const afterEpoch = Effect.flatMap(propose, (refusal) => isSettled ? asked : Effect.succeed(refusal))
      return timeoutMs === undefined ? afterEpoch : patiently(afterEpoch, timeoutMs)
    }
  }
})
