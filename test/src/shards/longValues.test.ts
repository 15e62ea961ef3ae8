// Goal: a value that an earlier version let grow beyond the frame limit migrates. Method: its chunks, as log entries.
import { expect, test } from "vitest"
import { defaultLimits, fitsEntry } from "../../../src/kv/Limits.ts"
import * as Table from "../../../src/kv/Table.ts"
import { InitShard } from "../../../src/shards/Group.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupCommand } from "../../../src/shards/Machine.ts"
import { Copy } from "../../../src/shards/MigrationChunks.ts"

test("a value of 66 MiB migrates in entries that fit, between its neighbours", () => {
  const long = Array.from({ length: 66 }, (_, n) => `${n % 10}`.repeat(2 ** 20)).join("")
  const data = Table.tableOf([["a", "before"], ["b", long], ["c", "after"]])
  const departure = {
    shard: 1,
    num: 2,
    dest: 2,
    frozen: true,
    content: { ...InitShard, kv: { ...InitShard.kv, data } }
  }
  const machine = groupMachine(2, 1)
  let state = machine.init
  const enter = (command: GroupCommand): void => {
    const entry = { type: "command", term: 1, value: machine.encode(command, 0, state) } as const
    expect(fitsEntry(entry.value, defaultLimits)).toBe(true)
    state = machine.apply(state, 1, entry).state
  }
  for (const num of [1, 2]) enter({ type: "reconfigure", config: { num, groups: [num], holder: [num] } })
  const copy = new Copy(1)
  for (let piece; (piece = copy.next(departure)) !== undefined;) enter({ type: "install", piece })

  const arrived = Table.get(state.shards, 1)!.kv.data
  expect([Table.get(arrived, "a"), Table.get(arrived, "b") === long, Table.get(arrived, "c")]).toEqual([
    "before",
    true,
    "after"
  ])
  expect(state.bytes).toBe(long.length + 14)
})
