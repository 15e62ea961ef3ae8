/** The linearizability checker with a user's own models, compared with Porcupine. */
import { cases } from "../../ownModel/cases.ts"
import { measure, sidesOf } from "../../ownModel/measure.ts"
import { tableOf } from "../../ownModel/table.ts"
import { requiredVersion } from "./requiredVersion.ts"
import type { Section } from "./Section.ts"

export const ownModel: Section = {
  name: "own-model",
  headline: { what: "Linearizability, your own model, by warm CPU time", peer: "Porcupine" },
  tools: ["Go"],
  seconds: 120,
  measure: async (quick) => {
    const sides = sidesOf()
    const results = await measure(cases.filter(({ name }) => !quick || name === "c10-bad"), sides)
    return {
      ...tableOf(results, sides),
      versions: [`Porcupine ${requiredVersion("porcupine", "anishathalye/porcupine")}`]
    }
  }
}
