// Goal: the axioms of spec/proof/Logs.tla are true of real logs and majorities, and none is vacuous.
import { describe, expect, it } from "vitest"
import {
  configurationValue,
  Evaluator,
  logConstants,
  Universe
} from "../../../../../check/models/proof/concrete/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { mutate } from "../../../../../check/zoo/mutants/Mutant.ts"
import { source } from "../../../../../check/zoo/mutants/Workshop.ts"
import { traces } from "./executions.ts"
import { Observer, proofModules } from "./Observer.ts"

const file = "spec/proof/Logs.tla"

/** A tree of 30 logs of up to five servers, in which a third of the entries are configurations of any groups. */
const randomUniverse = (seed: number): Universe => {
  const random = new Random(seed)
  const ids = ["s1", "s2", "s3", "s4", "s5"].slice(0, 1 + seed % 5)
  const group = () => ids.filter(() => random.percent(60))
  const configuration = () =>
    configurationValue({ voters: random.percent(50) ? [group()] : [group(), group()], learners: group() })
  const universe = new Universe(ids, configuration())
  while (universe.logs.length < 30) {
    const term = 1 + random.below(4)
    const entry = random.percent(33)
      ? { term, type: "configuration", value: configuration() }
      : { term, type: "command", value: random.of(["a", "b"]) }
    universe.join(random.percent(50) ? universe.logs.at(-1) : random.of(universe.logs), [entry])
  }
  return universe
}

const observer = new Observer()
const universes = {
  "the logs of traces/": traces().map((trace) => {
    observer.follow(trace)
    return observer.universe
  }),
  "random logs": Array.from({ length: 10 }, (_, seed) => randomUniverse(seed))
}

/** Evaluates each definition without parameters, and Joined for each way to split each log. */
const evaluate = (modules, samples: ReadonlyArray<Universe>) => {
  const axioms = modules.namesIn(file).filter((name) => modules.get(name).params.length === 0)
  let universe: Universe
  const evaluator = new Evaluator(modules, logConstants(() => universe))
  const wrong = new Set<string>()
  for (universe of samples) {
    for (const name of axioms) if (evaluator.call(name) !== true) wrong.add(name)
    for (const { cuts } of universe.logs) {
      cuts.forEach((l, k) => {
        const entries = cuts.slice(k + 1).map(({ last }) => last)
        if (evaluator.call("Joined", l, entries, evaluator.call("Join", l, entries)) !== true) wrong.add("Joined")
      })
    }
  }
  return { axioms, wrong: [...wrong], idle: evaluator.unmetPremises().map(({ definition }) => definition) }
}

it.each(Object.keys(universes))("each axiom is true of %s, and each premise is true at least once", (name) => {
  const { axioms, idle, wrong } = evaluate(proofModules(), universes[name])
  expect(axioms.length).toBeGreaterThanOrEqual(26)
  expect({ wrong, idle }).toEqual({ wrong: [], idle: [] })
})

describe("a changed axiom", () => {
  const changed = (from: string, to: string) => {
    const texts = mutate("of this test", [{ file, from, to }], source)
    return evaluate(proofModules((path) => texts.get(path) ?? source(path)), universes["random logs"].slice(2, 4))
  }

  it.each([
    ["MajoritiesMeet", "Majority(p, g) /\\ Majority(q, g) =>", "Majority(p, g) /\\ Majority(q, q) =>"],
    ["OnePast", "a \\preceq c /\\ b \\preceq c => InLine(a, b)", "c \\preceq a /\\ c \\preceq b => InLine(a, b)"],
    ["PriorIsLatest", "Conf(a) \\prec Conf(b)", "Conf(a) \\preceq Conf(b)"],
    ["GroupsOfConf", "voters[Len(voters)]", "voters[1]"],
    ["Joined", "entries[k - Length(l)]", "entries[1]"]
  ])("is false: %s", (name, from, to) => {
    expect(changed(from, to).wrong).toContain(name)
  })

  it("is reported as vacuous if its premise cannot be true", () => {
    const { idle, wrong } = changed("a \\preceq b /\\ b \\preceq a =>", "a \\prec b /\\ b \\preceq a =>")
    expect(wrong).toEqual([])
    expect(idle).toContain("Antisymmetric")
  })
})
