// Goal: what the proof of transactions trusts about ids, tables, operations and reads is true of the real functions.
// Method: the formulas of spec/proof/Swaps.tla are evaluated on random inputs, and each premise must be met.
import { describe, expect, test } from "vitest"
import { Evaluator, setOf, tableOf } from "../../../../../check/models/proof/concrete/index.ts"
import { proofModules, textsOf } from "../../../../../check/models/proof/obligations/modules.ts"
import { Modules } from "../../../../../check/models/proof/tla/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { isDoubtful, lastingText } from "../../../../../src/kv/expiringKeys.ts"
import { executeAt, keysOf, livesOf } from "../../../../../src/kv/Map.ts"
import * as Table from "../../../../../src/kv/Table.ts"
import { versionOf, withWrites } from "../../../../../src/shards/Intents.ts"
import { bucketOf, EmptyLedger, homeOf, slotOf, transactionId } from "../../../../../src/shards/Ledger.ts"
import { cellMeanings, randomOperation, randomSwap } from "../concrete/cells.ts"
import { edited } from "../edited.ts"

const random = new Random(1)
const keys = ["a", "b", "c"]
const some = (list) => list.filter(() => random.percent(60))
const modules = new Modules(textsOf(edited(), "OneStore", proofModules))

const randomStore = () => {
  const present = some(keys)
  return {
    data: Table.tableOf(present.map((key) => [key, random.of(["1", "x"])])),
    ends: Table.tableOf(some(present).map((key) => [key, random.of([3, 4])]), (end) => end)
  }
}

const inSpec = ({ data, ends }) => ({
  data: tableOf(Object.fromEntries(keys.map((key) => [key, Table.get(data, key) ?? null]))),
  ends: tableOf(Object.fromEntries(Table.entries(ends)))
})

const unmet = (evaluator) => evaluator.unmetPremises().filter(({ file }) => file.endsWith("Swaps.tla"))

const sources = {
  code: {
    given: { keysOf: (op) => setOf(keysOf(op)) },
    execute: (_, time, kv, op) => {
      const done = executeAt(time, kv.ends, kv.data, op)
      // The facts about rows need each expiry time to be its own measure.
      for (const bound of [3, 4, 5]) {
        const kept = Table.entries(done.ends).filter(([, end]) => end >= bound)
        expect(Table.entries(Table.removeBelow(done.ends, bound))).toEqual(kept)
      }
      return { ...inSpec(done), response: done.response }
    }
  },
  spec: {
    given: {},
    execute: (evaluator, time, kv, op) => evaluator.call("executeAt", time, inSpec(kv).ends, inSpec(kv).data, op)
  }
}

describe.each(Object.entries(sources))("Swaps.tla is true of the %s:", (_, { execute, given }) => {
  const evaluatorOf = () => new Evaluator(modules, { ...cellMeanings(keys), ...given })

  test("an operation treats each of its keys separately, and no other", () => {
    const evaluator = evaluatorOf()
    for (let n = 0; n < 3000; n++) {
      const [kv, time, op] = [randomStore(), random.below(3), randomOperation(random, keys)]
      const done = execute(evaluator, time, kv, op)
      expect(evaluator.call("IsExecuted", inSpec(kv), time, op, done), JSON.stringify([kv, op])).toBe(true)
    }
    expect(unmet(evaluator)).toEqual([])
  })

  test("a token changes none of a lock's keys", () => {
    const evaluator = evaluatorOf()
    for (const key of keys) expect(evaluator.call("NamesTheSameKeys", { op: "lock", key, lease: 2 }, 7)).toBe(true)
  })

  test("the swap of Commit has the effect of the whole swap", () => {
    const evaluator = evaluatorOf()
    for (let n = 0; n < 2000; n++) {
      const [swap, key] = [randomSwap(random, keys), random.of(keys)]
      const cell = evaluator.call("CellIn", inSpec(randomStore()), key)
      expect([
        evaluator.call("NamesFewerKeys", swap, key),
        evaluator.call("AcceptsMore", swap, key, cell),
        evaluator.call("WritesTheSame", swap, key, cell.value),
        evaluator.call("EndsTheSame", swap, key, cell, 1)
      ], JSON.stringify([swap, key, cell])).toEqual([true, true, true, true])
    }
    expect(unmet(evaluator)).toEqual([])
  })

  test("two stores with one version have the same epoch and counts, and no key has expired between them", () => {
    const evaluator = evaluatorOf()
    const after = (ledger) => random.percent(50) ? ledger : withWrites(ledger, some(keys))
    const countOf = ({ ledger }, key) => Table.get(ledger.versions, bucketOf(key)) ?? 0
    const view = (store) => (key) => ({
      count: countOf(store, key),
      isPresent: Table.get(store.kv.data, key) !== undefined
    })
    const versionIn = given.keysOf ? versionOf : (store, read) => {
      const versions = tableOf(Object.fromEntries(keys.map((key) => [key, countOf(store, key)])))
      const kv = { ...inSpec(store.kv), restored: store.kv.restored ?? { epoch: 0, offset: 0 } }
      return evaluator.call("versionOf", { kv, ledger: { versions } }, setOf(read))
    }
    const outcomes = new Set()
    for (let n = 0; n < 1000; n++) {
      const first = { kv: randomStore(), ledger: after(EmptyLedger) }
      const [second, read] = [{ kv: randomStore(), ledger: after(first.ledger) }, some(keys)]
      const mayBe = evaluator.call("MayHaveOneVersion", setOf(read), view(first), view(second))
      outcomes.add(`${versionIn(first, read) === versionIn(second, read)} ${mayBe}`)
      const rebuilt = { ...first, kv: { ...first.kv, restored: { epoch: 100, offset: 0 } } }
      expect(versionIn(rebuilt, read)).not.toBe(versionIn(first, read))
    }
    expect([...outcomes].toSorted()).toEqual(["false false", "false true", "true true"])
  })
})

