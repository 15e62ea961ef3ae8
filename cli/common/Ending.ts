/** How a command can end. */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Runtime from "effect/Runtime"
import { exitCodes } from "./exitCodes.ts"
import type { EndingName } from "./exitCodes.ts"
import { onInterrupt } from "./signals.ts"

/** An ending other than "holds". The message, if any, is one line for stderr; results have been written already. */
export class Ending extends Data.TaggedError("Ending")<{
  readonly ending: EndingName
  readonly message: string
}> {
  override readonly [Runtime.errorExitCode] = exitCodes[this.ending]
}

export const violated = new Ending({ ending: "violated", message: "" })
export const undecided = new Ending({ ending: "undecided", message: "" })
export const badInput = (message: string) => new Ending({ ending: "badInput", message })
export const missingTool = (message: string) => new Ending({ ending: "missingTool", message })

export const interrupted = new Ending({ ending: "interrupted", message: "interrupted: the result is partial" })

/**
 * Runs long work that ends early, with what it has, when its signal is aborted: Ctrl-C then doesn't end the program
 * before the partial result is written.
 */
export const honouringInterrupts = <A, E, R>(
  work: (signal: AbortSignal) => Effect.Effect<A, E, R>
): Effect.Effect<{ readonly value: A; readonly wasInterrupted: boolean }, E, R> =>
  Effect.scoped(Effect.gen(function*() {
    const controller = new AbortController()
    yield* Effect.acquireRelease(Effect.sync(() => onInterrupt(() => controller.abort())), Effect.sync)
    const value = yield* work(controller.signal)
    return { value, wasInterrupted: controller.signal.aborted }
  }))
