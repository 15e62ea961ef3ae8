/**
 * Estimates what a second thread could gain in `explore`. Each thread would own half of the states, so half of all
 * steps would send their target to the other thread. Run `node bench/protocol/threads.ts MODULE`.
 */
import { deserialize, serialize } from "node:v8"
import { Search } from "../../check/tools/protocol/explore/Search.ts"
import { Twin } from "../../check/tools/protocol/twin/Twin.ts"
import { modelsOf } from "./models.ts"

const [searched, batches, statesPerBatch] = [20_000, 10, 500]

const models = modelsOf(false)
const model = models[process.argv[2] ?? ""]
if (model === undefined) throw new Error(`the module must be one of ${Object.keys(models).join(", ")}`)

const microsecondsOf = (work: () => void): number => {
  const before = process.cpuUsage()
  work()
  const { system, user } = process.cpuUsage(before)
  return system + user
}

const twin = new Twin(model.twin)
const search = new Search(model.twin, twin, false)
search.start()
search.advance(searched / 2, Infinity)
const stepsBefore = twin.stepCount
const perStep = microsecondsOf(() => search.advance(searched / 2, Infinity)) / (twin.stepCount - stepsBefore)

// Values have other numbers in another thread, so a state travels as a copy and is numbered again.
const perMove = microsecondsOf(() => {
  for (let batch = 0; batch < batches; batch++) {
    const states = Array.from({ length: statesPerBatch }, (_, k) => twin.state(batch * statesPerBatch + k))
    for (const state of deserialize(serialize(states)) as Array<object>) twin.states.initial(state, "a state")
  }
}) / (batches * statesPerBatch)

console.log(JSON.stringify({ perStep, perMove, speedUp: 2 * perStep / (perStep + perMove / 2) }))
