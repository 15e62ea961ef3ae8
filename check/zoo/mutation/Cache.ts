/** Results on disk, so that an interrupted or repeated run continues where it stopped. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { join } from "node:path"

/** A key must be a digest of everything that its value depends on. */
export class Cache {
  readonly #directory: string

  constructor(directory: string) {
    this.#directory = directory
    mkdirSync(directory, { recursive: true })
  }

  get<A>(key: string): A | undefined {
    const file = join(this.#directory, key)
    return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) as A : undefined
  }

  set<A>(key: string, value: A): A {
    const file = join(this.#directory, key)
    writeFileSync(`${file}.${process.pid}`, JSON.stringify(value))
    renameSync(`${file}.${process.pid}`, file)
    return value
  }
}
