/** Results on disk, so that an interrupted or repeated run continues where it stopped. */
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { join } from "node:path"

/** A key must be a digest of everything that its value depends on. */
export class Cache {
  readonly #directory: string

  constructor(directory: string) {
    this.#directory = directory
    mkdirSync(directory, { recursive: true })
  }

  /** A damaged entry counts as absent. */
  get<A>(key: string, schema: Schema.Codec<A>): A | undefined {
    const file = join(this.#directory, key)
    if (!existsSync(file)) return undefined
    return Option.getOrUndefined(Schema.decodeUnknownOption(Schema.fromJsonString(schema))(readFileSync(file, "utf8")))
  }

  set<A>(key: string, value: A): A {
    const file = join(this.#directory, key)
    writeFileSync(`${file}.${process.pid}`, JSON.stringify(value))
    renameSync(`${file}.${process.pid}`, file)
    return value
  }
}
