// Goal: a closing node waits for its calls, but only up to a timeout. Method: three servers on virtual time.
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, it } from "vitest"
import { adder, onVirtualNodes } from "./virtualNodes.ts"

it.each([
  { delays: [100], outcome: { success: 1 }, closingMs: 150 },
  { delays: [], outcome: { failure: { _tag: "OutcomeUnknown" } }, closingMs: 5000 }
])(
  "closing takes $closingMs ms if forwarded messages arrive after $delays",
  ({ closingMs, delays, outcome }) =>
    onVirtualNodes(adder, function*(group) {
      const { close, node } = (yield* group.elected)[1]!
      yield* node.submit(0)
      group.copies = () => delays
      const call = yield* Effect.forkScoped(Effect.result(node.submit(1)))
      // An interrupted call is no longer in flight.
      yield* Effect.timeoutOption(node.submit(0), 50)
      const before = yield* Clock.currentTimeMillis
      yield* close
      expect((yield* Clock.currentTimeMillis) - before).toBeCloseTo(closingMs, -2)
      expect(yield* Fiber.join(call)).toMatchObject(outcome)
    }, { drainTimeout: undefined })
)
