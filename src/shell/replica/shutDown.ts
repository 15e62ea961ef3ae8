/** The orderly end of a replica. It accepts no more input, and persists, sends and replies to what it has accepted. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { IsQuorum } from "../../raft/Server.ts"
import type { Parts } from "./Parts.ts"

/** `looping`: the fiber of the loop. */
export const shutDown = <State, Request, Reply>(
  { core, loop, mailbox, refusals, supervisor, writer }: Parts<State, Request, Reply>,
  looping: Fiber.Fiber<void>
): Effect.Effect<unknown> =>
  Effect.suspend(() => {
    loop.stopping = true
    const { server } = core.steps
    // A sole voter commits an entry by saving it, so it can answer every client whose entry is in its log.
    return (IsQuorum(server, [server.id]) ? writer.idle : Effect.void).pipe(
      Effect.andThen(mailbox.put({ type: "stop" })),
      Effect.andThen(Fiber.await(looping)),
      Effect.andThen(writer.idle),
      // The writer never becomes idle after a disk failure.
      Effect.raceFirst(Effect.exit(supervisor.failed)),
      Effect.interruptible,
      Effect.andThen(() => {
        refusals.dismissAll(refusals.toLeader)
        return mailbox.close((input) =>
          refusals.refuse(input, writer.saved.log.lastIncludedIndex, !supervisor.hasFailed)
        )
      })
    )
  })
