// Goal: at every step of every lesson, each rule that the panel offers has true marks and a sentence that is in force.
import { globSync, readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { serversAt } from "../../../check/playground/figure2/sentenceInForce.ts"
import { linkRules } from "../../../check/playground/page/engine/Rules.ts"
import { parseLesson } from "../../../check/playground/page/lessons/parseLesson.ts"
import { nodesAlong, routesOf } from "../../../check/playground/page/lessons/routes.ts"
import { Node } from "../../../check/playground/page/session/Node.ts"
import { listedCalls } from "../../../check/playground/page/why/chooseCall.ts"
import { ruleView, runsChanged } from "../../../check/playground/page/why/ruleView.ts"
import { sentencesOf } from "../../../check/playground/page/why/sentencesOf.ts"
import { long } from "../../support/long.ts"
import { playgroundData } from "../../support/Playground.ts"
import { readings } from "./readings.ts"
import { specValues } from "./specValue.ts"

const data = await playgroundData()
const parts = Object.entries(data.lessons).map(([id, source]) => parseLesson(id, source))

/** Each call that the panel lists, at each step of each lesson. */
const shown = [...new Set(parts.map(({ mutant }) => mutant))].flatMap((mutant) => {
  const rules = linkRules(data, { mutant })
  const sources = { texts: rules.texts, sitesOf: rules.sitesOf, originals: data.texts }
  const specValue = specValues(rules.texts)
  return parts.filter((part) => part.mutant === mutant).flatMap((part) => {
    const root = new Node(rules, rules.engine.openScenario(part.paragraphs[0]!.scenario).moment)
    const nodes = new Set(routesOf(part, rules.engine).flatMap((route) => nodesAlong(root, route)))
    return [...nodes].flatMap((node) =>
      listedCalls(sources, node.calls).map((call) => ({
        place: `${part.id}, step ${node.moment.depth}`,
        view: ruleView(sources, call, { call, calls: node.calls }),
        call,
        node,
        sources,
        specValue
      }))
    )
  })
})

describe("at every step of every lesson", () => {
  it("a marked condition or name of the TLA+ evaluates to its mark", long, () => {
    const wrong = new Map<string, string>()
    for (const { call, place, specValue, view: { tla } } of shown) {
      for (const mark of tla.marks) {
        const text = tla.text.slice(mark.start, mark.end)
        const marked = mark.kind === "value" ? mark.label : `${text} = ${mark.kind === "condition" && mark.value}`
        try {
          const value = JSON.stringify(specValue(call, text))
          if (marked !== `${text} = ${value}`) wrong.set(`${call.name}: ${marked}`, `${place}: it is ${value}`)
        } catch (error) {
          wrong.set(`${call.name}: ${text}`, `${place}: ${(error as Error).message}`)
        }
      }
    }
    expect(Object.fromEntries(wrong)).toEqual({})
    expect(shown.flatMap(({ view }) => view.tla.marks).length).toBeGreaterThan(10_000)
  })

  it("no condition of the TypeScript keeps a mark from an earlier turn of its loop", () => {
    const outdated = shown.filter(({ view: { typescript: { marks, text } } }) => {
      const conditions = marks.filter((mark) => mark.kind === "condition")
      return conditions.some(({ end, value }, n) =>
        text.slice(end, conditions[n + 1]?.start ?? end).trim() === (value ? "||" : "&&")
      )
    })
    expect(outdated.map(({ call, place }) => `${place}: ${call.name}`)).toEqual([])
  })

  it.each(readings)("%s does what its sentence says: %s", (name, words, holds) => {
    const described = shown.filter(({ call, node, sources }) =>
      call.name === name && !runsChanged(sources, call, node.calls)
      && sentencesOf(call, node.moment).some(({ text }) => words.test(text))
    )
    const wrong = described.filter(({ call: { args, result }, node }) =>
      !holds(args[0] as never, args[1] as never, result as never, serversAt(node.moment).map(({ id }) => id))
    )
    expect(wrong.map(({ place }) => place)).toEqual([])
    expect(described.length).toBeGreaterThan(0)
  })

  it("a rule on screen is one that the product calls", () => {
    const code = globSync("src/**/*.ts").map((file) => readFileSync(file, "utf8")).join("")
    const names = [...new Set(shown.map(({ call }) => call.name))]
    expect(names.filter((name) => !new RegExp(`\\b${name}\\(|\\(${name},`).test(code))).toEqual([])
  })
})
