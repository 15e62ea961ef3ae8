/** All that some runs did, as one number: printed when this file is run, so that two processes can be compared. */
import * as fc from "fast-check"
import { createHash } from "node:crypto"
import { plans } from "../../../../../check/runs/simulation/replicas/Plan.ts"
import { runPlan } from "../../../../../check/runs/simulation/replicas/Run.ts"

export const fingerprint = async (seed: number): Promise<string> => {
  const hash = createHash("sha256")
  for (const plan of await fc.sample(plans(3, 1500), { numRuns: 6, seed })) hash.update(JSON.stringify(runPlan(plan)))
  return hash.digest("hex")
}

if (import.meta.main) console.log(await fingerprint(Number(process.argv[2])))
