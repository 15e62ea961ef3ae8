import { describe, expect, test } from "vitest"
import { and, FALSE, not, smt, symbol, TRUE } from "../../../../../check/models/proof/logic/index.ts"
import {
  elementsOf,
  equal,
  Evaluator,
  nil,
  sequence,
  setWhere
} from "../../../../../check/models/proof/symbolic/index.ts"
import { Modules, parseExpression, Untranslatable } from "../../../../../check/models/proof/tla/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { solver, withoutSolver } from "../solver.ts"
import { inputTypes, literal, randomExpression, randomInputs, types, Undefined } from "./expressions.ts"

const anySequence = (name) =>
  sequence(symbol(`${name}.length`, [], "Int"), (n) => symbol(name, [n], "Int"), { unknown: true })
const unknowns = {
  x: symbol("x", [], "Int"),
  y: symbol("y", [], "Int"),
  p: symbol("p", [], "Bool"),
  Nil: nil,
  j: symbol("j", [], "Id"),
  S: setWhere("Int", (k) => symbol("S", [k], "Bool")),
  s: anySequence("s"),
  t: anySequence("t")
}
const scopeOf = (values) => Object.fromEntries(Object.entries(values).map(([name, v]) => [name, () => v]))
const definitions = `
Twice(F(_), a) == F(F(a))
Next(n) == n + 1
RECURSIVE Sum(_)
Sum(n) == IF n = 0 THEN 0 ELSE n + Sum(n - 1)
Leaks == x
RECURSIVE Lazy(_)
Lazy(n) == [a |-> Lazy(n + 1).a]`
const evaluator = new Evaluator(new Modules({ "M.tla": definitions }), { Majority: () => symbol("most", [], "Bool") })
const value = (text, values = unknowns) => evaluator.value(parseExpression(text, "E"), scopeOf(values))

