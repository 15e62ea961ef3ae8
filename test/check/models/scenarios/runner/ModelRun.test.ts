// Goal: a model run offers exactly the model's steps, under lines that replay.
// Method: walk models, and compare with the explorer.
import { describe, expect, it } from "vitest"
import { withBounds } from "../../../../../check/models/compare/Bounds.ts"
import { textOf } from "../../../../../check/models/scenarios/runner/FromBehaviour.ts"
import { modelOf } from "../../../../../check/models/compare/Layer.ts"
import { loadModels } from "../../../../../check/models/table/load.ts"
import {
  beginModel,
  changesOf,
  choicesOf,
  describeModelStep,
  scenarioOfBehaviour,
  stateLinesOf,
  stepModel,
  stepsOf
} from "../../../../../check/models/scenarios/runner/ModelRun.ts"
import type { ModelMoment } from "../../../../../check/models/scenarios/runner/ModelRun.ts"
import { runLayerOf } from "../../../../../check/models/scenarios/runner/ModelRunLayers.ts"
import { lineOfSpec, specOfLine } from "../../../../../check/models/scenarios/runner/ModelRunSetup.ts"
import { actionSentences } from "../../../../../check/models/scenarios/steps/sentences.ts"
import { successors } from "../../../../../check/tools/explorer/Naive.ts"

const models = loadModels()
const row = (name: string) => models.find((spec) => spec.name === name)!

const run = (...[first, ...lines]: ReadonlyArray<string>): ModelMoment =>
  lines.reduce((moment, line) => stepModel(moment, line), beginModel([first!]))

/** A walk that takes a different choice at each depth. */
const walk = (name: string, length: number): ReadonlyArray<ModelMoment> => {
  const moments = [beginModel([`model ${name}`])]
  for (const moment of moments) {
    const choices = stepsOf(moment).filter(({ step }) => !step.ignored)
    if (moment.depth === length || choices.length === 0) break
    moments.push(stepModel(moment, choices[(7 * moment.depth ** 2 + name.length) % choices.length]!.line))
  }
  return moments
}

