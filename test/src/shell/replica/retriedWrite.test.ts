// Goal: a retry acknowledges no write that a power cut can lose. Method: a sole voter on virtual time, whose disk the test
// holds back. Without `sendWhileSaving`, such a server applies an entry, and caches its reply, before the fsync.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import type { Machine } from "../../../../src/raft/Machine.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"

/** The test adds one summand above 0, so the sum shows whether that request has been applied. */
const deduplicating: Machine<number, number, number> = {
  ...counter,
  once: {
    idOf: (summand) => summand > 0 ? String(summand) : undefined,
    replyIn: (sum, summand) => sum === summand ? sum : undefined
  }
}

test.each([false, true])(
  "a sole voter replies to a retry only after the write's fsync (sendWhileSaving: %s)",
  (sendWhileSaving) =>
    onVirtualCluster(deduplicating, { servers: ["s1"], sendWhileSaving }, function*({ leader }) {
      const { disk, replica } = yield* leader()
      const replies: Array<unknown> = []
      const write = Effect.forkChild(Effect.map(replica.ask(5), (reply) => replies.push(reply)))
      disk.closeUnsafe()
      yield* write
      yield* Effect.sleep(50)
      yield* write
      yield* Effect.sleep(50)
      const beforeFsync = [...replies]
      disk.openUnsafe()
      yield* Effect.sleep(50)

      expect(beforeFsync).toEqual([])
      expect(replies).toEqual([{ type: "replied", reply: 5 }, { type: "replied", reply: 5 }])
    })
)
