// Goal: a remove of many keys with TTLs leaves the right state, and walks each table once.
// Method: the store's machine and a group's. The work is counted in copied branches and hashed keys, not in time.
import { describe, expect, test, vi } from "vitest"
import { mapMachine } from "../../../src/kv/Machine.ts"
import * as Table from "../../../src/kv/Table.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"

const keys = Array.from({ length: 1000 }, (_, n) => `${n}`.padStart(20, "k"))

describe.each([
  { name: "the store", machine: mapMachine, setUp: [], wrap: (request) => request, kvOf: (state) => state },
  {
    name: "a group",
    machine: groupMachine(1, 1),
    setUp: [{ type: "reconfigure", converted: true, config: { num: 1, groups: [1], holder: [1] } }],
    wrap: (request) => ({ type: "serve", shard: 1, request }),
    kvOf: (state) => Table.get(state.shards, 1).kv
  }
])("a remove in $name", ({ kvOf, machine, setUp, wrap }) => {
  const apply = (state, request, elapsed = 0) =>
    machine.apply(state, 1, { term: 1, type: "command", value: machine.encode(request, elapsed, state) })
  const command = (seq, operation) => wrap({ type: "command", session: 1, seq, first: seq, operation })
  const lives = [...keys.map((key) => [key, 1000]), ["kept", 1000], ["brief", 1]]
  const before = [
    ...setUp,
    wrap({ type: "open", timeout: 1000 }),
    command(1, { op: "swap", from: [], to: lives.map(([key]) => [key, "v"]), lives })
  ].reduce((state, request) => apply(state, request).state, machine.init)
  const remove = command(2, { op: "remove", keys: [...keys, keys[0], "absent"] })

  test("counts each key once, and frees its TTL and its bytes, also of a key that expires with it", () => {
    const { reply, state } = apply(before, remove, 5)
    expect(reply.response).toBe(`${keys.length}`)
    expect([Table.keys(kvOf(state).data), Table.keys(kvOf(state).ends), state.bytes]).toEqual([["kept"], ["kept"], 5])
  })

  test("copies no path for each key, and hashes a key once for each table", () => {
    const spies = [vi.spyOn(Array.prototype, "toSpliced"), vi.spyOn(Math, "imul")]
    apply(before, remove)
    const [copies, multiplications] = spies.map((spy) => spy.mock.calls.length)
    for (const spy of spies) spy.mockRestore()
    // A hash multiplies once for each character. A group also has a table of versions, with an entry for each bucket.
    const tables = machine === mapMachine ? 2 : 3
    expect(copies).toBeLessThan((tables - 1.5) * keys.length)
    expect(multiplications).toBeLessThan((tables + 1.5) * keys.join("").length)
  })
})
