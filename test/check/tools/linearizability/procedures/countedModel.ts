// A model that counts the operations that each of two threads decides. Each thread waits until the other has begun.
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads"
import { ownProcedures } from "../../../../../check/tools/linearizability/models/derivedModels.ts"
import type { Model } from "../../../../../entries/linearizability.ts"

const inherited = getEnvironmentData("steps") as Int32Array | undefined
const own = inherited === undefined ? 0 : 1

export const steps: Int32Array = inherited ?? new Int32Array(new SharedArrayBuffer(8))
setEnvironmentData("steps", steps)

export const model: Model<number> = {
  name: "counted",
  init: 0,
  step: (count) => count + 1,
  procedure: () => ({ rows }) => {
    Atomics.add(steps, own, rows.length)
    Atomics.notify(steps, own)
    if (Atomics.wait(steps, 1 - own, 0, 100_000) === "timed-out") throw new Error("the other thread took no work")
    return { verdict: "ok", order: Int32Array.from(rows.keys()) }
  }
}
ownProcedures.add(model.procedure)
