/** PipelineOrder: a pipeline on keys that no other client uses has the replies of its commands, run one by one. */
import * as Effect from "effect/Effect"
import type { Words } from "./Model.ts"
import type { RedisClient } from "./RedisClient.ts"
import type { SystemWorld } from "./SystemWorld.ts"

const appends = 12

/** `keys` are absent, and are deleted again. */
export const checkPipelineOrder = Effect.fnUntraced(function*(
  world: SystemWorld,
  client: RedisClient,
  keys: ReadonlyArray<string>
) {
  const { chance, now: from } = world
  const commands = Array.from({ length: appends }, (_, n): ReadonlyArray<Words> => [
    ["APPEND", chance.pick(keys), (10 + n).toString(36)],
    ...chance.percent(30) ? [["GET", chance.pick(keys)]] : []
  ]).flat().concat(keys.flatMap((key) => [["GET", key], ["DEL", key]]))
  const outcomes = yield* client.pipeline(commands)
  if (world.restores.some((at) => at >= from)) return
  // Each command appends a letter of its own, so this holds even after an unknown outcome.
  const repeated = outcomes.find((one) =>
    one.type === "done" && typeof one.output === "string" && /(.).*\1/.test(one.output)
  )
  if (repeated?.type === "done") return world.violate("PipelineOrder", `an APPEND has run twice: ${repeated.output}`)
  const values = new Map<string, string>()
  for (const [n, outcome] of outcomes.entries()) {
    // Such a write may take effect at any later time.
    if (outcome.type === "unknown") return
    if (outcome.type === "refused") continue
    const [name, key, tail] = commands[n] as [string, string, string]
    if (name === "APPEND") values.set(key, (values.get(key) ?? "") + tail)
    const value = values.get(key)
    const expected = name === "APPEND" ? value!.length : name === "GET" ? value ?? null : Number(values.delete(key))
    if (outcome.output === expected) continue
    const sent = commands.slice(0, n + 1).join("; ")
    return world.violate("PipelineOrder", `${sent}: expected ${expected}, and got ${JSON.stringify(outcome.output)}`)
  }
  world.happens("pipelines")
})
