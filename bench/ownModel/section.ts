/** The linearizability checker with a user's own models, compared with Porcupine. */
import { choices, generated, recordings } from "./cases.ts"
import type { OwnCase } from "./cases.ts"
import { measure, sidesOf, sidesWithChoices } from "./measure.ts"
import type { Side } from "./measure.ts"
import { geometricMean, tableOf } from "./table.ts"
import { requiredVersion } from "../page/sections/requiredVersion.ts"
import type { Section } from "../page/sections/Section.ts"

/** Describes a case for the README. */
export const inWords = ({ description, model }: OwnCase): string =>
  description.includes(model) ? description : `${model}: ${description}`

interface Group extends Pick<Section, "name" | "seconds"> {
  /** What follows the group's mean in the README. */
  readonly label: string
  readonly cases: ReadonlyArray<OwnCase>
  /** The only case of a quick run. */
  readonly quickCase: string
  readonly sides: ReadonlyArray<Side>
}

/** Each group has a mean of its own, so that generated histories cannot hide the figure of real ones. */
export const groups: ReadonlyArray<Group> = [
  { name: "own-model", seconds: 120, label: "generated", cases: generated, quickCase: "c10-bad", sides: sidesOf() },
  {
    name: "recordings",
    seconds: 100,
    label: "recorded",
    cases: recordings,
    quickCase: "redis-stack",
    sides: sidesOf()
  },
  {
    name: "choices",
    seconds: 40,
    label: "choices",
    cases: choices,
    quickCase: "redis-pool",
    sides: sidesWithChoices
  }
]

export const ownModels: ReadonlyArray<Section> = groups.map(({ cases, label, name, quickCase, seconds, sides }) => ({
  name,
  headline: { what: "Linearizability, your own model, by warm CPU time", peer: "Porcupine" },
  tools: ["Go"],
  seconds,
  measure: async (quick) => {
    const chosen = cases.filter((one) => !quick || one.name === quickCase)
    const results = await measure(chosen, sides)
    const table = tableOf(results, sides)
    return {
      ...table,
      cases: results.flatMap((result, n) =>
        tableOf([result], sides).cases!.map((one) => ({ ...one, name: inWords(chosen[n]!) }))
      ),
      mean: geometricMean(label, table.cases!),
      versions: [`Porcupine ${requiredVersion("porcupine", "anishathalye/porcupine")}`]
    }
  }
}))
