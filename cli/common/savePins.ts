/** Writes spec/pins.json, with one line for each model. */
import * as Effect from "effect/Effect"
import { fileURLToPath } from "node:url"
import { loadModels, loadPins, pinsFile } from "../../check/models/table/load.ts"
import type { ModelPins } from "../../check/models/table/Table.ts"
import type { Ending } from "./Ending.ts"
import { replaceFile } from "./replaceFile.ts"

/** Replaces the given pins of one model. The file follows the table's order, and loses the pins of deleted models. */
export const savePins = (model: string, renewed: ModelPins): Effect.Effect<void, Ending> =>
  Effect.suspend(() => {
    const saved = loadPins()
    const pins = { ...saved, [model]: { ...saved[model], ...renewed } }
    const lines = loadModels().filter(({ name }) => Object.hasOwn(pins, name))
      .map(({ name }) => `  ${JSON.stringify(name)}: ${JSON.stringify(pins[name])}`)
    return replaceFile(fileURLToPath(pinsFile), `{\n${lines.join(",\n")}\n}\n`)
  })
