// Goal: every server learns every configuration, in order, from whichever server of the controller replies. Method:
// caches that exchange messages directly, on virtual time.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { InitKV } from "../../../../src/kv/Sessions.ts"
import { tableOf } from "../../../../src/kv/Table.ts"
import { InitConfig } from "../../../../src/shards/Configs.ts"
import type { Config } from "../../../../src/shards/Configs.ts"
import { ConfigCache, hear, syncConfigs } from "../../../../src/shell/shards/ConfigCache.ts"
import { decodeShardMessage } from "../../../../src/shell/shards/ShardMessages.ts"
import { Mail } from "../../../../src/shell/Transport.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"

const config = (num: number): Config => ({ ...InitConfig(2), num })
const upTo = (last: number): ReadonlyArray<Config> => Array.from({ length: last }, (_, n) => config(n + 1))

type Send = Mail["Service"]["post"]

const keepUpFor = (ms: number, catalogue: ConfigCache, now: Parameters<typeof syncConfigs>[1], send: Send): void => {
  const keepingUp = Effect.provideService(syncConfigs(catalogue, now), Mail, { post: send } as Mail["Service"])
  runVirtually(Effect.timeoutOption(keepingUp, ms))
}

test("duplicated, late or early configurations are not stored under a wrong number", () => {
  const catalogue = new ConfigCache(2)
  for (const nums of [[2], [1, 1], [3], [0, 1, 2, 4]]) {
    expect(hear(catalogue, { type: "configs", configs: nums.map(config) })).toBeUndefined()
  }
  expect([0, 1, 2, 3].map((num) => catalogue.at(num)?.num)).toEqual([0, 1, 2, undefined])
  expect(hear(catalogue, { type: "configsAfter", num: 1, witnessed: 1 })).toEqual({
    type: "configs",
    configs: [config(2)]
  })
  expect(hear(catalogue, { type: "configsAfter", num: 2, witnessed: 2 })).toEqual({ type: "configs", configs: [] })
})

test("a server far behind catches up in messages of 64, asking the controller's servers in turn", () => {
  const [ahead, behind] = [new ConfigCache(2), new ConfigCache(2)]
  ahead.learn(upTo(150))
  const asked: Array<string> = []
  const sizes: Array<number> = []
  keepUpFor(
    1_150,
    behind,
    () => ({ servers: ["s1", "s2", "s3"], applied: undefined }),
    (server, text) => {
      asked.push(server)
      const word = decodeShardMessage(text)
      const reply = server === "s2" && word?.type === "configsAfter" ? hear(ahead, word) : undefined
      if (reply?.type !== "configs") return
      sizes.push(reply.configs.length)
      hear(behind, reply)
    }
  )
  expect([behind.latest.num, sizes]).toEqual([150, [64, 64, 22, 0]])
  expect(asked.toSorted().join("")).toBe("s1s1s1s1s2s2s2s2s3s3s3s3")
})

test("a server of the controller reads all configurations from its own replica at once", () => {
  const catalogue = new ConfigCache(2)
  const data = tableOf(upTo(12).map((one) => [String(one.num), JSON.stringify(one)] as const))
  const applied = Effect.succeed({ state: { ...InitKV, data }, index: 12, term: 1, leader: null })
  keepUpFor(50, catalogue, () => ({ servers: ["s1"], applied }), () => expect.fail("no message is needed"))
  expect(catalogue.after(0)).toEqual(upTo(12))
})
