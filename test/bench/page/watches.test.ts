import { expect, test } from "vitest"
import { watchTable } from "../../../bench/page/sections/watches.ts"

const rounds = (perSecond: number, shares: ReadonlyArray<number>) =>
  shares.map((delivered) => ({ perSecond, delivered, startP50Ms: 1, startP99Ms: 2 }))

test.each([
  { theirs: [1, 1, 1], ours: [1, 0.999, 1], cell: "2.00× (2.00 to 2.00)", cases: 1 },
  { theirs: [1, 1, 1], ours: [1, 0.58, 1], cell: "unequal work", cases: 0 },
  { theirs: [1, 0.58, 1], ours: [1, 1, 1], cell: "unequal work", cases: 0 }
])("deliveries of $theirs and $ours give $cell", ({ cases, cell, ours, theirs }) => {
  const table = watchTable([{ plan: { row: "row" }, theirs: rounds(100, theirs), ours: rounds(200, ours) }])
  expect(table.rows[0]!.slice(0, 4)).toEqual(["row", "100", "200", cell])
  expect(table.cases).toHaveLength(cases)
})
