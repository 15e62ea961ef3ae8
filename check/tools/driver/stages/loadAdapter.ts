/** Loads the adapter of a starter's directory into this process, which the student's code may then hang or end. */
import { readFileSync } from "node:fs"
import { resolve } from "node:path"
import { pathToFileURL } from "node:url"
import type { Adapter } from "../adapter/Adapter.ts"

/** Throws unless `main.ts` serves the `createAdapter` of `adapter.ts`, as the starter's does. */
export const loadAdapter = async (directory: string): Promise<Adapter> => {
  const main = readFileSync(resolve(directory, "main.ts"), "utf8")
  if (!main.includes("./adapter.ts") || !main.includes("createAdapter(")) throw new Error("main.ts has another adapter")
  const { createAdapter } = await import(pathToFileURL(resolve(directory, "adapter.ts")).href)
  return createAdapter()
}
