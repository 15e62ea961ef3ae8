import { describe, expect, test } from "vitest"
import {
  isSameExpression,
  Modules,
  parseExpression,
  Untranslatable
} from "../../../../../check/models/proof/tla/index.ts"

const refusal = (run) => {
  try {
    run()
  } catch (error) {
    if (error instanceof Untranslatable) return error.message
    throw error
  }
  return "accepted"
}

describe("The TLA+ parser", () => {
  test.each([
    ["a /\\ b => c <=> d", "(a /\\ b) => (c <=> d)"],
    ["~ a = b /\\ c", "(~ (a = b)) /\\ c"],
    ["a - b - c + d", "((a - b) - c) + d"],
    ["- a - 2 * b", "(- a) - (2 * b)"],
    ["k \\in a + 1 .. b \\cup S", "k \\in (((a + 1) .. b) \\cup S)"],
    ["DOMAIN f.g \\ S", "(DOMAIN (f.g)) \\ S"],
    ["UNION S \\cup T", "(UNION S) \\cup T"],
    ["a /\\ \\E x \\in S : b \\/ c", "a /\\ (\\E x \\in S : (b \\/ c))"],
    ["IF a THEN b ELSE c + 1", "IF a THEN b ELSE (c + 1)"],
    ["CASE a -> 1 [] b -> 2 [] OTHER -> 3", "IF a THEN 1 ELSE IF b THEN 2 ELSE 3"],
    ["/\\ a => b\n/\\ c", "(a => b) /\\ c"],
    ["/\\ a\n/\\ b\n=> c", "(a /\\ b) => c"],
    ["/\\ a\n/\\ b\n   => c", "a /\\ (b => c)"],
    ["\\/ /\\ a\n   /\\ \\A x \\in S : b\n\\/ c", "(a /\\ (\\A x \\in S : b)) \\/ c"],
    ["(* a (* b *) + c *) d \\* + e (*\n + f", "d + f"],
    ["(* a\n*) /\\ a => b\n   /\\ c", "(a => b) /\\ c"]
  ])("reads %j as %j", (text, bracketed) => {
    expect(isSameExpression(parseExpression(text), parseExpression(bracketed))).toBe(true)
  })

  test("distinguishes expressions that differ in their brackets", () => {
    expect(isSameExpression(parseExpression("a - b - c"), parseExpression("a - (b - c)"))).toBe(false)
  })

  test.each([
    ["a /\\ b \\/ c", "1: /\\ and \\/ need parentheses"],
    ["/\\ a\n\\/ b", "2: /\\ and \\/ need parentheses"],
    ["a => b => c", "1: => and => need parentheses"],
    ["a < b = c", "1: < and = need parentheses"],
    ["a \\cup b \\ c", "1: \\cup and \\ need parentheses"],
    ["a \\land b \\lor c", "1: /\\ and \\/ need parentheses"],
    ["\\land a\n\\land b", '1: unexpected "\\\\land"'],
    ["a -- b", '1: unexpected "--"'],
    ["a <-1", '1: unexpected "<-"'],
    ["a\n  \\oplus b", '2: unexpected "\\\\oplus"'],
    ["1.5", '1: unexpected "5"'],
    ["9007199254740993", '1: unexpected "9007199254740993"'],
    ["[S -> T]", '1: unexpected "->"'],
    ["IF a THEN ELSE", '1: unexpected "ELSE"'],
    ["\\A x : x", '1: unexpected ":"'],
    ["/\\ (a\n+ b)", '2: unexpected "+"'],
    ["a +", "1: unexpected end"],
    ["[f EXCEPT ! = 1]", '1: unexpected "="'],
    ["[a |-> 1, a |-> 2]", "1: a is declared twice"],
    ["\\A x, x \\in S : x", "1: x is declared twice"],
    ["LET a == 1 a == 2 IN a", "1: a is declared twice"],
    ['"a\\"b"', "1: a string must end on its line and contain no backslash"],
    ["a\n(* (* *)", "2: the comment is not closed"],
    ["/\\ a\n\t/\\ b", "2: a tab makes columns ambiguous"]
  ])("refuses %j", (text, message) => {
    expect(refusal(() => parseExpression(text, "M.tla"))).toBe(`M.tla:${message}`)
  })
})

describe("Modules", () => {
  const module = (body) => `---- MODULE M ----\n${body}\n====\n`

  test("reads only the definitions between the header and the end", () => {
    const text = module("EXTENDS N\nA == 1\n----\nTHEOREM A = 1\na \\prec b == 2")
    const modules = new Modules({ M: `Before == "\n${text}After == "` })
    expect(modules.namesIn("M")).toEqual(["A", "\\prec"])
    expect(modules.get("\\prec")).toMatchObject({ params: ["a", "b"], body: { file: "M", line: 7, value: 2 } })
  })

  test("parses a definition on first use", () => {
    const modules = new Modules({ M: module("A == 1\nSpec == [][A]_x") })
    expect(modules.text("A")).toBe("A == 1")
    expect(refusal(() => modules.get("Spec"))).toBe('M:3: unexpected "[]"')
  })

  test.each([
    [{ M: module("A == TRUE\n/\\ FALSE") }, 'M:3: "/\\\\" begins no definition or declaration'],
    [{ M: module("INSTANCE N") }, 'M:2: "INSTANCE" begins no definition or declaration'],
    [{ M: module("LOCAL A == 1") }, 'M:2: "LOCAL" begins no definition or declaration'],
    [{ M: module("A == 1"), N: module("\nA == 1") }, "N:3: A is already defined at M:2"],
    [{ M: module("A == 1"), N: module("CONSTANTS B, A") }, "M:2: A is also declared"],
    [{ M: "---- MODULE M ----\nA == 1" }, "M:2: the module has no end"]
  ])("refuses malformed modules, case %#", (texts, message) => {
    expect(refusal(() => new Modules(texts))).toBe(message)
  })
})
