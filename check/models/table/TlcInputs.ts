/**
 * The inputs of a pinned TLC result: the modules, the configuration, the jar and the checker. A change to any input
 * invalidates the pin, so a pin cannot hide a changed rule.
 */
import { createHash } from "node:crypto"
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { importsOf, standardModules } from "../../tools/protocol/spec/readable.ts"
import { tokensOf, tokensOfModule } from "../../tools/protocol/spec/tokens.ts"
import { checkerDigest } from "./checkerDigest.ts"
import { specDirectory } from "./load.ts"
import type { Module } from "./Module.ts"

/** The models share most of their modules, so each text is read by the lexer once. */
const byText = <A>(compute: (text: string) => A): (text: string) => A => {
  const known = new Map<string, A>()
  return (text) => known.getOrInsertComputed(text, compute)
}

/**
 * A module without comments and empty lines, so that rewording a comment needs no new run of TLC. Each token keeps its
 * column, which has a meaning in TLA+.
 */
export const withoutComments = byText((module) => {
  // The text before the header is no TLA+, so it opens no comment.
  const start = tokensOfModule(module)[0]?.at ?? 0
  return module.slice(0, start) + tokensOf(module, start).map(({ at, text }, k, tokens) => {
    const before = tokens[k - 1]
    const gap = module.slice(before === undefined ? at : before.at + before.text.length, at)
    return gap.replace(/^.*[\r\n]/s, "\n").replace(/[^\n\t]/g, " ") + text
  }).join("")
})

const importedBy = byText((module) => importsOf(module).map(({ text }) => text))

/** The specification's modules that TLC reads for this one, by name. A file replaces a standard module of the jar. */
export const modulesOf = ({ tla }: Module, directory: URL = specDirectory): ReadonlyMap<string, string> => {
  const texts = new Map<string, string>()
  const names = new Set([...importedBy(tla), ...standardModules])
  for (const name of names) {
    const file = new URL(`${name}.tla`, directory)
    if (!existsSync(file)) continue
    const text = readFileSync(file, "utf8")
    texts.set(name, text)
    for (const imported of importedBy(text)) names.add(imported)
  }
  return texts
}

/** A short digest of all inputs. `jar` is the jar's SHA-256. */
export const tlcInputsDigest = (module: Module, jar: string, directory: URL = specDirectory): string => {
  const modules = [module.tla, ...modulesOf(module, directory).values()].map(withoutComments)
  // TLC replaces a module's operators with a Java class beside it.
  const classes = readdirSync(directory).filter((name) => name.endsWith(".class")).sort()
    .map((name) => readFileSync(new URL(name, directory), "base64"))
  const inputs = [jar, checkerDigest(), module.cfg, ...modules, ...classes]
  return createHash("sha256").update(inputs.join("\0")).digest("hex").slice(0, 16)
}
