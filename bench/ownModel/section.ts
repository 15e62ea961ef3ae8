/** The linearizability checker with a user's own models, compared with Porcupine. */
import { cases } from "./cases.ts"
import type { OwnCase } from "./cases.ts"
import { measure, sidesOf } from "./measure.ts"
import { tableOf } from "./table.ts"
import { requiredVersion } from "../page/sections/requiredVersion.ts"
import type { Section } from "../page/sections/Section.ts"

/** Describes a case for the README. */
export const inWords = ({ description, model }: OwnCase): string =>
  description.includes(model) ? description : `${model}: ${description}`

export const ownModel: Section = {
  name: "own-model",
  headline: { what: "Linearizability, your own model, by warm CPU time", peer: "Porcupine" },
  tools: ["Go"],
  seconds: 150,
  measure: async (quick) => {
    const sides = sidesOf()
    const chosen = cases.filter(({ name }) => !quick || name === "c10-bad")
    const results = await measure(chosen, sides)
    return {
      ...tableOf(results, sides),
      cases: results.flatMap((result, n) =>
        tableOf([result], sides).cases!.map((one) => ({ ...one, name: inWords(chosen[n]!) }))
      ),
      versions: [`Porcupine ${requiredVersion("porcupine", "anishathalye/porcupine")}`]
    }
  }
}
