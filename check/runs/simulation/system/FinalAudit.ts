/**
 * The end of a run: once all faults are over, the cluster must be able to finish everything.
 *
 * A client reads every key. The run's latest backup is then restored, unless that has happened already, and the client
 * reads every key again. Finally the client deletes every key.
 */
import * as Effect from "effect/Effect"
import * as Table from "../../../../src/kv/Table.ts"
import type { Outcome } from "./History.ts"
import { lockNames } from "./LockUsers.ts"
import { heldKeys } from "./Monitor.ts"
import { settle } from "./Operator.ts"
import type { RedisClient } from "./RedisClient.ts"
import type { Stage } from "./Stage.ts"
import { queuePrefix } from "./ViewCheck.ts"
import type { Task } from "./Workload.ts"

export const recoveryLimitMs = 10_000

/** Retries, each time on a new connection, until the request is done or its outcome `isFinal`. Returns that outcome. */
export const insist = Effect.fnUntraced(function*(
  { clients, world }: Stage,
  what: string,
  request: (client: RedisClient) => Effect.Effect<Outcome>,
  servers = world.ids,
  isFinal: (outcome: Outcome) => boolean = () => false
) {
  let outcome: Outcome | undefined
  for (const end = world.now + recoveryLimitMs; world.now < end; yield* Effect.sleep(100)) {
    outcome = yield* clients.withRedis(request, servers)
    if (outcome !== undefined && (outcome.type === "done" || isFinal(outcome))) return outcome
  }
  world.violate("Available", `${what} fails for ${recoveryLimitMs} ms without any fault: ${JSON.stringify(outcome)}`)
  return outcome
})

const forAllFamilies = (stage: Stage, taskFor: (keys: ReadonlyArray<string>) => Task): Effect.Effect<void> =>
  Effect.forEach(stage.workload.families, ({ keys }) => {
    const task = taskFor(keys)
    return insist(stage, task.commands.join("; "), (client) => client.perform(task))
  }, { concurrency: 4, discard: true })

/** With no writer left, keys can only expire: DBSIZE lies between the listing before it and the one after it. */
const compareSize = (stage: Stage): Effect.Effect<void> =>
  insist(
    stage,
    "KEYS or DBSIZE",
    Effect.fnUntraced(function*(client) {
      const before = yield* client.listKeys([])
      const size = yield* client.send([["DBSIZE"]])
      const after = yield* client.listKeys([])
      if (before === undefined || after === undefined || size.type !== "done") return { type: "unknown" }
      stage.world.happens("done.DBSIZE")
      if (Number(size.output) > before.length || Number(size.output) < after.length) {
        const listings = `${before.length} and ${after.length}`
        stage.world.violate("SizeFits", `DBSIZE is ${size.output} between listings of ${listings} keys`)
      }
      return size
    })
  )

const awaitNoneHeld = Effect.fnUntraced(function*({ world }: Stage) {
  const held = (): ReadonlyArray<string> =>
    [...world.served.values()].flatMap(
      ({ content }) => [
        ...heldKeys(content),
        ...Table.keys(content.ledger?.records ?? Table.empty).map((id) => `the record of ${id}`)
      ]
    )
  for (const end = world.now + recoveryLimitMs; held().length > 0 && world.now < end;) yield* Effect.sleep(50)
  if (held().length > 0) world.violate("NoIntentStays", `transactions still hold ${held().join(", ")}`)
})

const lockKeys = lockNames.flatMap((name) => [name, queuePrefix + name])

const checkNothingIsLeft = ({ world }: Stage): void => {
  for (const { content: { kv: { data, ends = Table.empty } } } of world.served.values()) {
    const left = lockKeys.find((key) => Table.get(data, key) !== undefined && Table.get(ends, key) === undefined)
    if (left !== undefined) world.violate("NothingIsLeft", `${JSON.stringify(left)} never expires`)
  }
}

/** Every migration ends, every key can be read, and no transaction stays unfinished. */
export const readEverything = Effect.fnUntraced(function*(stage: Stage) {
  yield* settle(stage, recoveryLimitMs)
  // Leaders must finish intents unasked.
  yield* awaitNoneHeld(stage)
  yield* forAllFamilies(stage, (keys) => ({ commands: [["MGET", ...keys]] }))
  const fenced = lockNames.map((name) => `${name} data`)
  yield* insist(stage, "a read of the locks", (client) => client.send([["MGET", ...lockKeys, ...fenced]]))
  for (const keys of stage.clients.probedKeys)
    yield* insist(stage, "a read of probed keys", (client) => client.send([["MGET", ...keys]]))
  yield* compareSize(stage)
  yield* awaitNoneHeld(stage)
  checkNothingIsLeft(stage)
})

/** Every key can be deleted, also at the quota. */
export const deleteEverything = (stage: Stage): Effect.Effect<void> =>
  forAllFamilies(stage, (keys) => ({ commands: keys.map((key) => ["DEL", key]) }))
