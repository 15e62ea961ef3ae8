/** A starter's directory as an adapter in a process of its own. */
import { resolve } from "node:path"
import { fileURLToPath } from "node:url"
import type { Adapter, ProcessOptions } from "../adapter/Adapter.ts"
import { spawnAdapter } from "../adapter/spawnAdapter.ts"
import { isLoadable } from "./loadAdapter.ts"

const piped = fileURLToPath(new URL(import.meta.url.endsWith(".ts") ? "./piped.ts" : "./piped.js", import.meta.url))

/** Without a stage, the rules of all stages apply. */
export const spawnStarter = (directory: string, stage: string | undefined, options: ProcessOptions): Adapter => {
  const args = isLoadable(directory) ? [piped, directory, ...stage ? [stage] : []] : [resolve(directory, "main.ts")]
  return spawnAdapter(process.execPath, args, options)
}
