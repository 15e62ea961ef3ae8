// Goal: a replica ends with its scope, also if an interrupted fiber closes that scope and cannot wait for the disk.
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import { expect, test } from "vitest"
import { standaloneFile } from "../../../../src/replica/server/standalone.ts"
import { Replica } from "../../../../src/shell/replica/Replica.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"

test("a replica whose owner is interrupted serves no more reads", () => {
  const answer = runVirtually(Effect.gen(function*() {
    const { configuration } = yield* standaloneFile
    const services = [layerMemory([]), Layer.succeed(Transport, { send() {}, listen() {} })] as const
    const started = Deferred.makeUnsafe<Replica["Service"]>()
    const owner = yield* Replica.use((replica) => Deferred.succeed(started, replica)).pipe(
      Effect.andThen(Effect.never),
      Effect.provide(Layer.provide(Replica.layer("s1", configuration), services)),
      Effect.forkChild
    )
    const replica = yield* Deferred.await(started)
    yield* Effect.sleep(3 * configuration.electionTimeout.max)
    yield* Fiber.interrupt(owner)
    return yield* replica.read!("linearizable", (_, index) => index)
  }))
  expect(answer.type).toBe("notLeader")
})
