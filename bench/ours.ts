/**
 * Runs Lockstep's checker on histories: reads the same requests as porcupine/main.go
 * from the standard input, and answers each, one JSON document a line.
 */
import { blocksOf } from "../check/tools/linearizability/files/blocks.ts"
import { checkLinearizable } from "../entries/linearizability.ts"
import { readHistories } from "../check/tools/linearizability/files/read.ts"
import { serve } from "./serve.ts"
import type { Check } from "./serve.ts"

/** The only place here that knows the checker. */
const load = async (file: string): Promise<Check> => {
  const { value } = await readHistories(blocksOf(file), { file }).next()
  const { history, model } = value!
  return async ({ bytes, timeoutMs }) => {
    const options = { timeoutMs, memoryBytes: bytes, explanations: false }
    const { keys, verdict } = checkLinearizable(history, model, options)
    const illegal = keys.filter((k) => k.verdict === "illegal")
    return {
      verdict: verdict === "unknown" ? keys.find((k) => k.verdict === "unknown")!.reason : verdict,
      bad: illegal.map((k) => k.key)
    }
  }
}

await serve(({ file }) => load(file))
