// Goal: a page of keys needs no moment without an intent, stays small, and changes nothing that replicas must agree on.
// Method: the pure functions on one shard.
import { expect, test } from "vitest"
import { InitKV } from "../../../src/kv/Sessions.ts"
import { tableOf } from "../../../src/kv/Table.ts"
import { obstacleTo, Read } from "../../../src/shards/Access.ts"
import { openPartName, partIn, partName, partValues } from "../../../src/shards/KeyListing.ts"
import { EmptyLedger, withIntent } from "../../../src/shards/Ledger.ts"
import { lockOf } from "../../../src/shards/LegacyLocks.ts"

const to = [["comes", "v"], ["goes", null], ["changes", "w"]] as const
const shard = {
  kv: { ...InitKV, data: tableOf([["goes", "v"], ["changes", "v"], ["stays", "v"]]) },
  ledger: withIntent(EmptyLedger, "2:1:1", { held: to.map(([key]) => [key, null]), to, lives: [], timeoutMs: 1 })
}

test("an open page names the keys that a transaction creates or deletes, and neither lists nor counts them", () => {
  const page = (count: number) => partIn(Read(shard, 0, [openPartName(1, 0, count)], "scan") as ReadonlyArray<string>)
  const undecided = [lockOf("comes"), lockOf("goes")]
  expect(Read(shard, 0, [partName(1, 0, 10)], "scan")).toMatchObject({ status: "LOCKED" })
  expect([page(10).size, page(10).keys.toSorted()]).toEqual([2, [...undecided, "changes", "stays"]])
  expect([page(0).size, page(0).keys.filter((name) => undecided.includes(name))]).toEqual([2, undecided])
})

test("a command in the log may not name an open page, as in earlier versions", () => {
  expect([obstacleTo(shard, [partName(1, 0, 0)]), obstacleTo(shard, [openPartName(1, 0, 0)])]).toEqual([undefined, {
    status: "RESERVED"
  }])
})

test("pages of long keys end after a mebibyte, and together list each key once", () => {
  const keys = Array.from({ length: 40 }, (_, n) => `${n}`.padEnd(2 ** 16))
  const data = tableOf(keys.map((key) => [key, ""]))
  const pages: Array<ReadonlyArray<string>> = []
  for (let from: number | null = 0; from !== null;) {
    const page = partIn(partValues(data, partName(1, from, 100)).values)
    pages.push(page.keys)
    from = page.next
  }
  expect(pages.map(({ length }) => length)).toEqual([17, 17, 6])
  expect(pages.flat().map(Number).toSorted((m, n) => m - n)).toEqual(keys.map(Number))
})
