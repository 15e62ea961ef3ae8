// Goal: the digest changes with the code that can change a result, and with no other. Method: edit a copy of the code.
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { checkerDigestIn, checkerSourcesIn } from "../../../../check/models/table/checkerDigest.ts"
import { exemptFiles } from "../../../../check/models/table/exemptFiles.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const copy = temporaryDirectory()
for (const path of ["check/models", "check/tools"]) {
  cpSync(join(import.meta.dirname, "../../../..", path), join(copy, path), { recursive: true })
}
const usual = checkerDigestIn(copy)

/** The digest with a line appended to each of these files. A missing file is created. */
const withLines = (lines: Readonly<Record<string, string>>): string => {
  const edits = Object.entries(lines).map(([name, line]) => {
    const file = join(copy, name)
    return { file, line, old: existsSync(file) ? readFileSync(file, "utf8") : undefined }
  })
  try {
    for (const { file, line, old = "" } of edits) writeFileSync(file, `${old}${line}\n`)
    return checkerDigestIn(copy)
  } finally {
    for (const { file, old } of edits) {
      if (old === undefined) rmSync(file)
      else writeFileSync(file, old)
    }
  }
}

const matcher = "check/tools/protocol/equal/Matcher.ts"

test.each([
  "check/tools/tlc/classes.ts",
  "check/tools/tlc/patches/ValuePatches.java",
  "check/tools/protocol/spec/java/Oracle.java",
  matcher,
  "check/models/compare/compareGraphs.ts"
])("the digest covers the code of %s, and not its comments", (file) => {
  expect(withLines({ [file]: "/* a */ code() /* b */" })).not.toBe(usual)
  expect(withLines({ [file]: "\n/**\n * a\n */\n  // b" })).toBe(usual)
})

test.each([
  "check/models/compare/checkLiveness.ts",
  "check/models/families/Decode.ts",
  "check/tools/explorer/Graph.ts",
  "check/tools/protocol/finding/verdict.ts",
  "check/tools/protocol/spec/hazards.ts",
  "check/tools/protocol/spec/residentJvm.ts",
  "check/tools/tlc/mended.ts",
  "check/tools/tlc/messages.ts"
])("the digest covers %s", (file) => {
  expect(withLines({ [file]: "code()" })).not.toBe(usual)
})

test("the digest omits the code that explains a failure, and the code that finds Java or the jar", () => {
  const files = [
    "check/tools/protocol/spec/causes.ts",
    "check/tools/protocol/equal/explain.ts",
    "check/tools/protocol/equal/notes.ts",
    "check/models/compare/projectJar.ts",
    "check/tools/protocol/spec/findTlc.ts",
    "check/tools/protocol/spec/setUpTlc.ts",
    "check/tools/support/findProgram.ts",
    "check/tools/tlc/cache.ts",
    "check/tools/tlc/Jar.ts"
  ]
  expect(withLines(Object.fromEntries(files.map((file) => [file, "code()"])))).toBe(usual)
})

test.each([
  `import "../../support/added.ts"`,
  `export * from "../../support/added.ts"`,
  `const load = () => import("../../support/added.ts")`,
  `const worker = new URL("../../support/added.ts", import.meta.url)`
])("a new file in any directory counts after %s", (line) => {
  const withCode = (code: string): string => withLines({ [matcher]: line, "check/tools/support/added.ts": code })
  expect(withCode("one()")).not.toBe(withCode("two()"))
})

test("an imported data file counts", () => {
  const line = `import added from "./added.json" with { type: "json" }`
  const withData = (data: string): string =>
    withLines({ [matcher]: line, "check/tools/protocol/equal/added.json": data })
  expect(withData("1")).not.toBe(withData("2"))
})

test("a covered file imports each exempt file", () => {
  const imported = new Set([...checkerSourcesIn(copy).values()].flatMap(({ imports }) => imports))
  expect([...exemptFiles.difference(imported)]).toEqual([])
})

test("a new file does not count if only an exempt file imports it", () => {
  const lines = { "check/tools/tlc/Jar.ts": `import "./added.ts"`, "check/tools/tlc/added.ts": "code()" }
  expect(withLines(lines)).toBe(usual)
})

test("types and trailing comments do not count", () => {
  const typed = `import type { A } from "./absent.ts"\nconst added: A = 1 // a comment`
  expect(withLines({ [matcher]: typed })).toBe(withLines({ [matcher]: "const added = 1" }))
})

test.each([
  ["a line of a template that looks like a comment", "code(`\n// one\n`)", "code(`\n// two\n`)"],
  ["a line break that ends a statement", "() => { return 1 }", "() => { return\n1 }"]
])("%s counts", (_, one, other) => {
  expect(withLines({ [matcher]: one })).not.toBe(withLines({ [matcher]: other }))
})

test.each(["import(name)", `import("./" + name)`])("%s is refused, because its file is unknown", (line) => {
  expect(() => withLines({ [matcher]: line })).toThrow(`${matcher}: import() needs a string literal`)
})

test("missing sources are refused", () => {
  expect(() => checkerDigestIn(join(copy, "check"))).toThrow("no file matches")
  expect(() => withLines({ [matcher]: `import "./absent.ts"` })).toThrow("absent.ts")
})
