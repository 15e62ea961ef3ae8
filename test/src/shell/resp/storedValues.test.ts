// Goal: on a restored cluster, Redis commands treat a key with the prefix of epochs like any other. Method: a store in
// memory whose plain reads show the epoch, as a server's do.
import * as Effect from "effect/Effect"
import { test } from "vitest"
import { BeginEpoch, readValue } from "../../../../src/kv/Epochs.ts"
import type { Gateway } from "../../../../src/client/Gateway.ts"
import { runDialogue } from "./dialogue.ts"
import { MemoryGateway, memoryReplica, testServer } from "./fakes.ts"

test("an absent key with the prefix of epochs is absent", () => {
  const [store, replica] = [new MemoryGateway(), memoryReplica()]
  const plain = (keys: ReadonlyArray<string>) => keys.map((key) => readValue(BeginEpoch(store.kv, 1, 500), key))
  const read: Gateway["Service"]["read"] = (keys, patience, mode) =>
    mode === "ends" || mode?.startsWith("track")
      ? store.service.read(keys, patience, mode)
      : Effect.sync(() => plain(keys))
  const key = String.raw`"\x00epoch1"`
  return runDialogue(
    [
      [`GET ${key}`, "$-1"],
      [`EXISTS ${key}`, ":0"],
      [`MGET other ${key}`, "*2 | $-1 | $-1"],
      [`WATCH ${key}`, "+OK"],
      ["MULTI", "+OK"],
      [`APPEND ${key} mine`, "+QUEUED"],
      ["EXEC", "*1 | :4"],
      [`GET ${key}`, "$4 | mine"]
    ],
    testServer({ ...store.service, read }, replica, {
      ...replica,
      read: (keys, _mode, _shard, tell) => tell(plain(keys))
    })
  )
})
