/** Commands: checked against their Schema, and put to the leader in the store's own client sessions. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Result from "effect/Result"
import { performerOn, usualSessionTimeout } from "../../client/Clerk.ts"
import type { Operations } from "../../client/Clerk.ts"
import { leaderOf } from "../../client/Leader.ts"
import type { ServerId } from "../../raft/Server.ts"
import { now } from "../../wire/Timer.ts"
import { encodeCommand, misreads } from "../machine/commands.ts"
import type { Hosted } from "../machine/Hosted.ts"
import { lineageOf } from "../machine/lineage.ts"
import { decodeResponse } from "../machine/responses.ts"
import type { StateMachine } from "../machine/StateMachine.ts"
import { collectThrows } from "../machine/throws.ts"
import type { Throws } from "../machine/throws.ts"
import { CommandFailed, InvalidCommand, OutcomeUnknown, Unavailable } from "./errors.ts"
import type { SubmitError } from "./errors.ts"
import { noLeader } from "./askLeader.ts"
import type { Ask } from "./forwarding.ts"
import { sessionPool } from "./SessionPool.ts"
import type { View } from "./View.ts"

/** The only server that the client knows, since `ask` finds the leader. */
const here = "the group"

/** How long a failed command waits for this server to apply it, which gives the error its `cause`. */
const causeTimeoutMs = 1000

export interface SubmittingOptions {
  readonly ask: Ask
  readonly view: View<Hosted<unknown>>
  readonly timeoutMs: number
}

export const submitting = Effect.fnUntraced(function*<State, Command, Output>(
  machine: StateMachine<State, Command, Output>,
  { ask, timeoutMs, view }: SubmittingOptions
): Effect.fn.Return<(command: Command) => Effect.Effect<Output, SubmitError>> {
  const clock = yield* Clock.Clock
  const reasonIn = (trouble: string): string => view.leader === null ? noLeader : trouble.replaceAll(`${here}: `, "")
  const errors: Operations<string, SubmitError> = {
    isRead: () => false,
    notDone: (_, trouble) => view.stopped ?? new Unavailable({ reason: reasonIn(trouble) }),
    unknown: (_, trouble) =>
      view.stopped === undefined
        ? new OutcomeUnknown({ reason: reasonIn(trouble) })
        : new OutcomeUnknown({ reason: view.stopped.reason, cause: view.stopped }),
    expired: () => new OutcomeUnknown({ reason: "the session expired, so the command can no longer take effect" })
  }
  const servers = { ids: [here], ask: (_: ServerId, ...attempt: Parameters<Ask>) => ask(...attempt) }
  const leader = leaderOf<string>(servers, clock, yield* Random.Random, here)
  const perform = sessionPool(() => performerOn(errors, leader, clock, usualSessionTimeout))

  const waitFor = (isDone: () => boolean, deadline: number): Effect.Effect<unknown> =>
    isDone()
      ? Effect.void
      : Effect.timeoutOption(view.until(() => isDone() || view.stopped), Math.max(0, deadline - now(clock)))

  const send = (text: string, deadline: number): Effect.Effect<Output, SubmitError> => {
    const throws: Throws = new Map()
    const stopCollecting = collectThrows(machine, text, throws)
    return Effect.flatMap(perform(text, deadline), (response): Effect.Effect<Output, SubmitError> => {
      const result = decodeResponse(machine, response)
      if (Result.isSuccess(result)) return Effect.succeed(result.success)
      const { message: reason, tookEffect } = result.failure
      if (tookEffect) return Effect.fail(new OutcomeUnknown({ reason }))
      return Effect.flatMap(
        waitFor(() => throws.has(String(response)), Math.min(deadline, now(clock) + causeTimeoutMs)),
        () => Effect.fail(new CommandFailed({ reason, cause: throws.get(String(response)) }))
      )
    }).pipe(Effect.ensuring(Effect.sync(stopCollecting)))
  }

  const predecessors = lineageOf(machine).slice(0, -1)
  const hasMoved = (): boolean => view.applied?.state.program?.version === machine.version
  const misread = `the previous version would read another command: upgrade all members to version ${machine.version}`

  return (command) =>
    Effect.suspend((): Effect.Effect<Output, SubmitError> => {
      if (view.stopped !== undefined) return Effect.fail(view.stopped)
      const encoded = encodeCommand(machine, command)
      if (Result.isFailure(encoded)) return Effect.fail(new InvalidCommand({ reason: encoded.failure }))
      const [text, deadline] = [encoded.success, now(clock) + timeoutMs]
      if (hasMoved() || !predecessors.some((old) => misreads(old, text, command))) return send(text, deadline)
      return Effect.flatMap(
        waitFor(hasMoved, deadline),
        () => hasMoved() ? send(text, deadline) : Effect.fail(view.stopped ?? new Unavailable({ reason: misread }))
      )
    })
})
