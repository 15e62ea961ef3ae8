// Goal: a `restored` entry reaches every copy of every shard, also shards that the group creates later. Method: the
// served machine, through its snapshots. The models `epochs` and `epochs-shards` check the numbers that follow.
import { expect, test } from "vitest"
import { epochOf, restoredEntry } from "../../../src/kv/Epochs.ts"
import * as Table from "../../../src/kv/Table.ts"
import { InitShard } from "../../../src/shards/Group.ts"
import type { Content } from "../../../src/shards/Group.ts"
import { EmptyLedger } from "../../../src/shards/Ledger.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupRequest, GroupState } from "../../../src/shards/Machine.ts"

const machine = groupMachine(1, 3)

const after = (state: GroupState, entry: string | GroupRequest): GroupState => {
  const value = typeof entry === "string" ? entry : machine.encode(entry, 0, state)
  const applied = machine.apply(state, 1, { term: 1, type: "command", value }).state
  return machine.fromPieces([...machine.piecesOf(applied, 10)])
}

const numbersOf = ({ kv, ledger, opened }: Content) => ({ opened, epoch: epochOf(kv), barrier: ledger?.barrier })

test("a restore sets the epoch of served, incoming and outgoing shards", () => {
  const content: Content = { ...InitShard, opened: 5, ledger: EmptyLedger }
  const { arriving, leaving, shards } = after({
    ...machine.init,
    config: { num: 2, groups: [1, 2], holder: [1, 1, 2] },
    shards: Table.tableOf([[1, content]]),
    arriving: Table.tableOf([[2, { copy: 1, pieces: 1, content }]]),
    leaving: [{ shard: 3, num: 2, dest: 2, content }]
  }, restoredEntry(1000))
  expect([Table.get(shards, 1)!, Table.get(arriving, 2)!.content, leaving[0]!.content].map(numbersOf))
    .toEqual(Array.from({ length: 3 }, () => ({ opened: 1000, epoch: 1000, barrier: 1000 })))
})

test("a group that was backed up before its first configuration gives the restored epoch to its new shards", () => {
  const join: GroupRequest = { type: "reconfigure", config: { num: 1, groups: [1], holder: [1, 1, 1] } }
  const opened = after(after(after(machine.init, restoredEntry(1000)), join), {
    type: "serve",
    shard: 2,
    request: { type: "open", timeout: 1 }
  })
  expect(numbersOf(Table.get(opened.shards, 1)!)).toEqual({ opened: 1000, epoch: 1000, barrier: undefined })
  expect(Table.keys(Table.get(opened.shards, 2)!.kv.sessions)).toEqual([1001])
  expect([...machine.piecesOf(after(machine.init, join), 1000)].join("")).not.toContain("restored")
})

test("a restore with a clock that is behind does not lower the session ids", () => {
  const shards = Table.tableOf([[1, { ...InitShard, opened: 5000 }]])
  expect(Table.get(after({ ...machine.init, shards }, restoredEntry(1000)).shards, 1)!.opened).toBe(5000)
})

test("sessions and tokens share a shard's counter, which continues above the epoch", () => {
  const join: GroupRequest = { type: "reconfigure", config: { num: 1, groups: [1], holder: [1, 1, 1] } }
  const open = { type: "open", timeout: 1 } as const
  const lock = (seq: number, key: string) =>
    ({ type: "command", session: 1001, seq, first: seq, operation: { op: "lock", key, lease: 9 } }) as const
  const { shards } = [open, lock(1, "a"), lock(2, "b"), open].reduce(
    (state, request) => after(state, { type: "serve", shard: 2, request }),
    after(after(machine.init, restoredEntry(1000)), join)
  )
  const { data, sessions } = Table.get(shards, 2)!.kv
  expect(Table.entries(data)).toEqual([["a", "400000000001002"], ["b", "400000000001003"]])
  expect(Table.keys(sessions)).toEqual([1001, 1004])
})