describe("The reader of the code trusts that", () => {
  const rowsOf = (table) => keys.map((key) => Table.get(table, key))

  test("an id determines its home and its slot", () => {
    const any = () => random.of([1, 2 + random.below(1000), 2 ** 53 - 1 - random.below(1000)])
    for (let n = 0; n < 200; n++) {
      const [home, slot] = [any(), { session: any(), seq: any() }]
      const id = transactionId(home, slot)
      expect([homeOf(id), slotOf(id)]).toEqual([home, slot])
    }
  })

  test("the keys of a swap without comparisons are those of `to` and `lives`", () => {
    for (let n = 0; n < 200; n++) {
      const swap = randomSwap(random, keys)
      expect(livesOf(swap)).toBe(swap.lives)
      const named = new Set([...swap.to, ...swap.lives].map(([key]) => key))
      expect(new Set(keysOf({ op: "swap", from: [], to: swap.to, lives: swap.lives }))).toEqual(named)
    }
  })

  test("`removeBelow` removes the overdue rows, and `changes` lists the rows that differ", () => {
    expect(rowsOf(Table.empty)).toEqual(keys.map(() => undefined))
    for (let n = 0; n < 500; n++) {
      const [{ data, ends }, time, other] = [randomStore(), 2 + random.below(4), randomStore().ends]
      expect(rowsOf(Table.removeBelow(ends, time))).toEqual(rowsOf(ends).map((end) => end < time ? undefined : end))
      const rest = [...Table.changes(ends, other)].reduce((table, [key]) => Table.remove(table, key), data)
      expect(rowsOf(rest)).toEqual(rowsOf(data).map((row, k) => rowsOf(ends)[k] === rowsOf(other)[k] ? row : undefined))
    }
  })

  test("after several writes, a row is as its last write has left it, and as before without one", () => {
    for (let n = 0; n < 500; n++) {
      const { ends } = randomStore()
      const turns = [...some(keys), ...some(keys)].map((key) => [key, random.of([5, 6, undefined])])
      const after = turns.reduce(
        (all, [key, end]) => end ? Table.set(all, key, end, end) : Table.remove(all, key),
        ends
      )
      expect(rowsOf(after)).toEqual(
        keys.map((key) => (turns.findLast(([k]) => k === key) ?? [key, Table.get(ends, key)])[1])
      )
    }
  })

  test("what a read returns for a key depends only on the key's cell, and an overdue key makes it doubtful", () => {
    const { EndIn, IsOverdue, ValueIn } = cellMeanings(keys)
    const results = new Map()
    for (let n = 0; n < 1000; n++) {
      const [kv, time, read] = [randomStore(), 3 + random.below(3), some(keys)]
      const { data, ends } = inSpec(kv)
      expect(isDoubtful(kv, time, read)).toBe(read.some((key) => IsOverdue(EndIn(ends, key), time)))
      for (const key of read) {
        const cell = `${ValueIn(data, key)} ${EndIn(ends, key)} ${time}`
        if (!results.has(cell)) results.set(cell, lastingText(kv, time, key))
        expect(lastingText(kv, time, key)).toBe(results.get(cell))
      }
    }
    expect(results.size).toBe(21)
  })
})
