/** Reads spec/models.json and spec/pins.json. */
import { existsSync, readFileSync } from "node:fs"
import * as Data from "effect/Data"
import * as Runtime from "effect/Runtime"
import * as Schema from "effect/Schema"
import { Pins, Table } from "./Table.ts"
import type { KVSpec, LargeSpec, ModelPins, ModelSpec, RaftSpec, ShardsSpec } from "./Table.ts"

export const specDirectory = new URL("../../../spec/", import.meta.url)
export const modelsFile = new URL("models.json", specDirectory)
export const pinsFile = new URL("pins.json", specDirectory)

/** The table of models isn't well formed: whoever has edited it mends it. */
export class TableRefused extends Data.TaggedError("TableRefused")<{ readonly message: string }> {
  override readonly [Runtime.errorExitCode] = 2
}

/** The models of a table's text, in its order. Throws `TableRefused`, with the model and field, when it isn't well formed. */
export const modelsIn = (text: string): ReadonlyArray<ModelSpec> => {
  let json: unknown
  try {
    json = JSON.parse(text)
    return Schema.decodeUnknownSync(Table, { onExcessProperty: "error" })(json)
  } catch (error) {
    const reason = (error as Error).message.replace(/\s+/g, " ")
    const number = /at \[(\d+)\]/.exec(reason)?.[1]
    const model = number === undefined ? undefined : (json as ReadonlyArray<{ readonly name?: unknown }>)[Number(number)]
    const name = typeof model?.name === "string" ? ` model ${model.name}:` : ""
    throw new TableRefused({ message: `spec/models.json:${name} ${reason}` })
  }
}

/** The pins in a text. Throws `TableRefused`, with the model and field, if the text is malformed. */
export const pinsIn = (text: string): Pins => {
  try {
    return Schema.decodeUnknownSync(Pins, { onExcessProperty: "error" })(JSON.parse(text))
  } catch (error) {
    throw new TableRefused({ message: `spec/pins.json: ${(error as Error).message.replace(/\s+/g, " ")}` })
  }
}

/** The pins of spec/pins.json, or none if the file is missing. Throws as `pinsIn`. */
export const loadPins = (): Pins => existsSync(pinsFile) ? pinsIn(readFileSync(pinsFile, "utf8")) : {}

/** The model with these pins. */
export const withPins = (spec: ModelSpec, { liveness, safety }: ModelPins = {}): ModelSpec => ({
  ...spec,
  ...safety === undefined ? {} : { pinned: safety },
  ...liveness === undefined || spec.layer !== "raft"
    ? {}
    : { liveness: { scope: spec.liveness?.scope ?? "deep", ...liveness } }
})

/** Every model with its pins, in the table's order. Throws as `modelsIn` and `pinsIn`. */
export const everyModel = (): ReadonlyArray<ModelSpec> => {
  const pins = loadPins()
  return modelsIn(readFileSync(modelsFile, "utf8")).map((spec) => withPins(spec, pins[spec.name]))
}

export const isLarge = (spec: ModelSpec): spec is LargeSpec => spec.layer === "raft" && spec.large !== undefined

/** Whether TLC's result for the model is pinned. The large models and those of the zoo have no pin. */
export const needsPin = (spec: ModelSpec): boolean => !isLarge(spec) && spec.scope !== "zoo"

/** The number of distinct states with the correct rules, if the table or a pin has it. */
export const knownStates = (spec: ModelSpec): number | undefined => spec.pinned?.distinct ?? spec.states

/** The models that need a pin. Throws as `everyModel`. */
export const loadModels = (): ReadonlyArray<ModelSpec> => everyModel().filter(needsPin)

/** Those of Raft. Throws as `modelsIn`. */
export const raftModels = (): ReadonlyArray<RaftSpec> => loadModels().filter((spec) => spec.layer === "raft")

/** Those of the map with sessions. Throws as `modelsIn`. */
export const kvModels = (): ReadonlyArray<KVSpec> => loadModels().filter((spec) => spec.layer === "kv")

/** Those of the map in shards. Throws as `modelsIn`. */
export const shardsModels = (): ReadonlyArray<ShardsSpec> => loadModels().filter((spec) => spec.layer === "shards")
