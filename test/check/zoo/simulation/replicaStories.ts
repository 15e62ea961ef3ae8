/**
 * Stories that `simulate` does not draw: rollbacks, restores, and a refusal that ends. `replicaStories.ts '"NAME"'`
 * prints the outcome of one as JSON, for a process that has loaded a mutant.
 */
import * as Effect from "effect/Effect"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { programOf } from "../../../../src/replica/machine/descriptions.ts"
import { Same } from "../../../../src/replica/machine/Versions.ts"
import { roundMs } from "../../../../src/replica/versions/Surveyor.ts"
import { leadersAcrossRestores, tokenOfIsolatedLeader, tokensGrow } from "../../../src/replica/node/tokens.ts"
import { adder, onVirtualNodes } from "../../../src/replica/node/virtualNodes.ts"
import { onGroup } from "../../../src/replica/versions/group.ts"
import { statesBesideEmptyServer, servingWithoutOldestVersion } from "../../../src/replica/versions/prices.ts"
import { book, v1, v2 } from "../../../src/replica/versions/seats.ts"

/** Only the survey guards a new command Schema under the same version. A rehearsal would hide its bugs. */
const changed = defineMachine({ ...v2, version: 1 })

/** Whether the group has moved after s3 has reported the changed program with this delay, and was rolled back. */
const hasMovedAfterRollback = (delayMs: number): boolean | undefined => {
  let hasMoved: boolean | undefined
  onGroup(v1, function*(group) {
    yield* group.submit(book("1A"))
    yield* group.start("s1", changed)
    yield* group.lead("s1")
    group.letterDelay = ({ source }) => source === "s3" ? delayMs : 1
    yield* group.start("s3", changed)
    yield* Effect.sleep(roundMs)
    group.letterDelay = ({ source }) => source === "s3" ? Infinity : 1
    yield* group.start("s3", v1)
    yield* Effect.sleep(2 * roundMs)
    yield* group.start("s2", changed)
    yield* Effect.sleep(3 * roundMs)
    hasMoved = Same((yield* (yield* group.leader).applied).state.program, programOf(changed))
  })
  return hasMoved
}

/** The sum after a command of 10 was refused at the leader, and a copy of it came later. */
const sumAfterRefusal = (): number | undefined => {
  let sum: number | undefined
  onVirtualNodes(adder, function*(group) {
    const [leader, follower] = yield* group.elected
    yield* follower!.node.submit(1)
    group.copies = () => [1, 500]
    leader.replica.refuseWrites("not now")
    yield* Effect.flip(follower!.node.submit(10))
    leader.replica.refuseWrites(undefined)
    yield* Effect.sleep(1000)
    sum = yield* follower!.node.read((state) => state)
  })
  return sum
}

export const stories = {
  "early report": () => hasMovedAfterRollback(1),
  "late report": () => hasMovedAfterRollback(4 * roundMs),
  "late copy": sumAfterRefusal,
  "restores": () => tokensGrow(leadersAcrossRestores()),
  "isolated leader": tokenOfIsolatedLeader,
  "empty server": statesBesideEmptyServer,
  "deleted oldestVersion": servingWithoutOldestVersion
}

if (process.argv[1] === import.meta.filename) {
  console.log(JSON.stringify(stories[JSON.parse(process.argv[2]!) as keyof typeof stories]()))
}