describe("The symbolic evaluator", () => {
  test.each([
    ["Twice(Next, x)", "x + 2"],
    ["Twice(LAMBDA n : n + y, x)", "x + y + y"],
    ["Sum(4)", "10"],
    ["x = Nil \\/ Nil = [a |-> 1]", "FALSE"],
    ["(IF p THEN Nil ELSE x) = Nil", "p"],
    ["(IF p THEN [a |-> 1] ELSE Nil) # Nil", "p"],
    ['[term |-> x, type |-> "noop", value |-> ""].term', "x"]
  ])("gives %s and %s the same term", (a, b) => {
    expect(value(a)).toBe(value(b))
  })

  test("recognizes a majority by its shape", () => {
    expect(value("2 * Cardinality(S \\cap DOMAIN s) > Cardinality(DOMAIN s)").op).toBe("most")
  })

  test.each([
    ["2 * Cardinality(S \\cap DOMAIN s) >= Cardinality(DOMAIN s)", "E:1: Cardinality is unknown to the translator"],
    ["3 * Cardinality(S \\cap DOMAIN s) > Cardinality(DOMAIN s)", "E:1: Cardinality is unknown to the translator"],
    ["2 * Cardinality(S \\cap DOMAIN s) > Cardinality(DOMAIN t)", "E:1: Cardinality is unknown to the translator"],
    ["Leaks", "M.tla:6: x is unknown to the translator"],
    ["x' = x", "E:1: ' is unknown to the translator"],
    ["toString", "E:1: toString is unknown to the translator"],
    ["Sum(x)", "M.tla:5: the evaluation is more than 500 levels deep"],
    ["Lazy(x).a", "M.tla:8: the evaluation is more than 500 levels deep"],
    ["LET a .. b == {} IN 1", "E:1: LET redefines .."],
    ["Next(1, 2)", "E:1: expected 1 argument, found 2"],
    ["Len(s, t)", "E:1: expected 1 argument, found 2"],
    ["\\A k \\in S : k(1)", "E:1: a value takes no arguments"],
    ["CHOOSE k \\in {S} : TRUE", "E:1: CHOOSE of a set is not translated"],
    ["CHOOSE k \\in {} : TRUE", "E:1: CHOOSE finds no element"],
    ["(1 :> 2) @@ s", "E:1: @@ is unknown to the translator"],
    [
      "LET v == IF p THEN Nil ELSE x IN IF v = Nil THEN v + 1 ELSE 0",
      "E:1: expected Int, found a value of varying shape"
    ],
    [
      "LET v == IF p THEN Nil ELSE x IN IF v = 1 THEN 0 ELSE v + 1",
      "E:1: expected Int, found a value of varying shape"
    ],
    ["CASE p -> 1", "E:1: a CASE needs OTHER, unless one of its guards is known to be true"],
    ["Max({k \\in Nat : k > x})", "E:1: Max of a set that may be infinite"],
    ["Min(IF p THEN S ELSE {k + 1 : k \\in Int} \\cup S)", "E:1: Min of a set that may be infinite"],
    ["x * y", "E:1: a product needs a constant factor"],
    ['p /\\\n  x + "a" > 0', "E:2: expected Int, found Word"],
    ['"a" \\in Int', "E:1: expected Int, found Word"],
    ["IF x THEN 1 ELSE 2", "E:1: expected Bool, found Int"],
    ["x <=> x", "E:1: expected Bool, found Int"],
    ["Len([k \\in S |-> k])", "E:1: expected a sequence, found a function"],
    ["s[1, 2]", "E:1: expected 1 argument, found 2"],
    ["DOMAIN [a, b \\in S |-> a]", "E:1: DOMAIN of a function of several arguments is not translated"],
    ["{a + b : a, b \\in S}", "E:1: a set comprehension with several variables is not translated"],
    ["[a |-> 1] = [b |-> 1]", "E:1: records with different fields cannot be compared"],
    ["j = 1", "E:1: expected Id, found Int"],
    ["(IF p THEN Nil ELSE x) + 1", "E:1: expected Int, found a value of varying shape"],
    ["[a |-> 1].b", "E:1: a record has no field b"],
    ["[[a |-> 1] EXCEPT !.b = 2]", "E:1: a record has no field b"],
    ['[term |-> 1, type |-> 2, value |-> ""]', "E:1: expected Word, found Int"],
    [
      "[voters |-> IF p THEN <<>> ELSE <<{}>>, learners |-> {}]",
      "E:1: a configuration must have one or two groups of voters"
    ]
  ])("refuses %j", (text, message) => {
    expect(() => value(text)).toThrow(expect.objectContaining({ name: "Untranslatable", message }))
  })

  test.each(["Len(s) == 0", "Cardinality(S) == 0", "Max(S) == CHOOSE x \\in S : TRUE"])("refuses %s", (text) => {
    expect(() => new Evaluator(new Modules({ M: text }))).toThrow(/^M:1: \w+ differs from the translator's built-in/)
  })
})

describe.skipIf(!solver)(`Translated expressions${withoutSolver}`, () => {
  const notUnsat = expect.stringMatching(/^sat|unknown/)
  const verdict = async (formula) =>
    formula === TRUE ? "sat" : formula === FALSE
      ? "unsat"
      : (await solver.ask(smt([[undefined, formula]]).text, { rlimit: 200_000 })).verdict

  test.each([
    "<<1, 2>>[3] = 2",
    "<<1, 2>>[3] = <<1, 2>>[4]",
    "[k \\in {} |-> 1][1] = [k \\in {} |-> 1][2]",
    "[<<1>> EXCEPT ![2] = 5][2] = 5",
    "SubSeq(<<1>>, 1, 2)[2] = 1",
    "<<[a |-> 1, b |-> 1]>>[2].a = <<[a |-> 1, b |-> 1]>>[2].b",
    "Len(<<(<<1>>)>>[2]) = 1",
    "1 \\in <<{1}>>[2]",
    "Max({k \\in 1 .. 0 : TRUE}) = 0",
    "Head(Tail(<<1>>)) = 1",
    "Len(Tail(Tail(<<1>>))) = 0",
    "(CHOOSE k \\in {1, 2} : TRUE) = 1",
    "(CHOOSE k \\in 1 .. 2 : k > 2) \\in {1, 2}",
    "(CHOOSE r \\in {[a |-> k, b |-> 0] : k \\in {1, 2}} : TRUE).a = (CHOOSE r \\in {[a |-> k, b |-> 1] : k \\in {1, 2}} : TRUE).a",
    // A guard justifies an index only under its own quantifier.
    "LET f == [k \\in 1 .. 2 |-> 7] IN (\\A k \\in 1 .. 2 : f[k] = 7) => \\A k \\in 1 .. 3 : f[k] = 7",
    "LET y == [k \\in S |-> 7][x] IN (\\A k \\in {n \\in Int : x \\in S} : y = 7) /\\ y = 7"
  ])("leave %s open", async (text) => {
    expect([await verdict(value(text)), await verdict(not(value(text)))]).toEqual(["sat", "sat"])
  })

  // Random expressions do not have these shapes.
  test.each([
    "\\A m \\in {IF p THEN [a |-> 1] ELSE [a |-> 2, b |-> 3]} : m.a = 1 <=> p",
    "(IF p THEN [a |-> 1] ELSE [a |-> 2, b |-> 3]).a = 1 <=> p",
    "[[a \\in Int, b \\in Int |-> a - b] EXCEPT ![1, 2] = @ + 6][x, y] = IF x = 1 /\\ y = 2 THEN 5 ELSE x - y",
    "[[a |-> 1] EXCEPT !.a = @ + 1, !.a = 3 * @].a = 6",
    '[term |-> x, type |-> "noop", value |-> "a"] = [term |-> y, type |-> "noop", value |-> "a"] <=> x = y',
    '[term |-> x, type |-> "command", value |-> IF p THEN "a" ELSE "b"].value = "a" <=> p',
    "Len([voters |-> IF p THEN <<{}>> ELSE <<{}, {}>>, learners |-> {}].voters) = 1 <=> p",
    "\\E b \\in BOOLEAN : b = ~ p",
    "(CHOOSE r \\in {[a |-> 1, b |-> x], [a |-> 2, b |-> y]} : r.a = 2).b = y",
    "LET v == IF p THEN Nil ELSE x > 0 IN (IF v = Nil THEN 0 ELSE IF v THEN 1 ELSE 2) = 1 <=> ~ p /\\ x > 0",
    "LET v == IF p THEN [a |-> x] ELSE Nil IN (IF v = Nil THEN x + 1 ELSE [v EXCEPT !.a = @].a) = x <=> p",
    "x \\in (IF p THEN {x} ELSE {x + 1}) <=> p",
    "(IF \\E k \\in S : k = x THEN 1 ELSE 2) = 1 <=> x \\in S"
  ])("prove %s", async (text) => {
    expect([await verdict(not(value(text))), await verdict(value(text))]).toEqual(["unsat", notUnsat])
  })

  test.each([
    "SelectSeq(<<x, y, 3>>, LAMBDA k : k # y)",
    "IF p THEN <<x>> ELSE SelectSeq(<<1, y>>, LAMBDA k : k > x)",
    "IF p THEN <<>> ELSE <<x, y>>"
  ])("know the elements of %s without its indexes", async (text) => {
    const list = value(text)
    const claim = equal(list.elements, elementsOf({ ...list, elements: undefined }))
    expect([await verdict(not(claim)), await verdict(claim)]).toEqual(["unsat", notUnsat])
  })

  /** The claim that a random expression has the value that the independent evaluator computes, unless it is refused. */
  const randomClaim = (random, inputs, values) => {
    const type = random.of(types)
    const expression = randomExpression(random, type, 2 + random.below(3))
    let text
    try {
      text = `(${expression.text}) = ${literal(type, expression.value(inputs))}`
      return [{ text, claim: value(text, values) }]
    } catch (error) {
      if (error instanceof Undefined) return randomClaim(random, inputs, values)
      // These are the refusals of well-typed expressions. An empty sequence or set has no sort of elements.
      if (error instanceof Untranslatable && /may be infinite|Entry|finds no element/.test(error.reason)) return []
      throw new Error(text, { cause: error })
    }
  }

  test.each([
    { mode: "literal", batches: 30 },
    // The translator sees unknown inputs, and only the solver their values.
    { mode: "unknown", batches: 20 }
  ])("have the value that an independent evaluator computes, on $mode inputs", async ({ mode, batches }) => {
    const random = new Random(batches)
    const batchSize = 10
    const total = batches * batchSize * (process.env.LOCKSTEP_SWEEP ? 20 : 1)
    let confirmed = 0
    for (let done = 0; done < total; done += batchSize) {
      const inputs = randomInputs(random)
      const texts = Object.entries(inputs).map(([name, v]) => [name, literal(inputTypes[name], v)])
      const known = Object.fromEntries(texts.map(([name, text]) => [name, value(text)]))
      const values = mode === "literal" ? known : unknowns
      const premise = mode === "literal" ? TRUE : and(...texts.map(([name]) => equal(known[name], unknowns[name])))
      const batch = Array.from({ length: batchSize }, () => randomClaim(random, inputs, values)).flat()
      const all = and(...batch.map(({ claim }) => claim))
      const isProved = await verdict(and(premise, not(all))) === "unsat"
      for (const { text, claim } of batch) {
        const opposite = isProved ? "unsat" : await verdict(and(premise, not(claim)))
        expect(opposite, `${text} with ${texts.join("; ")}`).not.toBe("sat")
        if (opposite === "unsat") confirmed++
      }
      // A contradiction among the definitions of Skolem symbols would prove everything.
      expect(await verdict(and(premise, all)), batch.map(({ text }) => text).join("\n")).not.toBe("unsat")
    }
    expect(confirmed).toBeGreaterThan(0.95 * total)
  })
})
