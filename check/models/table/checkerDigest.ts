/** The digest of the code behind a pinned result: the Java classes in TLC, and the comparison of the state graphs. */
import { createHash } from "node:crypto"
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"

/** The patterns name whole directories, so that a new file counts. The compiled Java classes are in `.ts` files. */
const sources = [
  "check/models/compare/!(Bounds|DistributedModel|ExportModel|FromEndless|stalePins).ts",
  "check/models/families/Decode.ts",
  "check/tools/explorer/Graph.ts",
  "check/tools/protocol/{equal,spec,values}/**/*.{ts,java}",
  "check/tools/tlc/!(version).{ts,java}"
]

/** A comment that begins a line. */
const comment = /^\s*(\/\/.*\n|\/\*[^]*?\*\/\n?)/gm

/** The digest of the sources in a checkout. Throws if a pattern matches nothing, as after a file has moved. */
export const checkerDigestIn = (root: string): string => {
  const hash = createHash("sha256")
  for (const pattern of sources) {
    const files = globSync(pattern, { cwd: root }).map((file) => file.replaceAll("\\", "/")).sort()
    if (files.length === 0) throw new Error(`no file matches ${pattern}`)
    for (const file of files) {
      hash.update(`${readFileSync(join(root, file), "utf8").replace(comment, "").replace(/\n+/g, "\n")}\0`)
    }
  }
  return hash.digest("hex")
}

let digest: string | undefined

/** The installed package lacks the sources, so its build records their digest. */
export const checkerDigest = (): string =>
  digest ??= import.meta.url.endsWith(".ts")
    ? checkerDigestIn(join(import.meta.dirname, "../../.."))
    : readFileSync(new URL("../../../sources/checker.sha256", import.meta.url), "utf8").trim()
