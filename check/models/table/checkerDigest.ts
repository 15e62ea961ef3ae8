/**
 * The digest of the code behind a pinned result. It covers the comparison with TLC and every file that the comparison
 * imports, directly or not, up to the files in exemptFiles.ts. The compiled Java classes are among those imports.
 */
import { parse, tokTypes } from "acorn"
import type { Token } from "acorn"
import { createHash } from "node:crypto"
import { globSync, readFileSync } from "node:fs"
import { join, posix } from "node:path"
import { withoutTypes } from "../../tools/pages/withoutTypes.ts"
import { exemptFiles } from "./exemptFiles.ts"

/** The comparisons for safety and for liveness, the graph that they read, and the sources of the Java classes. */
const roots: ReadonlyArray<string> = [
  "check/models/compare/checkModel.ts",
  "check/models/compare/checkLiveness.ts",
  "check/tools/explorer/Graph.ts",
  "check/tools/protocol/spec/java/*.java",
  "check/tools/tlc/*.java",
  "check/tools/tlc/patches/*.java"
]

interface Source {
  readonly code: string
  /** Paths from the root of the checkout. */
  readonly imports: ReadonlyArray<string>
}

/** Omits the comments that begin a line. */
const readJava = (text: string): Source => ({
  code: text.replace(/^\s*(\/\/.*\n|\/\*[^]*?\*\/\n?)/gm, "").replace(/\n+/g, "\n"),
  imports: []
})

/** Omits types, comments and indentation. Every string with a file's relative path counts as an import. */
const readTypeScript = (file: string, text: string): Source => {
  const script = withoutTypes(text)
  const tokens: Array<Token> = []
  parse(script, { ecmaVersion: "latest", sourceType: "module", onToken: tokens })
  const imports: Array<string> = []
  const words = tokens.map(({ end, start, type }, k) => {
    if (type === tokTypes._import && tokens[k + 1]?.type === tokTypes.parenL) {
      const isLiteral = tokens[k + 2]?.type === tokTypes.string && tokens[k + 3]?.type === tokTypes.parenR
      if (!isLiteral) throw new Error(`${file}: import() needs a string literal, so that the pins cover its file`)
    }
    const word = script.slice(start, end)
    const path = type === tokTypes.string ? /^.(\.\.?\/.*\.\w+).$/.exec(word)?.[1] : undefined
    if (path !== undefined) imports.push(posix.join(posix.dirname(file), path))
    // A line break can end a statement.
    return script.slice(tokens[k - 1]?.end ?? start, start).includes("\n") ? `\n${word}` : ` ${word}`
  })
  return { code: words.join(""), imports }
}

/** Parsing dominates the cost, so each version of a file is parsed once. */
const parsed = new Map<string, Source>()

const readSource = (root: string, file: string): Source => {
  const text = readFileSync(join(root, file), "utf8").replaceAll("\r\n", "\n")
  if (file.endsWith(".java")) return readJava(text)
  if (!/\.m?[jt]s$/.test(file)) return { code: text, imports: [] }
  return parsed.getOrInsertComputed(`${file}\0${text}`, () => readTypeScript(file, text))
}

/** The covered files of a checkout, by path. Throws if a file is missing. */
export const checkerSourcesIn = (root: string): ReadonlyMap<string, Source> => {
  const files = new Set(roots.flatMap((pattern) => {
    const found = globSync(pattern, { cwd: root }).map((file) => file.replaceAll("\\", "/")).sort()
    if (found.length === 0) throw new Error(`no file matches ${pattern}`)
    return found
  }))
  const sources = new Map<string, Source>()
  for (const file of files) {
    const source = readSource(root, file)
    sources.set(file, source)
    for (const imported of source.imports) if (!exemptFiles.has(imported)) files.add(imported)
  }
  return sources
}

export const checkerDigestIn = (root: string): string => {
  const hash = createHash("sha256")
  for (const { code } of checkerSourcesIn(root).values()) hash.update(`${code}\0`)
  return hash.digest("hex")
}

let digest: string | undefined

/** The installed package lacks the sources, so its build records their digest. */
export const checkerDigest = (): string =>
  digest ??= import.meta.url.endsWith(".ts")
    ? checkerDigestIn(join(import.meta.dirname, "../../.."))
    : readFileSync(new URL("../../../sources/checker.sha256", import.meta.url), "utf8").trim()
