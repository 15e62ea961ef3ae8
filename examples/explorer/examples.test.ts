// Goal: a small model is short to write, and its violations are readable. Method: run the examples unchanged.
import { execFileSync } from "node:child_process"
import { join } from "node:path"
import { expect, test } from "vitest"
import { explore, modelOfStates, violationText } from "lockstep/explorer"

test("lostUpdate.ts finds the shortest way to lose an update", () => {
  const text = execFileSync(process.execPath, [join(import.meta.dirname, "lostUpdate.ts")], {
    encoding: "utf8",
    timeout: 60_000,
    killSignal: "SIGKILL"
  })
  expect(text.split("\n").filter((line) => !line.startsWith(" "))).toEqual([
    "NoUpdateIsLost is violated",
    "at first",
    "alice reads",
    "bob reads",
    "alice writes",
    "bob writes",
    ""
  ])
  expect(text).toContain(`  {"done":["alice","bob"],"number":1,"read":{"alice":0,"bob":0}}`)
})

test("the explorer counts a model's distinct states, and reports a condition that is never reached", async () => {
  const model = modelOfStates<number>({
    name: "clock",
    first: 0,
    steps: { tick: (hour) => [(hour + 1) % 12] },
    always: { IsAnHour: (hour) => hour < 12 },
    sometimes: { Noon: (hour) => hour === 12, Six: (hour) => hour === 6 }
  })
  const { result } = await explore(model)
  expect(result).toMatchObject({ distinct: 12, generated: 13, complete: true })
  expect(result.violations.map(violationText)).toEqual(["Noon is never reached"])
})

test("a step that throws is reported with the path that leads to it", async () => {
  const model = modelOfStates<number>({
    name: "countdown",
    first: 1,
    steps: {
      down: (n) => {
        if (n === 0) throw new Error("lift-off")
        return [n - 1]
      }
    },
    always: {}
  })
  const { result } = await explore(model)
  expect(result.violations.map(violationText)).toEqual(["down throws lift-off\nat first\n  1\ndown\n  0"])
})
