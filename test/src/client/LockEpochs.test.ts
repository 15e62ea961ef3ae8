// Goal: the library hands out no token from before a restore. Method: on virtual time, the state is rolled back before
// each single request of a client that takes a lock, with and without an earlier restore.
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { expect, test } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import type { Clerk } from "../../../src/client/Clerk.ts"
import { lock } from "../../../src/client/Lock.ts"
import { BeginEpoch, tokenBase } from "../../../src/kv/Epochs.ts"
import { onVirtualTime, ScriptedServers } from "./ScriptedServers.ts"

/** Two reads of keys, the ticket, the draw, the swap, and a read of the epoch. */
const requests = 6

test.each([0, 1000])(
  "a lock's token is above the new epoch, whichever request the restore precedes (earlier epoch: %i)",
  (earlier) => {
    for (let at = 0; at < requests; at++) {
      const servers = new ScriptedServers()
      if (earlier > 0) servers.kv = BeginEpoch(servers.kv, 0, earlier)
      const exit = onVirtualTime(
        servers,
        Effect.scoped(Effect.gen(function*() {
          const clerk = yield* makeClerk()
          yield* clerk.put("session", "opened")
          const backup = servers.kv
          const lost = (yield* Effect.scoped(lock(clerk, "l"))).token
          let sent = 0
          const counted = <A, E>(request: Effect.Effect<A, E>): Effect.Effect<A, E> =>
            Effect.suspend(() => {
              if (sent++ === at) servers.kv = BeginEpoch(backup, servers.decided.length, 5000)
              return request
            })
          // This client reads what the backup has, as if the first lock had not been taken yet.
          servers.kv = backup
          const slow: Clerk = {
            ...clerk,
            draw: (key) => counted(clerk.draw(key)),
            get: (key) => counted(clerk.get(key)),
            execute: (operation) => counted(clerk.execute(operation))
          }
          const held = yield* lock(slow, "l")
          return [lost < tokenBase + 5000, held.token > tokenBase + 5000, (yield* clerk.get("l")) === `${held.token}`]
        }))
      )
      expect(exit, `before request ${at}`).toEqual(Exit.succeed([true, true, true]))
    }
  }
)
