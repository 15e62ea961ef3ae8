/** Reads the imports of every source file and test. */
import { globSync, readFileSync } from "node:fs"
import { join, posix, sep } from "node:path"
import { fileURLToPath } from "node:url"

export const root = fileURLToPath(new URL("../../", import.meta.url))

export const tops = ["src", "check", "entries", "cli", "examples", "bench", "test"]

export const isIn = (file: string, directory: string): boolean => `${file}/`.startsWith(`${directory}/`)

export interface Import {
  readonly file: string
  /** A file of the project, or the name of a package. */
  readonly target: string
}

export const importsOf = (file: string, text: string): ReadonlyArray<Import> =>
  [...text.matchAll(/(?:^(?:import|export)[^"'`;]*? from |^import |import\()"([^"]+)"/gm)].map(([, name]) => ({
    file,
    target: name!.startsWith(".") ? posix.join(posix.dirname(file), name!).replace(/\?.*/, "") : name!
  }))

export const files: ReadonlyArray<string> = globSync(`{${tops.join(",")}}/**/*.{ts,tsx}`, { cwd: root })
  .map((name) => name.split(sep).join("/"))

export const read = (file: string): string => readFileSync(join(root, file), "utf8")

export const allImports: ReadonlyArray<Import> = files.flatMap((file) => importsOf(file, read(file)))
