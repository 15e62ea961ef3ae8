// Goal: log entries alone migrate a shard between two groups. Method: encoded entries, applied in order.
import { describe, expect, it } from "vitest"
import type { Command } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { InitConfig, Join } from "../../../src/shards/Configs.ts"
import type { TransactionRequest } from "../../../src/shards/Intents.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupReply, GroupRequest, GroupState } from "../../../src/shards/Machine.ts"
import { departuresOf } from "../../../src/shards/Group.ts"
import { Copy } from "../../../src/shards/MigrationChunks.ts"

const first = Join(InitConfig(2), [1])!
const second = Join(first, [2])!

/** A group with its log. */
class Log {
  state: GroupState
  #index = 0
  readonly #machine: ReturnType<typeof groupMachine>

  constructor(i: number) {
    this.#machine = groupMachine(i, 2)
    this.state = this.#machine.init
  }

  take(request: GroupRequest, elapsed = 0): GroupReply | undefined {
    const value = this.#machine.encode(request, elapsed, this.state)
    const { reply, state } = this.#machine.apply(this.state, ++this.#index, { type: "command", term: 1, value })
    this.state = state
    return reply
  }
}

const put = (seq: number): GroupRequest => {
  const request: Command = {
    type: "command",
    session: 1,
    seq,
    first: seq,
    operation: { op: "put", key: "k", value: `${seq}` }
  }
  return { type: "serve", shard: 2, request }
}

describe("a group's machine", () => {
  it("migrates a shard with its sessions, even if the groups' log times are far apart", () => {
    const [source, target] = [new Log(1), new Log(2)]
    expect(source.take({ type: "reconfigure", config: first }, 1_000_000)).toEqual({ status: "IN", num: 1 })
    expect(source.take({ type: "serve", shard: 2, request: { type: "open", timeout: 100 } })).toEqual({
      status: "OPENED",
      session: 1
    })
    expect(source.take(put(1))).toMatchObject({ status: "OK" })
    expect(source.take({ type: "reconfigure", config: second })).toEqual({ status: "IN", num: 2 })
    expect(source.take(put(2))).toEqual({ status: "WRONG_GROUP" })

    const piece = new Copy(1).next(departuresOf(source.state, 1, source.state.config)[0]!)!
    expect(target.take({ type: "install", piece })).toEqual({ status: "NOT_YET" })
    for (const config of [first, second]) target.take({ type: "reconfigure", config }, 10)
    expect(target.take({ type: "install", piece: { ...piece, offset: 1 } })).toEqual({
      status: "EXPECTS",
      shard: 2,
      num: 2,
      copy: 1,
      offset: 0
    })
    expect(target.take({ type: "install", piece })).toEqual({ status: "ARRIVED", shard: 2, num: 2 })
    expect(target.take(put(2), 90)).toMatchObject({ status: "OK" })
    expect(target.take(put(3), 101)).toMatchObject({ status: "SESSION_EXPIRED" })

    expect(source.take({ type: "forget", arrival: { shard: 2, num: 2 } })).toEqual({ status: "FORGOTTEN" })
    expect([source.state.bytes, target.state.bytes]).toEqual([0, 2])
  })

  const swap = { op: "swap", from: [], to: [["k", "v"]], lives: [["k", 100]] } as const
  const requests: Record<string, ReadonlyArray<TransactionRequest>> = {
    "primary shard": [{ type: "decide", id: "2:1:1", swap, participants: [1] }],
    participant: [
      { type: "prepare", id: "3:1:1", slot: { session: 1, seq: 1 }, swap, timeoutMs: 200 },
      { type: "commit", id: "3:1:1" }
    ]
  }

  it.each([
    ["primary shard", 5_000, 0],
    ["primary shard", 0, 5_000],
    ["participant", 5_000, 0],
    ["participant", 0, 5_000]
  ])("keeps a transaction's TTL in a %s that has moved from log time %i to %i", (role, sourceTime, targetTime) => {
    const [source, target] = [new Log(1), new Log(2)]
    const open: GroupRequest = { type: "serve", shard: 2, request: { type: "open", timeout: 60_000 } }
    source.take({ type: "reconfigure", config: first, converted: true }, sourceTime)
    target.take({ type: "reconfigure", config: first, converted: true }, targetTime)
    source.take(open)
    for (const log of [source, target]) log.take({ type: "reconfigure", config: second })
    const piece = new Copy(1).next(departuresOf(source.state, 1, second)[0]!)!
    expect(target.take({ type: "install", piece })).toMatchObject({ status: "ARRIVED" })

    for (const request of requests[role]!) {
      expect(target.take({ type: "transact", shard: 2, request }, 30)).toEqual({ status: "VOTED", vote: "yes" })
    }
    const valueAfter = (elapsed: number): string | undefined => {
      target.take(open, elapsed)
      return Table.get(Table.get(target.state.shards, 2)!.kv.data, "k")
    }
    expect(valueAfter(100)).toBe("v")
    expect(valueAfter(1)).toBeUndefined()
  })
})
