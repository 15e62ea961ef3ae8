import { expect, test } from "vitest"
import { changedPart } from "../../../../../check/tools/driver/shards/changedPart.ts"

test("the innermost changed part of a snapshot is named", () => {
  const snapshot = (sessions) => ({ frozen: [], shards: new Map([[0, { data: new Map(), sessions }]]) })
  expect(changedPart(snapshot(new Map()), snapshot(new Map([[1, 2]])), "s")).toBe("s.shards.get(0).sessions")
  expect(changedPart([{ a: 1 }], [{ a: 2 }], "s")).toBe("s[0].a")
})
