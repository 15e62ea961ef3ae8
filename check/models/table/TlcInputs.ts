/**
 * The inputs of a pinned TLC result: the modules, the configuration and the jar. A change to any input invalidates the
 * pin, so a pin cannot hide a changed rule.
 */
import { createHash } from "node:crypto"
import { existsSync, readFileSync } from "node:fs"
import { specDirectory } from "./load.ts"
import type { Module } from "./Module.ts"

/** A comment at the end of a line. After a string or a `(*`, the same characters may be no comment, and are kept. */
const trailingComment = /^((?:(?!"|\(\*).)*?)\s*\\\*(?:(?!\*\)).)*$/

/** Comments are excluded, so that rewording one needs no new run of TLC. */
export const withoutComments = (text: string): string =>
  text.split("\n")
    .filter((line) => !/^\s*(\\\*.*|\(\*[^*]*\*\)\s*)?$/.test(line))
    .map((line) => line.replace(trailingComment, "$1"))
    .join("\n")

/** The modules that a text extends or instantiates. */
const namedIn = (text: string): ReadonlyArray<string> => [
  ...[...text.matchAll(/^EXTENDS (.*)$/gm)].flatMap(([, names]) => names!.split(",").map((name) => name.trim())),
  ...[...text.matchAll(/\bINSTANCE (\w+)/g)].map(([, name]) => name!)
]

/** The specification's modules that TLC reads for this one, by name. (All others are in the jar.) */
export const modulesOf = ({ tla }: Module, directory: URL = specDirectory): ReadonlyMap<string, string> => {
  const texts = new Map<string, string>()
  const read = (text: string): void => {
    for (const name of namedIn(text)) {
      const file = new URL(`${name}.tla`, directory)
      if (texts.has(name) || !existsSync(file)) continue
      const found = readFileSync(file, "utf8")
      texts.set(name, found)
      read(found)
    }
  }
  read(tla)
  return texts
}

/** A short digest of all inputs. `jar` is the jar's SHA-256. */
export const tlcInputsDigest = (module: Module, jar: string, directory?: URL): string => {
  const hash = createHash("sha256")
  const parts = [...modulesOf(module, directory)].sort(([a], [b]) => a < b ? -1 : 1).map(([, text]) => text)
  for (const part of [jar, module.cfg, module.tla, ...parts]) hash.update(`${withoutComments(part)}\0`)
  return hash.digest("hex").slice(0, 16)
}
