/** Finds the models that mutants name. */
import { everyModel } from "../models/table/load.ts"
import type { ModelSpec, RaftSpec } from "../models/table/Table.ts"

/** The model of this name. Throws when there is none. */
export const modelNamed = (name: string): ModelSpec => {
  const found = everyModel().find((model) => model.name === name)
  if (found === undefined) throw new Error(`there is no model ${name}`)
  return found
}

/** The model of Raft of this name. Throws when there is none. */
export const raftModelNamed = (name: string): RaftSpec => {
  const found = modelNamed(name)
  if (found.layer !== "raft") throw new Error(`${name} is no model of Raft`)
  return found
}