describe.each([...Map.groupBy(models, ({ layer }) => layer)])("the models of layer %s", (_, specs) => {
  it("offer the explorer's successors under distinct lines, and replay as scenarios", () => {
    for (const spec of new Set([specs[0]!, specs.at(-1)!])) {
      const [moments, model] = [walk(spec.name, 10), modelOf(spec)]
      expect(moments.length, spec.name).toBeGreaterThan(1)
      for (const moment of moments) {
        const offered = stepsOf(moment).filter(({ step }) => !step.ignored).map(({ world }) => textOf(world))
        expect(new Set(offered)).toEqual(new Set(successors(model, moment.world).map(({ world }) => textOf(world))))
        expect(new Set(choicesOf(moment)).size).toBe(choicesOf(moment).length)
        expect(`${moment.line} ${describeModelStep(moment)}`).not.toMatch(/undefined|NaN|\[object/)
        expect(moment.violated).toEqual([])
      }
      const text = scenarioOfBehaviour(spec, moments.map(({ world }) => world))
      expect(textOf(run(...text.trim().split("\n")).world)).toBe(textOf(moments.at(-1)!.world))
    }
  })
})

it("a line has single spaces between its words, also for a transaction that writes nothing", () => {
  const lines = models.filter(({ layer }) => layer === "transactions")
    .flatMap(({ name }) =>
      [0, 1, 2].flatMap((length) => {
        const moment = walk(name, 2 * length).at(-1)
        return stepsOf(moment).flatMap(({ line }) => [line, ...choicesOf(stepModel(moment, line))])
      })
    )
  expect(lines.filter((line) => !/^\S+( \S+)*$/.test(line))).toEqual([])
  expect(lines).toContainEqual(expect.stringMatching(/^call \w+$/))
})

it("an empty list leaves no space at the end of a state's line", () => {
  expect(stateLinesOf(run("model transactions-faults", "end-session shard 1"))).toContainEqual(
    expect.stringMatching(/ sessions$/)
  )
  expect(stateLinesOf(run("model kv-retry"))).toContain("log")
})

it("every action of the layers without a wording of their own has a sentence", () => {
  const missing = models.filter((spec) => runLayerOf(spec).wording === undefined).flatMap((spec) =>
    runLayerOf(spec).model.actions
      .map(({ name }) => name.replace(/(Action)?(_.*)?$/, ""))
      .filter((action) => actionSentences[spec.layer]?.[action] === undefined)
  )
  expect(missing).toEqual([])
})

it("a model's scenario lines reach its pinned number of states, and no line needs a numeric suffix", () => {
  const first = beginModel(["model shards-move"])
  const reached = new Map([[textOf(first.world), first]])
  for (const moment of reached.values()) {
    for (const line of choicesOf(moment)) {
      expect(line).not.toContain("#")
      const next = stepModel(moment, line)
      if (!reached.has(textOf(next.world))) reached.set(textOf(next.world), next)
    }
  }
  expect(reached.size).toBe(row("shards-move").pinned!.distinct)
})

it("a lease one tick longer violates LeasesAreFresh in a run that is safe with the model's own lease", () => {
  const lines = [
    "tick s1",
    "heartbeat s1",
    "deliver s1->s3",
    "deliver s3->s1",
    "tick s2",
    "tick s3",
    "tick s1",
    "tick s2",
    "tick s3",
    "tick s3",
    "lose-contact s3",
    "deliver s2->s3",
    "deliver s3->s2",
    "deliver s2->s3 AppendEntriesRequest",
    "deliver s3->s2 AppendEntriesResponse"
  ]
  expect(run("model lease", ...lines).violated).toEqual([])
  expect(run("model lease lease=2", ...lines.slice(0, -1)).violated).toEqual([])
  expect(run("model lease lease=2", ...lines).violated).toEqual(["LeasesAreFresh"])
  expect(run("model lease lease=2", ...lines, "tick s1").violated).toEqual(["LeasesAreFresh"])
})

it("a delivery that changes nothing is a step, and its sentence says why", () => {
  const refused = run("model shards-move", "call c1", "serve g2")
  expect(refused.step).toMatchObject({ actor: "g2", ignored: true })
  expect(changesOf(refused)).toEqual({ removed: [], added: [] })
  expect(describeModelStep(refused)).toContain("WRONG_GROUP")
  expect(describeModelStep(run("model shards-move", "call c1", "serve g1", "serve g1"))).toContain("retry")
})

it("a request that arrives after its session's next one is described as refused, not as applied", () => {
  const second = ["call c1", "serve g1", "reply c1", "call c1", "serve g1 shard 1 c1 101:2"]
  const late = run("model shards-move calls=2", ...second, "serve g1 shard 1 c1 101:1")
  expect(describeModelStep(late.parent!)).toMatch(/^g1 applies request 2/)
  expect(describeModelStep(late)).toMatch(/^g1 refuses request 1/)
})

it("the failures of a coordinator are told apart by name", () => {
  expect(choicesOf(run("model transactions", "call c2"))).toEqual(expect.arrayContaining(
    ["", "late ", "timeout ", "refused "].map((kind) => `${kind}prepare c2 at shard 1`)
  ))
})

it("`around` is called once for a step, and never for a line that is refused", () => {
  let calls = 0
  const around = <A>(rules: () => A): A => {
    calls++
    return rules()
  }
  expect(() => stepModel(run("model lease"), "tick s7", around)).toThrow("not possible")
  stepModel(run("model lease"), "tick s1", around)
  expect(calls).toBe(1)
})

it.each([
  ["lease", { lease: 3, heartbeats: 2 }],
  ["kv-retry", { servers: 3, clients: 2 }],
  ["shards-move", { calls: 2 }],
  ["election", { terms: 1, requests: 1 }]
])("the line of model %s keeps custom bounds", (name, bounds) => {
  const spec = withBounds(row(name), bounds)
  expect({ ...specOfLine(lineOfSpec(spec)), edges: false }).toEqual(spec)
})

it("the line of a model keeps a shortened list of root commands", () => {
  const spec = specOfLine("model lease opening=2")
  expect([spec.root, lineOfSpec(spec)]).toEqual([row("lease").root.slice(0, 2), "model lease opening=2"])
})

it("the scenario of a behaviour ends before a step that the code lacks", () => {
  const worlds = walk("lease", 3).map(({ world }) => world).toSpliced(2, 1)
  const lines = scenarioOfBehaviour(row("lease"), worlds, "A gap.").trim().split("\n")
  expect(lines).toEqual(["# A gap. Step 2 is not a step of the TypeScript code.", "model lease", expect.any(String)])
})

it.each([
  [["model"], "expected: model NAME"],
  [["model leash"], 'no model is named "leash"'],
  [["model lease length=2"], 'has no setting "length"'],
  [["model lease lease=-1"], "a whole number from 0 to 1000"],
  [["model lease opening=99"], "expected opening=VALUE"],
  [["model lease lease"], "expected lease=VALUE"],
  [["model lease servers=400"], "from 0 to 9"],
  [["model lease servers=1"], "cannot start with these settings"],
  [["model lease apart=7"], "JSON like"],
  [["model lease", "tick"], "matches several steps"],
  [["model lease", "tick s1", "tick s1"], 'possible: "tick s2", "tick s3"'],
  [["model lease", "heartbeat s1", "heartbeat s1"], "budgets used up: heartbeats"]
])("%j is refused in one line", (lines, reason) => {
  expect(() => run(...lines)).toThrow(reason)
  expect(() => run(...lines)).toThrow(/^.*$/)
})
