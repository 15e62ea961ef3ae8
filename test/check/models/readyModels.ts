/** The models in spec that run in TLC as they are, and a model of the table for each. */
import { readFileSync } from "node:fs"
import { loadModels, specDirectory } from "../../../check/models/table/load.ts"
import type { ModelSpec } from "../../../check/models/table/Table.ts"

const models = loadModels()

/** Each of the table's models starts from the initial state, so it has its layer's whole refinement. */
export const readyModels: Readonly<Record<string, ModelSpec>> = Object.fromEntries(
  Object.entries({ MCRaft: "first-term", MCKV: "kv-retry", MCShards: "shards-open" })
    .map(([module, name]) => [module, models.find((spec) => spec.name === name)!])
)

export const configurationOf = (module: string): string => readFileSync(new URL(`${module}.cfg`, specDirectory), "utf8")
