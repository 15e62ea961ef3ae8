/** The linearizability checker with a user's own models, compared with Porcupine. */
import { choices, generated, recordings } from "./cases.ts"
import type { OwnCase } from "./cases.ts"
import { measure, sidesOf, sidesWithChoices } from "./measure.ts"
import type { Side } from "./measure.ts"
import { tableOf } from "./table.ts"
import { requiredVersion } from "../page/sections/requiredVersion.ts"
import type { Section } from "../page/sections/Section.ts"

interface Group extends Pick<Section, "name" | "seconds"> {
  readonly cases: ReadonlyArray<OwnCase>
  /** The only case of a quick run. */
  readonly quickCase: string
  readonly sides: ReadonlyArray<Side>
}

/** Each group has a mean of its own, so that generated histories cannot hide the figure of real ones. */
const groups: ReadonlyArray<Group> = [
  { name: "own-model", seconds: 120, cases: generated, quickCase: "c10-bad", sides: sidesOf() },
  { name: "recordings", seconds: 100, cases: recordings, quickCase: "redis-stack", sides: sidesOf() },
  { name: "choices", seconds: 40, cases: choices, quickCase: "redis-pool", sides: sidesWithChoices }
]

export const ownModels: ReadonlyArray<Section> = groups.map(({ cases, name, quickCase, seconds, sides }) => ({
  name,
  headline: { what: "Verifying a history with your own model", peer: "Porcupine", by: "CPU time after warm-up" },
  tools: ["Go"],
  seconds,
  measure: async (quick) => {
    const chosen = cases.filter((one) => !quick || one.name === quickCase)
    return {
      ...tableOf(await measure(chosen, sides), sides),
      versions: [`Porcupine ${requiredVersion("porcupine", "anishathalye/porcupine")}`]
    }
  }
}))
