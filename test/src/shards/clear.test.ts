// Goal: a clear empties one shard in one entry, and disturbs no transaction. Method: encoded entries, applied in order.
import { describe, expect, it } from "vitest"
import type { Operation } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import { Read } from "../../../src/shards/Access.ts"
import { InitConfig, Join } from "../../../src/shards/Configs.ts"
import { departuresOf } from "../../../src/shards/Group.ts"
import type { TransactionRequest } from "../../../src/shards/Intents.ts"
import { recordOf } from "../../../src/shards/LegacyLocks.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupRequest } from "../../../src/shards/Machine.ts"
import { Copy } from "../../../src/shards/MigrationChunks.ts"
import { sizesOf } from "../../../src/shards/Sizes.ts"

const first = Join(InitConfig(2), [1])!
const second = Join(first, [2])!

/** Group `i`. Group 1 has both shards, each with session 1 for commands and session 2 for transactions. */
const group = (i: number, { isConverted = true } = {}) => {
  const machine = groupMachine(i, 2)
  let [state, index] = [machine.init, 0]
  const take = (request: GroupRequest) => {
    const applied = machine.apply(state, ++index, {
      type: "command",
      term: 1,
      value: machine.encode(request, 0, state)
    })
    state = applied.state
    expect(state.bytes).toBe(sizesOf(state).bytes)
    return applied.reply
  }
  take({ type: "reconfigure", config: first, ...isConverted && { converted: true } })
  for (const shard of [1, 1, 2, 2]) take({ type: "serve", shard, request: { type: "open", timeout: 1000 } })
  return {
    take,
    state: () => state,
    content: (shard = 2) => Table.get(state.shards, shard)!,
    keys: (shard = 2) => Table.keys(Table.get(state.shards, shard)!.kv.data),
    run: (operation: Operation, { seq = index, shard = 2 } = {}) =>
      take({ type: "serve", shard, request: { type: "command", session: 1, seq, first: 1, operation } }),
    transact: (request: TransactionRequest) => take({ type: "transact", shard: 2, request })
  }
}

const put = (key: string, value = "v"): Operation => ({ op: "put", key, value })
const clear = { op: "clear" } as const

describe("A clear", () => {
  it("empties only its shard, changes the version of its keys, and takes effect once", () => {
    const { content, keys, run } = group(1)
    for (const shard of [1, 2]) run(put("k"), { shard })
    const version = Read(content(), 0, ["k"], "version")
    expect(run(clear, { seq: 100 })).toMatchObject({ status: "OK" })
    expect([keys(1), keys(2)]).toEqual([["k"], []])
    expect(Read(content(), 0, ["k"], "version")).not.toEqual(version)
    run(put("k"))
    expect(Read(content(), 0, ["k"], "version")).not.toEqual(version)
    expect([run(clear, { seq: 100 })?.status, keys()]).toEqual(["OK", ["k"]])
  })

  it("waits for an intent, even one on a key that does not exist yet", () => {
    const { keys, run, transact } = group(1)
    const [id, swap] = ["1:2:1", { op: "swap", from: [], to: [["new", "v"]] }] as const
    transact({ type: "prepare", id, slot: { session: 2, seq: 1 }, swap, timeoutMs: 7 })
    expect(run({ op: "get", key: "other" })).toMatchObject({ status: "OK" })
    expect(run(clear, { seq: 100 })).toEqual({ status: "LOCKED", by: { id, timeoutMs: 7 } })
    transact({ type: "commit", id })
    expect([keys(), run(clear, { seq: 100 })?.status, keys()]).toEqual([["new"], "OK", []])
  })

  it("waits for the conversion, which keeps the commit records of the lock protocol", () => {
    const { keys, run, transact } = group(1, { isConverted: false })
    for (const operation of [put("k"), put(recordOf("2.old"), `["k"]`)]) run(operation)
    expect(run(clear)).toEqual({ status: "LOCKED", by: [] })
    transact({ type: "convert" })
    expect([run(clear)?.status, keys()]).toEqual(["OK", []])
    expect(transact({ type: "settle", id: "2.old" })).toEqual({ status: "VOTED", vote: "yes" })
  })

  it("reaches the target of a migration that has already copied the keys", () => {
    const [source, target, copy] = [group(1), group(2), new Copy(1)]
    const send = () => target.take({ type: "install", piece: copy.next(departuresOf(source.state(), 1, second)[0]!)! })
    source.run({ op: "swap", from: [], to: [["k", "v"], ["timed", "v"]], lives: [["timed", 500]] })
    send()
    expect(target.state().bytes).toBeGreaterThan(0)
    for (const operation of [clear, put("later")]) source.run(operation)
    for (const { take } of [source, target]) take({ type: "reconfigure", config: second })
    expect(source.run(clear)).toEqual({ status: "WRONG_GROUP" })
    expect(send()).toMatchObject({ status: "ARRIVED" })
    expect([target.keys(), target.content().kv.ends]).toEqual([["later"], undefined])
  })
})
