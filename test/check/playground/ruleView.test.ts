import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { compile } from "../../../check/playground/page/engine/compile.ts"
import { branches } from "../../../check/playground/page/why/branches.ts"
import { conditionPairs } from "../../../check/playground/page/why/conditionPairs.ts"
import { counterpartsOf, oneLine } from "../../../check/playground/page/why/conditions.ts"
import { ruleSentences } from "../../../check/playground/page/why/ruleSentences.ts"
import { observationsOf, rulesIn, ruleView } from "../../../check/playground/page/why/ruleView.ts"
import type { Sources } from "../../../check/playground/page/why/ruleView.ts"
import { sentencesFor, sentencesOf } from "../../../check/playground/page/why/sentencesOf.ts"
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
      .filter(({ isInLoop, kind }) => kind === "test" && !isInLoop)
      .map(({ code }) => oneLine(code))
    return { file, name, tla, conditions, counterparts: counterpartsOf(name, conditions, tla.text, tla) }
  })
)

/** The TLA+ that each condition is paired with in `body`, with the offset at which it starts. */
const paired = (conditions: ReadonlyArray<string>, body: string): ReadonlyArray<string | undefined> =>
  counterpartsOf("Example", conditions, body, { start: 0, end: body.length })
    .map((found) => found && `${found.start}: ${body.slice(found.start, found.end)}`)

describe("conditions in both languages", () => {
  it.each(["src/raft/", "src/"])("at least nine in ten of those outside loops in %s are marked", (under) => {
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

describe("rules in plain words", () => {
  // A bug can make the panel show any function that exists in both languages.
  const showable = ruleFiles.flatMap((file) =>
    Object.keys(compiled.get(file)!.functions)
      .filter((name) => operatorIn(texts[specFileOf(file)]!, name) !== undefined)
      .map((name) => ({ file, name }))
  )

  it("every rule that the panel can show has a sentence", () => {
    expect(showable.length).toBeGreaterThan(rules.length)
    expect(showable.filter((rule) => sentencesOf(rule).length === 0)).toEqual([])
  })

  it("every sentence belongs to such a rule", () => {
    const stale = Object.entries(ruleSentences).flatMap(([module, sentences]) =>
      Object.keys(sentences).filter((key) => !showable.some((r) => r.name === key && r.file.endsWith(`/${module}.ts`)))
    )
    expect(stale).toEqual([])
  })

  it("a call is explained by the rules of Figure 2 that fired, or else by the rule's own sentence", () => {
    const all = sentencesOf({ file: "src/raft/Replication.ts", name: "HandleAppendEntriesRequest" })
    expect(sentencesFor(all, new Set(["A2", "AE2"])).map(({ id }) => id)).toEqual(["AE2"])
    expect(sentencesFor(all, new Set(["A2"])))
      .toEqual([{ text: ruleSentences["Replication"]!["HandleAppendEntriesRequest"] }])
  })
})

describe("branches of extensions", () => {
  it.each(Object.entries(branches))("each one of %s is found in both languages, with whole brackets", (name, parts) => {
    const rule = rules.find((rule) => rule.name === name)!
    const { tla, typescript } = ruleView(sources, rule, { unused: parts.flatMap(([extensions]) => extensions) })
    for (const { folds, text } of [typescript, tla]) {
      expect(folds).toHaveLength(parts.length)
      for (const part of folds.map(({ end, start }) => text.slice(start, end))) {
        expect(part.split(/[([{]/).length, part).toBe(part.split(/[)\]}]/).length)
      }
    }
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
