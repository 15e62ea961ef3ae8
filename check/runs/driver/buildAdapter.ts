/** Builds the adapters of examples/adapters for Go libraries, with or without an injected bug. */
import { cpSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { buildGo } from "../conformance/campaign/build.ts"
import { mistakes } from "../conformance/campaign/injectedBugs.ts"
import type { Mistake } from "../conformance/campaign/injectedBugs.ts"

const named = (name: string): Mistake => mistakes.find((mistake) => mistake.name === name)!

export const unsavedVote: Mistake = named("vote forgotten at restart")
export const figure8: Mistake = named("commits entries of earlier terms by counting")

/** Builds an adapter in `directory`, and returns the program's path. */
export const buildAdapter = (name: "etcd" | "hashicorp", directory: string, changes?: Mistake["changes"]): string => {
  cpSync(fileURLToPath(new URL(`../../../examples/adapters/${name}`, import.meta.url)), directory, { recursive: true })
  return buildGo(name, directory, changes)
}
