import { describe, expect, test, vi } from "vitest"
import {
  and,
  definitionOf,
  described,
  eq,
  forall,
  implies,
  instance,
  ite,
  le,
  minus,
  not,
  number,
  plus,
  smt,
  some,
  sum,
  symbol,
  TRUE,
  word
} from "../../../../../check/models/proof/logic/index.ts"

const x = symbol("x", [], "Int")
const p = (...args) => symbol("p", args, "Bool")
const textOf = (...formulas) => smt(formulas.map((formula) => [undefined, formula])).text

describe("Terms", () => {
  test("keep sums in a normal form", () => {
    const k = symbol("k", [], "Int")
    expect(plus(x, minus(k, x))).toBe(k)
    expect(plus(plus(x, 1), k)).toBe(plus(k, plus(number(1), x)))
  })

  test("do not capture a variable that is substituted under a quantifier", () => {
    const inner = forall("Int", (a) => forall("Int", (b) => p(a, b)))
    const result = forall("Int", (c) => instance(inner, plus(c, 1)))
    expect(result).toBe(forall("Int", (a) => forall("Int", (b) => p(plus(a, 1), b))))
    expect(textOf(result)).toContain("(forall ((?Int_1 Int) (?Int_0 Int)) (p (+ ?Int_1 1) ?Int_0))")
  })

  test("keep a closed quantifier apart from an enclosing one", () => {
    const closed = forall("Int", (a) => p(a, a))
    expect(instance(forall("Int", (a) => and(p(a, x), closed)), number(3))).toBe(and(p(number(3), x), closed))
  })

  test.each([
    [() => not(x), "expected Bool, found Int"],
    [() => implies(TRUE, x), "expected Bool, found Int"],
    [() => ite(x, x, x), "expected Bool, found Int"],
    [() => eq(x, word("a")), "expected Int, found Word"],
    [() => le(word("a"), word("a")), "expected Int, found Word"],
    [() => instance(forall("Int", p), TRUE), "expected Int, found Bool"],
    [() => number(0.5), "0.5 is not an integer below 2^53"],
    [() => sum([[2 ** 30, number(2 ** 30)]]), "is not an integer below 2^53"],
    [() => symbol("and", [], "Bool"), '"and" cannot name a symbol'],
    [() => symbol("a b", [], "Bool"), '"a b" cannot name a symbol'],
    [() => textOf(p(x), p(word("a"))), "p is used both as (Int) Bool and as (Word) Bool"],
    [() => forall("Int", (k) => some("s", "Bool", [x], (s) => eq(s, p(k)))), "s depends on more than its key"]
  ])("refuse ill-formed input, case %#", (build, message) => {
    expect(build).toThrow(message)
  })
})

describe("A Skolem symbol", () => {
  const above = (n) => some("above", "Int", [n], (m) => le(n, m))

  test("is a function of the bound variables, and its definition is asserted for all of them", () => {
    let skolem
    const text = textOf(forall("Int", (k) => p(skolem = above(k))))
    expect(skolem.args).toHaveLength(1)
    expect(definitionOf(skolem.op)).toBe(forall("Int", (k) => le(k, above(k))))
    expect(text).toContain(`(<= ?Int_0 (${skolem.op} ?Int_0))`)
  })

  test("differs for different keys, and with `described` for different properties", () => {
    expect(above(x)).not.toBe(above(plus(x, 1)))
    expect(described("d", "Int", [x], (m) => le(x, m))).not.toBe(described("d", "Int", [x], (m) => le(m, x)))
  })
})

test("The text of a query does not depend on the terms that were built before", async () => {
  const query = async (order) => {
    vi.resetModules()
    const logic = await import("../../../../../check/models/proof/logic/index.ts")
    const parts = Object.fromEntries(order.map((name) => {
      const key = logic.symbol("f", [logic.word(name)], "Int")
      return [name, logic.some("s", "Int", [key], (s) => logic.le(key, s))]
    }))
    return logic.smt([[undefined, logic.le(logic.plus(parts.a, parts.b), logic.number(0))]]).text
  }
  expect(await query(["c", "b", "a"])).toBe(await query(["a", "b"]))
})
