// Goal: only a connection that has subscribed gets a wake-up, and never before the reply that announces it.
import * as Effect from "effect/Effect"
import { test } from "vitest"
import type { Answer } from "../../../../src/client/Servers.ts"
import { runDialogue } from "./dialogue.ts"
import { memoryReplica, testServer } from "./fakes.ts"

test("a connection is woken between LOCKSTEP.WAKEUPS and RESET, and polls otherwise", () => {
  const queued: Answer = {
    type: "busy",
    locked: true,
    retryAfterMs: 3,
    wakeUp: { timeoutMs: 50, listen: (wake) => wake() }
  }
  const write = "LOCKSTEP.DO 1 1 1 put k v"
  const polls = [write, "-BUSY LOCKED 3 ms until the retry; not taken, others wait for the keys"] as const
  return runDialogue(
    [
      polls,
      ["LOCKSTEP.WAKEUPS", "+OK"],
      [write, "-BUSY LOCKED 50 WAKE 1 | >2 | $4 | wake | :1"],
      ["RESET", "+RESET"],
      polls
    ],
    testServer(undefined, memoryReplica(), { ...memoryReplica(), ask: () => Effect.succeed(queued) })
  )
})
