/** `node test/correspondence/dangling.ts` lists the references of pages and comments that lead nowhere. */
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { allFlags } from "./flags.ts"
import { findDangling } from "./References.ts"
import type { Project } from "./References.ts"

export const root = fileURLToPath(new URL("../../", import.meta.url))
const folders = ["bench", "check", "cli", "docs", "entries", "examples", "scripts", "spec", "src", "test", "traces"]
const filesIn = (folder: string): ReadonlyArray<string> =>
  readdirSync(join(root, folder), { recursive: true, encoding: "utf8" }).map((name) => join(folder, name))
const files = [...readdirSync(root), ...folders.flatMap(filesIn)]

/** The files that may have references. */
export const texts = files
  .filter((file) => /\.(?:md|mjs|tla|tsx?|txt)$|^Justfile$/.test(file) && !file.endsWith("References.test.ts"))

export const thisProject = async (): Promise<Project> => {
  const flags = new Map<string, ReadonlyArray<string>>([["admin", []]])
  for (const [name, those] of await allFlags()) flags.set(name, ["help", ...those.map((flag) => flag.name)])
  const justfile = readFileSync(join(root, "Justfile"), "utf8")
  const recipes = Array.from(justfile.matchAll(/^([a-z-]+)[^\n:=]*:(?!=)/gm), ([, name]) => name!)
  return { root, files, flags, recipes }
}

if (import.meta.main) {
  const found = texts.flatMap(findDangling(await thisProject()))
  for (const { file, line, reference } of found) console.log(`${file}:${line}: ${reference}`)
  process.exitCode = found.length === 0 ? 0 : 1
}
