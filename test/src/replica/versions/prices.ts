/** Versions of a machine that stores a price, and scenarios for `oldestVersion` on virtual time. */
import * as Schema from "effect/Schema"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { founders, onGroup } from "./group.ts"

const price = { name: "price", state: Schema.Int, command: Schema.Int, initial: 0, apply: (_, n) => [n, null] }

export const euros = defineMachine({ ...price, version: 1 })

/** Its migration has been deleted. */
export const cents = defineMachine({ ...price, version: 2 })

/** It needs no migration. */
export const unconverted = defineMachine({ ...price, version: 2, oldestVersion: 1 })

/** The versions and states at the running servers, after an empty server with `cents` has met a group with 12 euros. */
export const statesBesideEmptyServer = (): unknown => {
  let states: unknown
  onGroup(euros, function*(group) {
    yield* group.stop("s3")
    yield* group.submit(12)
    yield* group.start("s3", cents)
    states = yield* group.settled(3000)
  })
  return states
}

/** The servers that have the price after a move without `previous`, a crash, and the deletion of `oldestVersion`. */
export const servingWithoutOldestVersion = (): number => {
  let serving = 0
  onGroup(euros, function*(group) {
    yield* group.submit(12)
    for (const machine of [unconverted, cents]) {
      for (const id of founders) yield* group.start(id, machine)
      serving = (yield* group.settled(5000)).filter(([version, data]) => version === 2 && data === 12).length
    }
  })
  return serving
}
