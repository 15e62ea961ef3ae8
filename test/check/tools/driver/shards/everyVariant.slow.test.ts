// Goal: with any seed, a mistake in a sharded store is blamed on its method, and a correct store passes.
// Method: edits of the example.
import { describe, expect, test } from "vitest"
import { sections } from "../../../../../check/tools/driver/shards/sections.ts"
import { edited, endless, graded, illegal, ofRebalance, others, variations } from "./variants.ts"

describe.for([1, 2, 3])("seed %i", (seed) => {
  test.for([...illegal, ...endless, ...ofRebalance, ...others])(
    "%s: the finding names %s",
    async ([, method, section, ...edits]) => {
      expect(await graded(edited(edits), { seed, runs: 300 })).toMatchObject({
        finding: {
          method,
          section: sections[section],
          timeline: expect.toSatisfy((lines: Array<string>) => lines.length <= 25 && lines.some((it) => it[0] === "!"))
        }
      })
    }
  )

  test.for(variations)("%s passes", async ([, ...edits]) => {
    expect(await graded(edited(edits), { seed, runs: 150 })).toMatchObject({ verdict: "passed" })
  })
})
