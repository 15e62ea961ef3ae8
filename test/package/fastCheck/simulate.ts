/** `simulate` passes an upgrade, and shrinks a violation. Neither an error nor an early end is a success. */
import { Schema } from "effect"
import * as fc from "fast-check"
import { defineMachine, simulate, SimulationError } from "lockstep/replica"
import assert from "node:assert/strict"

const shape = { name: "counter", state: Schema.Int, command: Schema.Int, initial: 0 }
const apply = (sum: number, by: number): readonly [number, number] => [sum + by, sum + by]
const first = defineMachine({ ...shape, version: 1, apply })
const second = defineMachine({ ...shape, version: 2, previous: first, apply })
const options = { commands: fc.constant(1), seed: 1 }

assert.equal((await simulate(second, options)).runs, 20)

await assert.rejects(simulate(first, { ...options, invariants: { isSmall: (sum) => sum < 3 } }), (error: Error) => {
  assert(error instanceof SimulationError, error)
  assert.equal(error.message.match(/\(index /g)?.length, 3, error.message)
  return true
})

const broken = options.commands.map((): number => assert.fail("broken arbitrary"))
await assert.rejects(simulate(first, { ...options, commands: broken }), /broken arbitrary/)
await assert.rejects(simulate(second, { ...options, commands: fc.constant(0.5) }), /accepts none of the generated/)
await assert.rejects(simulate(first, { ...options, signal: AbortSignal.abort() }), SimulationError)
