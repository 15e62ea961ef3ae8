/** Builds examples/adapters/etcd, with or without a bug injected into etcd's raft. */
import { cpSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { buildGo } from "../../../../check/runs/conformance/campaign/build.ts"
import { mistakes } from "../../../../check/runs/conformance/campaign/injectedBugs.ts"
import type { Mistake } from "../../../../check/runs/conformance/campaign/injectedBugs.ts"

const named = (name: string): Mistake => mistakes.find((mistake) => mistake.name === name)!

export const unsavedVote: Mistake = named("vote forgotten at restart")
export const figure8: Mistake = named("commits entries of earlier terms by counting")

/** Builds the adapter in `directory`, and returns the program's path. */
export const buildEtcd = (directory: string, bug?: Mistake): string => {
  cpSync(fileURLToPath(new URL("../../../../examples/adapters/etcd", import.meta.url)), directory, { recursive: true })
  return buildGo("etcd", directory, bug?.changes)
}
