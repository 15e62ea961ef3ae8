/** All clients die at the same moment, and so does a server that has stopped reading. The others must come to rest. */
import * as Effect from "effect/Effect"
import { awaitRest } from "./AtRest.ts"
import type { Stage } from "./Stage.ts"

export const vanishTogether = Effect.fnUntraced(function*(stage: Stage) {
  const { clients, world } = stage
  const canSpare = [...world.logs.values()].every((members) => members.length >= 3)
  const hung = canSpare ? [world.chance.pick(world.ids)] : []
  for (const id of hung) world.pause(id)
  yield* clients.vanishTogether(world.chance.between(200, 900))
  for (const id of hung) world.crash(id, "kill")
  yield* awaitRest(stage)
  for (const id of hung) world.start(id)
})
