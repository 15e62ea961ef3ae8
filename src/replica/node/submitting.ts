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
import { encodeCommand } from "../machine/commands.ts"
import { decodeResponse } from "../machine/responses.ts"
import type { StateMachine } from "../machine/StateMachine.ts"
import { CommandFailed, InvalidCommand, OutcomeUnknown, Unavailable } from "./errors.ts"
import type { SubmitError } from "./errors.ts"
import { noLeader } from "./askLeader.ts"
import type { Ask } from "./forwarding.ts"
import { sessionPool } from "./SessionPool.ts"
import type { View } from "./View.ts"

/** The only server that the client knows, since `ask` finds the leader. */
const here = "the group"

export interface SubmittingOptions {
  readonly ask: Ask
  readonly view: View<unknown>
  readonly timeoutMs: number
}

export const submitting = Effect.fnUntraced(function*<State, Command, Output>(
  machine: StateMachine<State, Command, Output>,
  { ask, timeoutMs, view }: SubmittingOptions
): Effect.fn.Return<(command: Command) => Effect.Effect<Output, SubmitError>> {
  const clock = yield* Clock.Clock
  const reasonIn = (trouble: string): string => view.leader === null ? noLeader : trouble.replace(`${here}: `, "")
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

  return (command) =>
    Effect.suspend((): Effect.Effect<Output, SubmitError> => {
      if (view.stopped !== undefined) return Effect.fail(view.stopped)
      const encoded = encodeCommand(machine, command)
      if (Result.isFailure(encoded)) return Effect.fail(new InvalidCommand({ reason: encoded.failure }))
      return Effect.flatMap(perform(encoded.success, now(clock) + timeoutMs), (response) => {
        const result = decodeResponse(machine, response)
        if (Result.isSuccess(result)) return Effect.succeed(result.success)
        const { message: reason, tookEffect } = result.failure
        return Effect.fail<SubmitError>(tookEffect ? new OutcomeUnknown({ reason }) : new CommandFailed({ reason }))
      })
    })
})
