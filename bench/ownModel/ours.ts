/** `ours.ts CHECKOUT FORM` is a `Checker` with the library of that checkout, and with the models in that form. */
import { readFileSync } from "node:fs"
import type * as Library from "../../entries/linearizability.ts"
import { entryIn } from "../entryIn.ts"
import { serve } from "../serve.ts"
import { hasChoices, modelOf, withChoices } from "./models.ts"
import type { ModelName } from "./models.ts"

const [checkout, form] = process.argv.slice(2)
const library = entryIn(checkout!, "./linearizability")
const { checkLinearizable, History, oneOf, sequential } = await import(library) as typeof Library

const modelFor = (name: string): Library.Model => {
  if (hasChoices(name))
    return sequential<ReadonlyArray<number>, Library.ProgramWithChoices<ReadonlyArray<number>>>(
      [],
      withChoices[name](oneOf)
    )
  const { init, program, step } = modelOf(name as ModelName)
  return form === "step" ? { name: "own", init, step } : sequential(init, program)
}

await serve(async (request) => {
  const model = modelFor(request.model!)
  const parsed = JSON.parse(readFileSync(request.file, "utf8")) as Array<Array<Library.Operation>>
  const histories = parsed.map((operations) => History.of(operations))
  return async ({ bytes, timeoutMs }) => {
    const bad: Array<string> = []
    for (const history of histories) {
      for (
        const result of checkLinearizable(history, model, { timeoutMs, memoryBytes: bytes, explanations: false }).keys
      ) {
        if (result.verdict === "unknown") return { verdict: result.reason }
        if (result.verdict === "illegal") bad.push(result.key)
      }
    }
    return { verdict: bad.length === 0 ? "ok" : "illegal", bad }
  }
})
