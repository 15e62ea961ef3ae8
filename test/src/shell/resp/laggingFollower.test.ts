// Goal: a pipeline sees every acknowledged write, also if its batch finds nothing to write and so has no swap that checks
// its reads. Method: a real replica on virtual time, whose stale reads find no key, like those of a lagging follower.
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import type { Front } from "../../../../src/client/Frontend.ts"
import { readModeOf } from "../../../../src/client/ReadMode.ts"
import { bulk, integer, nil } from "../../../../src/wire/Resp.ts"
import type { RespValue } from "../../../../src/wire/Resp.ts"
import { runSmall, startSmallServer, topologies } from "./SmallServer.ts"
import type { Topology } from "./SmallServer.ts"

const lagging = (front: Front["Service"]): Front["Service"] => ({
  ...front,
  read: (keys, mode, shard, callback) =>
    readModeOf(mode) === "stale" ? callback(keys.map(() => null)) : front.read!(keys, mode, shard, callback)
})

/** The replies to a pipeline that follows `SET k old`, and the value of the key after it. */
const afterWrite = (
  topology: Topology,
  ...commands: ReadonlyArray<string>
): { readonly replies: ReadonlyArray<RespValue>; readonly value: RespValue } =>
  runSmall(Effect.gen(function*() {
    const send = yield* (yield* startSmallServer(topology, lagging)).connect
    yield* send("SET", "k", "old")
    const replies = yield* send.pipeline(commands.map((command) => command.split(" ")))
    return { replies, value: yield* send("GET", "k") }
  }))

describe.each(topologies)("at a lagging follower (%s)", (topology) => {
  test("pipelined deletions delete a key that the follower lacks", () => {
    expect(afterWrite(topology, "DEL k", "DEL k")).toEqual({ replies: [integer(1), integer(0)], value: nil })
  })

  test("pipelined reads return a value that the follower lacks", () => {
    expect(afterWrite(topology, "GET k", "STRLEN k").replies).toEqual([bulk("old"), integer(3)])
  })
})
