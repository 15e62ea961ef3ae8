/**
 * Writes a site into a directory that may hold other files. A manifest there has the digest of each written file, so a
 * later run replaces or removes only the files that are still as it wrote them.
 */
import * as Effect from "effect/Effect"
import { createHash } from "node:crypto"
import { lstatSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import type { Site } from "../../check/playground/site.ts"
import { badInput } from "./Ending.ts"
import type { Ending } from "./Ending.ts"

const manifestName = ".lockstep-site"

const digestOf = (content: string | Buffer): string => createHash("sha256").update(content).digest("hex")

/** The digest of the file at this path, or `undefined` if the path is free. A link or a directory equals no file. */
const digestAt = (path: string): string | undefined => {
  const stats = lstatSync(path, { throwIfNoEntry: false })
  return stats && (stats.isFile() ? digestOf(readFileSync(path)) : "not a file")
}

const foreign = (name: string): Error =>
  new Error(`its file ${name} is not from this command, or was changed; move that file, or choose another directory`)

/** The digests by path. The manifest has the format of sha256sum. */
const readManifest = (directory: string): ReadonlyMap<string, string> => {
  const path = join(directory, manifestName)
  if (digestAt(path) === undefined) return new Map()
  return new Map(
    readFileSync(path, "utf8").trimEnd().split("\n").map((line) => {
      const [, digest, name] = /^([\da-f]{64}) {2}(.+)$/.exec(line) ?? []
      if (digest === undefined || name === undefined || name.split(/[/\\]/).includes("..")) throw foreign(manifestName)
      return [name, digest]
    })
  )
}

const write = (directory: string, files: Site["files"]): void => {
  const earlier = readManifest(directory)
  const wanted = new Map(Array.from(files, ([name, content]) => [name, digestOf(content)]))
  const found = new Map([...earlier.keys(), ...wanted.keys()].map((name) => [name, digestAt(join(directory, name))]))
  for (const [name, digest] of wanted) {
    if (![undefined, digest, earlier.get(name)].includes(found.get(name))) throw foreign(name)
  }
  for (const [name, digest] of earlier) {
    if (found.get(name) === digest && wanted.get(name) !== digest) rmSync(join(directory, name))
  }
  for (const [name, content] of files) {
    if (found.get(name) === wanted.get(name)) continue
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), content, { flag: "wx" })
  }
  writeFileSync(join(directory, manifestName), Array.from(wanted, ([name, digest]) => `${digest}  ${name}\n`).join(""))
}

/** If a file is in the way, the directory stays as it is. */
export const writeSite = (directory: string, files: Site["files"]): Effect.Effect<void, Ending> =>
  Effect.try({
    try: () => write(directory, files),
    catch: (error) => badInput(`${directory}: cannot be written: ${(error as Error).message}`)
  })
