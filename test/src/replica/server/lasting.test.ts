// Goal: a call that was built before the replica started reaches the replica when it is run again, as by a retry.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { Lasting } from "../../../../src/replica/server/lasting.ts"

const replicaOf = (answer: string) => {
  const call = () => Effect.succeed(answer)
  return { ask: call, read: call, reconfigure: call, transfer: call, subscribe: () => {} }
}

test.each(["ask", "read", "reconfigure", "transfer"])("each run of %s asks the present replica", (name) => {
  const lasting = new Lasting({ replica: replicaOf("waits") })
  const call = lasting.server.replica[name]()
  expect(Effect.runSync(call)).not.toBe("runs")
  const replica = replicaOf("runs")
  lasting.restart({ replica })
  Effect.runSync(lasting.attach(Effect.succeed(replica)))
  expect(Effect.runSync(call)).toBe("runs")
})
