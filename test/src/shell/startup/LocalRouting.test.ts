// Goal: a server's own client reaches that server without the network, with the right shard, and can follow its
// redirects to servers that only the log knows. Method: a front that records requests and replies as the test says.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { expect, test } from "vitest"
import { Front } from "../../../../src/client/Frontend.ts"
import { Servers } from "../../../../src/client/Servers.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import { shardOfBytes } from "../../../../src/shards/shardOf.ts"
import { layerLocalRouting } from "../../../../src/shell/startup/LocalRouting.ts"
import type { Directory } from "../../../../src/shell/resp/Command.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"

/** No connection is made: only s1, the server itself, and an unknown server are asked. */
const given = new Map([["s1", { host: "127.0.0.1", port: 1 }], ["s2", { host: "127.0.0.1", port: 2 }]])
const open = { type: "open", timeout: 1 } as const

const beside = <A>(
  front: Partial<Front["Service"]>,
  work: (servers: Servers["Service"]) => Effect.Effect<A>,
  directory: Directory = new Map()
): A => {
  const own = Layer.succeed(Front, { id: "s1", ask: () => Effect.die("no request is expected"), ...front })
  return runVirtually(
    Effect.provide(Servers.use(work), Layer.provide(layerLocalRouting({ servers: given, directory }), own))
  )
}

test.each([{}, { shards: 64 }, { shards: 64, hashTags: true }])("a read comes with its shard: %j", (sharding) => {
  const key = "{tag}key"
  const shard = sharding.shards && shardOfBytes(key, sharding.shards, sharding.hashTags)
  const read: Front["Service"]["read"] = (keys, mode, shard, callback) => callback([`${keys} ${mode} ${shard}`])
  beside({ ...sharding, read }, (servers) =>
    Effect.gen(function*() {
      expect(servers.shardOf?.(key)).toBe(shard)
      expect(yield* servers.look!("s1", [key], "lease", 10))
        .toEqual({ type: "replied", reply: [`${key} lease ${shard}`] })
      expect(yield* servers.look!("s9", [key], "lease", 10)).toMatchObject({ type: "unsent" })
      expect(yield* servers.ask("s9", open, 10, shard)).toMatchObject({ type: "unsent" })
    }))
})

test("a front that cannot read directly refuses, so the client reads through the log", () => {
  expect(beside({}, (servers) => servers.look!("s1", ["k"], "stale", 10))).toMatchObject({ type: "refused" })
})

test.each<[string, (id: string | null) => Answer<never>]>([
  ["leader", (leader) => ({ type: "notLeader", leader, reason: "why" })],
  ["group", (server) => ({ type: "elsewhere", server })]
])("a redirect to another %s names only servers that the client can ask", (_, redirect) => {
  const follow = (id: string | null, directory?: Directory) => {
    const reply = () => Effect.succeed(redirect(id))
    return beside(
      { ask: reply, read: (_keys, _mode, _shard, callback) => callback(reply()) },
      (servers) =>
        Effect.gen(function*() {
          const answer = yield* servers.ask("s1", open, 10)
          expect(yield* servers.look!("s1", ["k"], "stale", 10)).toEqual(answer)
          return [answer, servers.ids.join(" ")]
        }),
      directory
    )
  }
  for (const id of [null, "s1", "s2"]) expect(follow(id)).toEqual([redirect(id), "s1 s2"])
  expect(follow("s4")).toEqual([redirect(null), "s1 s2"])
  const changed = Object.assign(new Map([["s4", "127.0.0.1:4"], ["s5", "127.0.0.1:5"]]), { index: 7 })
  expect(follow("s4", changed)).toEqual([redirect("s4"), "s4 s5"])
  // The server has been removed from the configuration, and still leads.
  expect(follow("s1", changed)).toEqual([redirect("s1"), "s4 s5"])
})
