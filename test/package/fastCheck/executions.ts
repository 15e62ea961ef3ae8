/** `executions` generates executions of the example's protocol, and shrinks one that fails. */
import * as fc from "fast-check"
import { executions } from "lockstep/protocol"
import assert from "node:assert/strict"
import lease from "./twin.ts"

const check = (holds: (length: number) => boolean): Promise<void> =>
  fc.assert(fc.asyncProperty(executions(lease), async ({ length }) => holds(length)), { seed: 1 })

await check((length) => length > 0)

const failing: Array<number> = []
const isShort = (length: number): boolean => {
  if (length >= 3) failing.push(length)
  return length < 3
}
await assert.rejects(check(isShort), /Shrunk [1-9]/)
assert.equal(failing.at(-1), 3)
