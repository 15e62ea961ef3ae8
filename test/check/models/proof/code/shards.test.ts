// Goal: the reader of src/shards agrees with Node, or refuses. Method: small functions on seeded random inputs.
import { expect, test } from "vitest"
import { FALSE, number, TRUE, valueOf } from "../../../../../check/models/proof/logic/index.ts"
import type { Term } from "../../../../../check/models/proof/logic/index.ts"
import { asTerm, isFunction, isSet } from "../../../../../check/models/proof/symbolic/index.ts"
import type { Sets, Value } from "../../../../../check/models/proof/symbolic/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import * as Table from "../../../../../src/kv/Table.ts"
import { inNode, inReader, randomInput } from "./shardRule.ts"
import type { Input } from "./shardRule.ts"

const numbers = Array.from({ length: 15 }, (_, n) => n)

const plain = (t: Term): unknown => t === TRUE ? true : t === FALSE ? false : valueOf(t) ?? t
const membersOf = (set: Sets): unknown[] => numbers.map((n) => plain(set.has(number(n))))

const ofReader = (value: Value): unknown => {
  if (isSet(value)) return membersOf(value)
  if (!isFunction(value)) return plain(asTerm(value))
  return membersOf(value.domain[0]!).map((has, n) => has === true ? plain(asTerm(value.at(number(n)))) : has)
}

const ofNode = (value: unknown): unknown => {
  if (Array.isArray(value)) return numbers.map((n) => value.includes(n))
  return typeof value === "object" ? numbers.map((n) => Table.get(value as Input["t"], n) ?? false) : value
}

test.each([
  "return xs.filter((x) => x > a).map((x) => x + b)",
  "return xs.flatMap((x) => x === a ? [] : [x + 1])",
  "return [...xs.toSorted(), a, ...[b]]",
  "return xs.includes(a) || xs.every((x) => x < b)",
  "return xs.some((x) => x === a) && xs.filter((x) => x > b).length > 0",
  "return xs.length === 0 || t.size !== 0",
  "const [x, y] = [a, b]; return x - y",
  "const x = a > 2 ? null : a; return x === null ? 9 : x ?? b",
  "const x = a > 2 ? null : { b }; return x?.b ?? 7",
  "return Table.remove(Table.set(t, a, b), b)",
  "return Table.get(t, a) ?? 9",
  "return Table.tableOf([[a, b]])",
  "return Table.entries(t).map(([key, row]) => key + row)",
  "let n = a; if (b > 2) { let n = 0; n = 7 } else { n = n + 1 } return n",
  "const o = { a, b }; if (o.a > 1) o.b = o.b + 1; return o.b",
  "const ys = [...xs]; ys.push(a); return ys",
  "let n = 0; switch (a) { case 0: n = 1; case 1: n = n + 2; break; default: n = 5; case 2: n = n + b } return n",
  "const ys = []; for (const x of xs) { if (x === a) continue; ys.push(x + b) } return ys",
  "let u = t; for (const x of xs) u = Table.set(u, x, b); return u",
  "let u = t; for (const x of xs) if (Table.get(u, x) === a) u = Table.remove(u, x); return u",
  "let u = t; for (const x of new Set(xs)) u = Table.set(u, x, (Table.get(u, x) ?? 0) + 1); return u",
  "let u = t; for (const [key, row] of Table.entries(t)) u = row > a ? Table.remove(u, key) : Table.set(u, key, b); return u"
])("%s", (body) => {
  const [random, rule] = [new Random(1), inReader(body)]
  for (let run = 0; run < 40; run++) {
    const input = randomInput(random)
    expect(ofReader(rule(input))).toEqual(ofNode(inNode(body, input)))
  }
})

const table = Table.set(Table.set(Table.empty as Input["t"], 1, 2), 2, 3)

test.each([
  ["const o = { a }; const p = o; o.a = 1; return p.a", "may have an alias"],
  ["xs.push(1); return a", "may have an alias"],
  ["const o = { a }; const f = () => o.a; o.a = 1; return f()", "an inner function uses"],
  ["let n = 0; const ys = xs.map((x) => { n = x; return x }); return n", "only its own variables"],
  ["a = 1; return a", "only a local `let`"],
  ["const Table = { get: 1 }; return Table.get(t, a)", "a list is expected"],
  ["const Set = 1; for (const x of new Set(xs)) return x; return a", "hides the global Set"],
  ["return xs.length + 1", "only be compared with 0"],
  ["return xs.length > 1", "only be compared with 0"],
  ["return xs[0]", "a computed property"],
  ["const [x] = xs; return x", "only a pair"],
  ["return xs.map((x, n) => n)", "only the element"],
  ["return xs.find((x) => x > a)", "this call of find"],
  ["return xs.toSorted((x, y) => y - x)", "this call of toSorted"],
  ["return xs.reduce((sum, x) => sum + x, 0)", "expected Log, found Int"],
  ["let u = t; for (const x of xs) u = Table.set(u, x, (Table.get(u, x) ?? 0) + 1); return u", "a key twice"],
  ["let u = t; for (const x of xs) u = Table.set(u, a, x); return u", "its own key's row"],
  ["let u = t; for (const [x, y] of xs.map((x) => [a, x])) u = Table.set(u, x, y); return u", "order of this list"],
  ["let n = 0; for (const x of xs) n = x; return n", "expected a function"],
  ["const ys = []; for (const x of xs) if (ys.length === 0) ys.push(x); return ys", "may not read it"],
  ["const ys = []; for (const x of xs) { ys.push(x); break } return ys", "may not break"],
  ["const ys = []; for (const x of xs) { ys.push(x); return ys } return ys", "may not read it"],
  ["const o = { a }; for (const x of xs) o.a = x; return o.a", "may not change a field"],
  ["return xs.map((x) => xs.slice(1))", "in a loop or a callback"],
  ["return Table.removeBelow(t, a).size === 0", "no known measure"],
  ["while (a > 0) return a; return b", "while statement"]
])("refused: %s", (body, reason) => {
  expect(() => inReader(body)({ xs: [1, 2, 2], t: table, a: 1, b: 2 }))
    .toThrow(new RegExp(`^src/shards/Example.ts:3: .*${reason}`))
})
