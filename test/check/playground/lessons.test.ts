import { hash } from "node:crypto"
import { describe, expect, it } from "vitest"
import type { Moment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { linkRules } from "../../../check/playground/page/engine/Rules.ts"
import type { Rules } from "../../../check/playground/page/engine/Rules.ts"
import { isSolved } from "../../../check/playground/page/lessons/isSolved.ts"
import { parseLesson } from "../../../check/playground/page/lessons/parseLesson.ts"
import type { Part } from "../../../check/playground/page/lessons/parseLesson.ts"
import { routesOf } from "../../../check/playground/page/lessons/routes.ts"
import type { Route } from "../../../check/playground/page/lessons/routes.ts"
import { Node } from "../../../check/playground/page/session/Node.ts"
import { playgroundData } from "../../../check/playground/playgroundPage.ts"
import digests from "./releasedLessons.json" with { type: "json" }

const data = await playgroundData()
const parts = Object.entries(data.lessons).map(([id, source]) => parseLesson(id, source))
const linked = new Map<string | undefined, Rules>()

const rulesOf = (mutant: string | undefined): Rules => {
  if (!linked.has(mutant)) linked.set(mutant, linkRules(data, mutant === undefined ? {} : { mutant }))
  return linked.get(mutant)!
}

/** The first moment of the part, and those of the commands. */
const momentsOf = (part: Part, commands: Route, { engine } = rulesOf(part.mutant)): Array<Moment> => {
  const moments = [engine.openScenario(part.paragraphs[0]!.scenario).moment]
  for (const command of commands) moments.push(...engine.step(moments.at(-1)!, command))
  return moments
}

describe("the lessons", () => {
  it("have a chapter under each number, and from 1 on a challenge", () => {
    const numbers = (some: ReadonlyArray<Part>) => new Set(some.map(({ id }) => Number.parseInt(id, 10)))
    const all = numbers(parts)
    expect(numbers(parts.filter((part) => part.challenge === undefined))).toEqual(all)
    expect(numbers(parts.filter((part) => part.challenge !== undefined))).toEqual(all.difference(new Set([0])))
  })

  it("name the file and the line that a challenge lacks", () => {
    expect(() => parseLesson("01z-try", "# @challenge Try\n# @goal twoLeaders\n# Task.\nservers 3\n"))
      .toThrow(`01z-try.txt: the line "# @hint …" is missing`)
  })

  it.each(parts)("$id is a scenario with the output that it states", ({ id, mutant }) => {
    expect(rulesOf(mutant).engine.runScenario(data.lessons[id]!, id).differences).toEqual([])
  })

  // A link finds its paragraph by these commands, so a released digest changes only with a translation of old links.
  it.each(Object.entries(digests))("%s has the commands and paragraphs of its release", (id, digest) => {
    const part = parts.find((other) => other.id === id)!
    const routes = routesOf(part, rulesOf(part.mutant).engine)
    expect(hash("sha256", JSON.stringify(routes)).slice(0, digest.length)).toBe(digest)
  })

  it.each(parts)("$id has short paragraphs, each with steps of its own that call the rule it names", (part) => {
    const rules = rulesOf(part.mutant)
    const routes = routesOf(part, rules.engine)
    expect(new Set(routes.map((route) => route.join("\n"))).size).toBe(routes.length)
    for (const [n, { rule, text }] of part.paragraphs.entries()) {
      expect(text).toMatch(/^.{20,300}$/)
      if (rule === undefined) continue
      const moment = momentsOf(part, routes[n]!).at(-1)!
      const { calls } = new Node(rules, moment, new Node(rules, moment.parent!))
      expect(calls.map(({ name }) => name), text).toContain(rule)
    }
  })
})

describe("a challenge", () => {
  it.each(parts.filter(({ challenge }) => challenge !== undefined))("$id is solved only at the end", (part) => {
    const { engine } = rulesOf(part.mutant)
    const routes = routesOf(part, engine)
    const solved = momentsOf(part, routes.at(-1)!).map((m) => isSolved(part.challenge!.goal, m, routes[0]!, engine))
    expect(solved.indexOf(true)).toBeGreaterThan(routes.at(-2)!.length)
    expect(solved.at(-1)).toBe(true)
  })

  it("to apply a command twice is not solved by the same commands under the correct rules", () => {
    const part = parts.find(({ id }) => id === "11b-apply-twice")!
    const correct = rulesOf(undefined)
    const end = momentsOf(part, routesOf(part, rulesOf(part.mutant).engine).at(-1)!, correct).at(-1)!
    expect(isSolved(part.challenge!.goal, end, [], correct.engine)).toBe(false)
  })

  it("is not solved by a branch that leaves the run before the start", () => {
    const part = parts.find(({ id }) => id === "04b-two-leaders")!
    const { engine } = rulesOf(undefined)
    const end = momentsOf(part, ["elect s1 by s3", "elect s3 by s2"]).at(-1)!
    expect(isSolved("twoLeaders", end, [], engine)).toBe(true)
    expect(isSolved("twoLeaders", end, routesOf(part, engine)[0]!, engine)).toBe(false)
  })
})
