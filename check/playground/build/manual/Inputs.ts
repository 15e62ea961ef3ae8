/** Reads the project's files, and records their stamps, so that a checkout knows when to build the manual again. */
import { readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import { stampOf } from "../../ManualArchive.ts"

export class Inputs {
  readonly stamps: Record<string, string> = {}
  readonly #root: string

  constructor(root: string) {
    this.#root = root
  }

  #open(file: string): string {
    const path = join(this.#root, file)
    this.stamps[file] ??= stampOf(path)
    return path
  }

  /** A path outside the project is missing. */
  kind(file: string): "file" | "directory" | "missing" {
    if (/^(\/|\.\.(\/|$))/.test(file)) return "missing"
    const path = this.#open(file)
    if (this.stamps[file] === "missing") return "missing"
    return statSync(path).isDirectory() ? "directory" : "file"
  }

  bytes(file: string): Buffer {
    return readFileSync(this.#open(file))
  }

  text(file: string): string {
    return this.bytes(file).toString()
  }

  /** The paths of a directory's entries, without the hidden ones. */
  entries(directory: string): ReadonlyArray<string> {
    return readdirSync(this.#open(directory)).filter((name) => !name.startsWith(".")).toSorted()
      .map((name) => `${directory}/${name}`)
  }

  filesBelow(directory: string): ReadonlyArray<string> {
    return this.entries(directory).flatMap((path) => this.kind(path) === "directory" ? this.filesBelow(path) : [path])
  }
}
