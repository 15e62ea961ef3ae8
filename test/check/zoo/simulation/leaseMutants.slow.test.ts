// Goal: each check of an assumption of the proof of leases can fail. Method: bugs in the served code.
import { expect, it } from "vitest"
import type { RuntimeFuzzResult } from "../../../../check/runs/simulation/replicas/Fuzz.ts"
import { leaseMutants } from "./leaseMutants.ts"
import { runMutated } from "./runMutated.ts"

it.each(Object.entries(leaseMutants))("%s breaks its assumption", { timeout: 600_000 }, (name, { edits, property }) => {
  const { failure } = runMutated(name, edits, new URL("levelBatch.ts", import.meta.url), "runtime") as RuntimeFuzzResult
  expect(failure).toMatchObject({ property, isReproducible: true })
})
