/** The project's own files, as the proof reads them. Paths are relative to the project's root. */
import { readdirSync, readFileSync } from "node:fs"
import type { Sources } from "./obligations/index.ts"

const root = new URL("../../../", import.meta.url)

/** The installed package keeps TypeScript sources apart, where a type checker doesn't take them for its modules. */
const urlOf = (path: string): URL =>
  new URL(import.meta.url.endsWith(".ts") || path.startsWith("spec") ? path : `sources/${path}`, root)

export const projectSources: Sources = { read: (path) => readFileSync(urlOf(path), "utf8") }

/** The files in a directory and below it, sorted. */
export const filesIn = (directory: string): ReadonlyArray<string> =>
  readdirSync(urlOf(directory), { recursive: true, encoding: "utf8" })
    .map((name) => `${directory}/${name.replaceAll("\\", "/")}`)
    .sort()
