/** Scenarios for the tokens of `leadership`, on virtual time. */
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import type { Leadership } from "../../../../src/replica/node/reading.ts"
import { adder, onVirtualNodes } from "./virtualNodes.ts"

/** The leaders, in order, of a group that is restored twice from one backup, each time after four transfers. */
export const leadersAcrossRestores = (): ReadonlyArray<Leadership> => {
  const leaders: Array<Leadership> = []
  const note = (view: Leadership): Effect.Effect<unknown> => Effect.sync(() => view.isLeader && leaders.push(view))
  onVirtualNodes(adder, function*(group) {
    for (let restores = 0;; restores++) {
      for (const { node } of group.members.values()) yield* Effect.forkScoped(Stream.runForEach(node.leadership, note))
      yield* group.elected
      if (restores === 2) return
      for (let n = 0; n < 4; n++) {
        yield* (yield* group.elected)[0].node.transferLeadership()
        yield* Effect.sleep(1000)
      }
      yield* group.restore
    }
  })
  return leaders
}

export const tokensGrow = (leaders: ReadonlyArray<Leadership>): boolean =>
  leaders.every(({ token }, n) => token! > (leaders[n - 1]?.token ?? 0))

/** The first token at a leader that has just lost its connections. */
export const tokenOfIsolatedLeader = (): number | null | undefined => {
  let token: number | null | undefined
  onVirtualNodes(adder, function*(group) {
    const [old] = yield* group.elected
    group.isolated.add(old.id)
    token = (yield* Stream.runCollect(Stream.take(old.node.leadership, 1)))[0]?.token
  })
  return token
}
