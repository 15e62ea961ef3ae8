// Goal: the fallback for servers without `swap` exists only where one plain operation does the same as the transaction.
import { expect, test } from "vitest"
import type { Operation } from "../../../../src/kv/Map.ts"
import { View } from "../../../../src/shell/resp/TransactionView.ts"

const seen = new Map([["a", "1"], ["b", "2"]])

test.each<[string, (view: View) => unknown, Operation | undefined]>([
  ["a blind write", (view) => view.set("a", "x"), { op: "put", key: "a", value: "x" }],
  ["a read and a write", (view) => view.set("a", `${view.get("a")}x`), { op: "cas", key: "a", from: "1", to: "1x" }],
  ["a write that keeps the TTL", (view) => view.set("a", `${view.get("a")}x`, null), {
    op: "cas",
    key: "a",
    from: "1",
    to: "1x"
  }],
  ["a write with a TTL", (view) => view.set("a", "x", 100), undefined],
  ["a kept TTL beside a new one", (view) => [view.set("a", "x", null), view.last("b", 100)], undefined],
  ["a write that depends on a watched key", (view) => view.set("a", view.get("b")), undefined],
  ["a write that depends on two keys", (view) => view.set("a", `${view.get("a")}${view.get("b")}`), undefined],
  ["two writes", (view) => [view.set("a", "x"), view.set("b", "x")], undefined],
  ["no write", (view) => view.get("a"), undefined]
])("%s", (_, run, older) => {
  const view = new View(seen)
  run(view)
  expect(view.older).toEqual(older)
})
