// Goal: expressions have the values that TLA+ gives them, and an expression without a value is an error.
import { expect, it } from "vitest"
import { EvaluationError, Evaluator, faultOf, show } from "../../../../../check/models/proof/concrete/index.ts"
import { builtIns } from "../../../../../check/models/proof/concrete/operators.ts"
import { projectSources } from "../../../../../check/models/proof/projectSources.ts"
import { Modules, parseExpression, Untranslatable } from "../../../../../check/models/proof/tla/index.ts"
import { synonyms } from "../../../../../check/models/proof/tla/operators.ts"

const modules = new Modules({
  "M.tla": [
    "Factorial(n) == IF n = 0 THEN 1 ELSE n * Factorial(n - 1)",
    "Twice(F(_), x) == F(F(x))",
    "Guarded(n) == \\A k \\in 1 .. n : k > 2 => k > 1",
    "Either(b) == IF b THEN 1 ELSE Unknown"
  ].join("\n")
})
const valueOf = (text: string) => new Evaluator(modules, {}).value(parseExpression(text))

it.each([
  ["Factorial(5) - 2 * -3", "126"],
  ["<<Twice(Factorial, 3), Twice(LAMBDA x : x + 1, 0), LET d(x) == 2 * x IN Twice(d, 1)>>", "<<720, 2, 4>>"],
  ["Cardinality({1, 1, 2} \\cup {2, 3})", "3"],
  ["{x * y : x \\in 1 .. 2, y \\in 1 .. 2}", "{1, 2, 4}"],
  ["<<(1 .. 4) \\ {2}, (1 .. 4) \\cap {4, 5}, {x \\in 1 .. 4 : x > 2}>>", "<<{1, 3, 4}, {4}, {3, 4}>>"],
  ["UNION {{1}, {1, 2}, {}}", "{1, 2}"],
  ["SUBSET {1, 2} = {{}, {2}, {1}, {2, 1}}", "TRUE"],
  [
    "<<{1} = {1, 2}, {1, 2} = {1}, [a |-> 1] = [a |-> 1, b |-> 2], <<1, 2>> = <<2, 1>>>>",
    "<<FALSE, FALSE, FALSE, FALSE>>"
  ],
  ["<<[k \\in 1 .. 2 |-> k + 1] = <<2, 3>>, [k \\in 1 .. 3 |-> k + 1] = <<2, 3>>>>", "<<TRUE, FALSE>>"],
  ["SubSeq(Append(<<1>>, 2) \\o [k \\in 1 .. 2 |-> k + 2], 2, 3)", "<<2, 3>>"],
  ["[[a |-> <<1, 2>>, b |-> 0] EXCEPT !.a[2] = @ + 1, !.a[2] = 2 * @]", "[a |-> <<1, 6>>, b |-> 0]"],
  [
    "LET f == [x \\in 1 .. 2, s \\in {{}, {1}} |-> x] g == [f EXCEPT ![1, {1}] = 7] IN "
    + "<<g[1, {1}], g[1, {}], f[1, {1}]>>",
    "<<7, 1, 1>>"
  ],
  ["LET f == [x \\in -2 .. 1 |-> x] g == [f EXCEPT ![0] = 7] IN <<f[0], g[0], g[-1], f[-2]>>", "<<0, 7, -1, -2>>"],
  ["CHOOSE x \\in 1 .. 5 : x * x = 9", "3"],
  ["CASE 1 = 2 -> 1 [] 2 = 2 -> 2 [] OTHER -> 3", "2"],
  ["LET unused == <<>>[1] IN FALSE => unused", "TRUE"],
  ["Either(TRUE)", "1"],
  // Guards are moved out of the inner loops.
  ["\\A x, y \\in 1 .. 3 : y = 2 /\\ x < y => x = 1", "TRUE"],
  ["\\A x, y \\in 1 .. 3 : y = 3 /\\ x < y => x = 1", "FALSE"],
  ["\\A x \\in 1 .. 3, y \\in {} : x = 1 => FALSE", "TRUE"],
  ["\\E x \\in 1 .. 3, y \\in {} : x = 1", "FALSE"],
  ["\\E x, y \\in 0 .. 2 : y > 0 /\\ <<5, 6>>[y] = x + 4 /\\ x = 2", "TRUE"]
])("%s", (text, expected) => {
  expect(show(valueOf(text))).toBe(expected)
})

it.each([
  "<<1>>[2]",
  "SubSeq(<<1>>, 1, 2)",
  "[x \\in {1} |-> x][2]",
  "[a |-> 1].b",
  "[[a |-> 1] EXCEPT !.b = 2]",
  "CHOOSE x \\in {} : TRUE",
  "CASE FALSE -> 1",
  "1 /\\ TRUE",
  '"a" < 1'
])("%s has no value", (text) => {
  expect(() => valueOf(text)).toThrow(EvaluationError)
})

it.each([
  ["/\\ TRUE\n/\\ 1\n/\\ TRUE", 2],
  ["[a |-> 1,\n b |-> <<>>[1]]", 2],
  ["LET a == <<>>[1] IN\n 1 + a", 1],
  ["LET f == [n \\in {1} |-> n.a] IN\n f[1]", 1],
  ["\\A n \\in {1} :\n n = 1 =>\n n.a", 3]
])("%j fails in line %i", (text, line) => {
  expect.assertions(1)
  try {
    valueOf(text)
  } catch (error) {
    expect(faultOf(error)).toMatchObject({ line })
  }
})

it("the manual lists each built-in operator and each synonym", () => {
  const page = projectSources.read("docs/check/random-calls.md")
  const unlisted = [...Object.keys(builtIns), ...synonyms.keys()].filter((name) => !page.includes(`\`${name}\``))
  expect(unlisted).toEqual(["-.", "no case applies"])
})

it("refuses an unknown name with its place, and a wrong number of arguments", () => {
  expect(() => valueOf("Either(FALSE)")).toThrow("M.tla:4: Unknown has no value")
  expect(() => valueOf("Factorial(1, 2)")).toThrow(Untranslatable)
})

it("lists an implication until its premise has been true", () => {
  const evaluator = new Evaluator(modules, {})
  evaluator.call("Guarded", 2)
  expect(evaluator.unmetPremises()).toEqual([{ definition: "Guarded", file: "M.tla", line: 3 }])
  evaluator.call("Guarded", 3)
  expect(evaluator.unmetPremises()).toEqual([])
})
