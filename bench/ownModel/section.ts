/** The linearizability checker with a user's own models, compared with Porcupine. */
import { cases } from "./cases.ts"
import { measure, sidesOf } from "./measure.ts"
import { tableOf } from "./table.ts"
import { requiredVersion } from "../page/sections/requiredVersion.ts"
import type { Section } from "../page/sections/Section.ts"

export const ownModel: Section = {
  name: "own-model",
  headline: { what: "Linearizability, your own model, by warm CPU time", peer: "Porcupine" },
  tools: ["Go"],
  seconds: 150,
  measure: async (quick) => {
    const sides = sidesOf()
    const results = await measure(cases.filter(({ name }) => !quick || name === "c10-bad"), sides)
    return {
      ...tableOf(results, sides),
      versions: [`Porcupine ${requiredVersion("porcupine", "anishathalye/porcupine")}`]
    }
  }
}
