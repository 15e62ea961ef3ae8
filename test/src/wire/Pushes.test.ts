import { expect, it } from "vitest"
import { encodePart } from "../../../src/client/watchPushes.ts"
import { ByteBudget } from "../../../src/shell/Budget.ts"
import { Pushes } from "../../../src/wire/Pushes.ts"
import { PushPool } from "../../../src/wire/PushPool.ts"

const mebibyte = 2 ** 20

const connect = (count: number): { budget: ByteBudget; all: Array<Pushes>; dropped: Array<number> } => {
  const [budget, dropped] = [new ByteBudget(3 * mebibyte, { heapBytes: 0 }), Array<number>()]
  const pool = new PushPool(budget)
  return { budget, dropped, all: Array.from({ length: count }, (_, n) => new Pushes(pool, () => dropped.push(n))) }
}

const send = (pushes: Pushes, value: string): boolean =>
  pushes.send(...encodePart(1, { changes: [["k", value]], isLast: true, epoch: 0 }, 2))

it("a value pushed to eighty connections is counted once, sent in slices, and freed afterwards", () => {
  const { all, budget, dropped } = connect(80)
  const value = "v".repeat(mebibyte)
  for (const pushes of all) send(pushes, value)
  expect([Math.floor(budget.held / mebibyte), dropped]).toEqual([1, []])
  const slices = Array.from({ length: 20 }, () => all[0]!.take())
  expect(Math.max(...slices.map(({ length }) => length))).toBeLessThan(80 * 1024)
  expect(slices.join("").split(value))
    .toEqual([`*4\r\n$4\r\nview\r\n:1\r\n:0\r\n*2\r\n$1\r\nk\r\n$${mebibyte}\r\n`, "\r\n"])
  for (const pushes of all) pushes.discard()
  send(all[0]!, value)
  expect(budget.held).toBe(0)
})

it("a full pool drops the connections that have lagged longest, and keeps one that has caught up", () => {
  const { all, budget, dropped } = connect(5)
  all.forEach((pushes, n) => {
    send(pushes, `${n}`.repeat(mebibyte))
    while (all[0]!.length > 0) all[0]!.take()
    expect(budget.held).toBeLessThanOrEqual(budget.limit)
  })
  expect(dropped).toEqual([1, 2])
})

it("a claim holds only the pushes queued before it, also after a slice was taken", () => {
  const pushes = connect(1).all[0]!
  pushes.send("a".repeat(200_000))
  const taken = pushes.take()
  const first = pushes.claim()!
  pushes.send("b")
  const second = pushes.claim()!
  expect(pushes.claim()).toBeUndefined()
  pushes.send("c")
  const [a, b] = [first, second].map((slices) => [...Iterator.from(slices)].join(""))
  expect([taken.length + a!.length, b, pushes.take()]).toEqual([200_000, "b", "c"])
})
