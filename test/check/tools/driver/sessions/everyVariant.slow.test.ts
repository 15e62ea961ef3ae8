// Goal: with any seed, a mistake in a store is blamed on its method, and a correct store passes. Method: edits of the example.
import { describe, expect, test } from "vitest"
import { sections } from "../../../../../check/tools/driver/sessions/sections.ts"
import { classics, edited, graded, mistakes, variations } from "./variants.ts"

describe.for([1, 2, 3])("seed %i", (seed) => {
  test.for([...classics, ...mistakes])("%s is blamed on %s", async ([, method, section, ...edits]) => {
    expect(await graded(edited(edits), { seed, runs: 200 })).toMatchObject({
      finding: {
        method,
        section: sections[section],
        timeline: expect.toSatisfy((lines: Array<string>) => lines.length <= 25)
      }
    })
  })

  test.for(variations)("%s passes", async ([, ...edits]) => {
    expect(await graded(edited(edits), { seed, runs: 200 })).toMatchObject({ verdict: "passed" })
  })
})
