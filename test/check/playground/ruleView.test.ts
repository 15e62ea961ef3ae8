import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { compile } from "../../../check/playground/page/engine/compile.ts"
import { conditionPairs } from "../../../check/playground/page/why/conditionPairs.ts"
import { counterpartsOf, oneLine } from "../../../check/playground/page/why/conditions.ts"
import { observationsOf, rulesIn, ruleView } from "../../../check/playground/page/why/ruleView.ts"
import type { Sources } from "../../../check/playground/page/why/ruleView.ts"
import { explanationOf } from "../../../check/playground/page/why/tlaSymbols.ts"
import { operatorIn, tlaTokens } from "../../../check/playground/page/why/tlaTokens.ts"
import { ruleFiles, specFileOf } from "../../../check/playground/ruleFiles.ts"

const read = (file: string): string => readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8")
const texts = Object.fromEntries([...ruleFiles, ...ruleFiles.map(specFileOf)].map((file) => [file, read(file)]))
const compiled = new Map(ruleFiles.map((file) => [file, compile(file, texts[file]!)]))
const sources: Sources = { texts, originals: texts, sitesOf: (file) => compiled.get(file)! }

const rules = ruleFiles.flatMap((file) =>
  rulesIn(sources, file).map((name) => {
    const { tla } = ruleView(sources, { file, name })
    const conditions = observationsOf(sources, { file, name })
      .filter(({ kind }) => kind === "test")
      .map(({ code }) => oneLine(code))
    return { file, name, tla, conditions, counterparts: counterpartsOf(name, conditions, tla.text, tla) }
  })
)

/** The TLA+ that each condition is paired with in `body`, with the offset at which it starts. */
const paired = (conditions: ReadonlyArray<string>, body: string): ReadonlyArray<string | undefined> =>
  counterpartsOf("Example", conditions, body, { start: 0, end: body.length })
    .map((found) => found && `${found.start}: ${body.slice(found.start, found.end)}`)

describe("conditions in both languages", () => {
  it.each(["src/raft/", "src/"])("at least nine in ten of those in %s are marked", (under) => {
    const found = rules.filter(({ file }) => file.startsWith(under)).flatMap(({ counterparts }) => counterparts)
    expect(found.length).toBeGreaterThan(150)
    expect(found.filter(Boolean).length / found.length).toBeGreaterThanOrEqual(0.9)
  })

  it("each pair of the table occurs in both texts of its rule", () => {
    const stale = Object.entries(conditionPairs).flatMap(([name, pairs]) =>
      pairs.filter(([typescript, wording]) =>
        !rules.some(({ conditions, counterparts, name: rule, tla }) =>
          rule === name
          && counterparts.some((found, n) =>
            conditions[n] === typescript && found !== undefined && tla.text.slice(found.start, found.end) === wording
          )
        )
      )
    )
    expect(stale).toEqual([])
  })

  it("operators, membership and emptiness are translated", () => {
    expect(paired(
      ["a.x !== null", "!a.set.includes(j)", "a.list.length === 0", "!a.settings.on"],
      "a.x # Nil \\/ j \\notin a.set \\/ a.list = <<>> \\/ ~Settings.on"
    )).toEqual(["0: a.x # Nil", "13: j \\notin a.set", "31: a.list = <<>>", "48: ~Settings.on"])
  })

  it("a part of a longer expression, a definition, an argument and a comment are no counterparts", () => {
    expect(paired(["a < b", "ok"], "\\* a < b\n ok == x.a < b /\\ a < b + 1 /\\ a < b.c /\\ F(ok)"))
      .toEqual([undefined, undefined])
  })

  it("conditions with the same wording get successive occurrences", () => {
    expect(paired(["a > 1", "a > 1"], "IF a > 1 THEN 0 ELSE a > 1")).toEqual(["3: a > 1", "21: a > 1"])
  })
})

describe("TLA+ notation", () => {
  it("every symbol, keyword and standard operator of every operator that can be shown is explained", () => {
    const standard =
      /^([A-Z_]{2,}|Len|Head|Tail|Append|Seq|SubSeq|SelectSeq|Cardinality|IsFiniteSet|Nat|Max|Min|Nil|None)$/
    const notation = ruleFiles.flatMap((file) => {
      const spec = texts[specFileOf(file)]!
      return Object.keys(compiled.get(file)!.functions)
        .flatMap((name) => operatorIn(spec, name) ?? [])
        .flatMap((operator) => tlaTokens(spec, operator))
        .filter(({ kind, text }) => kind === "symbol" ? !"(),.".includes(text) : kind === "word" && standard.test(text))
        .map((token) => ({ text: token.text, explanation: explanationOf(token, file) }))
    })
    expect(new Set(notation.map(({ text }) => text)).size).toBeGreaterThan(40)
    expect(new Set(notation.filter(({ explanation }) => !explanation).map(({ text }) => text))).toEqual(new Set())
  })

  it("symbols are read whole, and comments and strings hide them", () => {
    expect(tlaTokens(`<<a>> \\in S \\ {"/\\"} \\/ [x |-> 1..2] \\* ==`).map(({ text }) => text).join(" "))
      .toBe(`<< a >> \\in S \\ { "/\\" } \\/ [ x |-> 1 .. 2 ] \\* ==`)
  })
})
