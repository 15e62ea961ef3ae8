/**
 * Long histories that are kept as settings only: what is generated from them, and the verdict. Without a fault a history
 * is linearizable by construction. A planted fault may be hidden at once, so each of these verdicts was found by checkers
 * of different methods, or by an argument.
 */
import { existsSync } from "node:fs"
import { mkdir } from "node:fs/promises"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { writeHistory } from "./generate.ts"
import type { Settings } from "./objects/simulate.ts"

/** A generated history and its verdict. */
export interface Shape {
  readonly name: string
  readonly settings: Partial<Settings>
  readonly verdict: "ok" | "illegal"
}

const shape = (name: string, settings: Partial<Settings>, verdict: Shape["verdict"] = "ok"): Shape => ({ name, settings, verdict })

/** So many enqueues that a queue fills. */
const filling = { enq: 0.6, deq: 0.4 }

/** 10,000 operations on one key. In the names: u, all values unique; r, so many values; c, clients. */
export const medium: ReadonlyArray<Shape> = [
  shape("cas-r5-c20", { model: "cas", clients: 20, values: 5, seed: 1115 }),
  shape("queue-u-c10-swap", { model: "queue", clients: 10, fault: "swap", mix: filling, seed: 1123 }, "illegal")
].map((one) => ({ ...one, settings: { ...one.settings, ops: 10_000 } }))

/** 100,000 operations on many keys, whose values repeat. */
export const manyKeys: Shape = shape("100k-100keys-cas-r5-t5", {
  model: "cas",
  ops: 100_000,
  keys: 100,
  clients: 200,
  values: 5,
  timeout: 0.05,
  seed: 2200
})

/** Where generated histories are kept: outside the sources, made again when they are missing. */
const cache = fileURLToPath(new URL("../../../node_modules/.cache/lockstep/histories", import.meta.url))

/** The file of a generated history; it is generated first if it isn't there. */
export const fileOf = async ({ name, settings }: Shape): Promise<string> => {
  const file = join(cache, `${name}.jsonl`)
  if (existsSync(file)) return file
  await mkdir(cache, { recursive: true })
  await writeHistory(settings, file)
  return file
}
