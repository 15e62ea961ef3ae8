// Goal: the runs of lessons 5, 6 and 13 show what their paragraphs say, beyond the output that the files record.
import { describe, expect, it } from "vitest"
import type { RaftMoment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { scheduleOf } from "../../../check/playground/page/cluster/schedule.ts"
import { linkRules } from "../../../check/playground/page/engine/Rules.ts"
import { parseLesson } from "../../../check/playground/page/lessons/parseLesson.ts"
import { decideLinearizability } from "../../../check/tools/linearizability/check/check.ts"
import { kv } from "../../../check/tools/linearizability/models/kv.ts"
import { playgroundData } from "../../support/Playground.ts"

const data = await playgroundData()
const correct = linkRules(data, {}).engine

/** The rules of a chapter, and the state that each of its paragraphs describes. */
const run = (id: string) => {
  const { mutant, paragraphs } = parseLesson(id, data.lessons[id]!)
  const engine = mutant === undefined ? correct : linkRules(data, { mutant }).engine
  const states = paragraphs.map(({ scenario }) => engine.runScenario(scenario, id).moment as RaftMoment)
  return { engine, states, end: states.at(-1)! }
}

const copiesOf = (value: string, { servers }: RaftMoment): number =>
  [...servers.values()].filter(({ log }) => correct.entriesOf(log).some((entry) => entry.value === value)).length

describe("the lesson on log repair", () => {
  it("begins with as many different logs as its text says", () => {
    const [start] = run("05a-log-repair").states
    const logs = new Set([...start!.servers.values()].map(({ log }) => JSON.stringify(correct.entriesOf(log))))
    expect(data.lessons["05a-log-repair"]).toContain(`${["one", "two", "three"][logs.size - 1]} different logs`)
  })
})

describe("the lesson on Figure 8", () => {
  it("loses a client's write from four servers, one copy in a paragraph", () => {
    const copies = run("06a-figure-8").states.map((moment) => copiesOf("x", moment))
    expect(copies).toEqual([0, 2, 2, 2, 3, 4, 4, 4, 4, 3, 2, 1, 0, 4, 4])
  })
})

describe("the lesson on mistakes", () => {
  it.each(["13a-timer-reset", "13b-timer-fixed"])("%s fires each timer when the page's clock does", (id) => {
    const { end, engine } = run(id)
    const path = engine.pathTo(end) as ReadonlyArray<RaftMoment>
    const timeouts = path.filter(({ down, event }) => event.type === "timeout" && down.size > 0)
    expect(timeouts.length).toBeGreaterThan(1)
    for (const { line, parent } of timeouts) expect(scheduleOf(engine, parent!).next?.command).toBe(line)
  })

  it("names the timer as the first difference from the correct rules", () => {
    const { engine, states } = run("13a-timer-reset")
    const [refused] = run("13b-timer-fixed").states
    expect(engine.differences(states[2]!, refused!)).toEqual(["s3 wrongly resets its election timer"])
  })

  it.each([
    ["13g-applied", "x", "illegal"],
    ["13h-applied-fixed", "y", "ok"]
  ])("%s reads %s, and its history is %s", (id, value, verdict) => {
    const { end, engine } = run(id)
    expect(end.reads.map((read) => read.value)).toEqual([value])
    expect(decideLinearizability(engine.historyOf(end), kv).verdict).toBe(verdict)
  })
})
