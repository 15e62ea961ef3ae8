import { readFileSync } from "node:fs"

/** The version of the module `name` that a Go program requires. `program` is its directory under bench. */
export const requiredVersion = (program: string, name: string): string => {
  const words = readFileSync(new URL(`../../${program}/go.mod`, import.meta.url), "utf8").split(/\s+/)
  return words[words.findIndex((word) => word.endsWith(`/${name}`)) + 1]!.slice(1)
}
