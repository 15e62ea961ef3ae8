// Goal: a model is refused exactly if it would evaluate a community operator without its Java class.
// Method: small modules with upstream's names, and jars that have only a manifest and the names of classes.
import { readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { deflateRawSync } from "node:zlib"
import { expect, test } from "vitest"
import { installCommands, requireCommunityClasses } from "../../../../../check/tools/protocol/spec/community.ts"
import { modelOf } from "../../../../../check/tools/protocol/spec/Model.ts"
import { copyReadable } from "../../../../../check/tools/protocol/spec/readable.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

type Files = Readonly<Record<string, string | Buffer>>

/** The start of a zip archive. */
function jarWith(manifest: string, { isStored = false } = {}): Buffer {
  const data = isStored ? Buffer.from(manifest) : deflateRawSync(manifest)
  const header = Buffer.alloc(30)
  header.writeUInt16LE(isStored ? 0 : 8, 8)
  header.writeUInt32LE(data.length, 18)
  return Buffer.concat([header, Buffer.from("META-INF/MANIFEST.MF"), data, Buffer.from("tlc2/TLC.class")])
}

const moduleText = (name: string, body: string): string => `---- MODULE ${name} ----\n${body}\n====\n`
const root = (body: string): Files => ({ "M.tla": moduleText("M", `EXTENDS Functions\n${body}`) })
const manifest = "Manifest-Version: 1.0\r\nClass-Path: CommunityModules-d\r\n eps.jar CommunityModules.jar\r\n"
const classes = { "CommunityModules-deps.jar": "tlc2/overrides/Functions.class" }

const usual: Files = {
  ...root("Safe == IsInjection(<<>>)"),
  "M.cfg": "INVARIANT Safe",
  "Functions.tla": moduleText("Functions", "Range(f) == {}\nIsInjective(f) == TRUE\nIsInjection(f) == IsInjective(f)"),
  "tla2tools.jar": jarWith(manifest)
}

/** `changed` replaces or adds files. The jar is named through a link in another directory. */
async function check(changed: Files): Promise<void> {
  const [directory, copy] = [temporaryDirectory(), temporaryDirectory()]
  for (const [name, content] of Object.entries({ ...usual, ...changed })) writeFileSync(join(directory, name), content)
  symlinkSync(join(directory, "tla2tools.jar"), join(copy, "link.jar"))
  const config = join(directory, "M.cfg")
  const readable = copyReadable(join(directory, "M.tla"), config, copy)
  await requireCommunityClasses(modelOf(readable, copy, config, "Nil"), async () => join(copy, "link.jar"))
}

test.for<readonly [string, Files]>([
  ["an invariant that reaches the operator", {}],
  ["an assumption", root("ASSUME IsInjective(<<>>)")],
  ["an instance", { "M.tla": moduleText("M", "F == INSTANCE Functions\nSafe == F!IsInjective(<<>>)") }],
  ["a substitution in the configuration", { ...root("CONSTANT P(_)"), "M.cfg": "CONSTANT P <- IsInjective" }],
  ["a jar that has only other classes", { "CommunityModules-deps.jar": "tlc2/overrides/Graphs.class" }],
  ["a TLC that does not load the jar beside it", { ...classes, "tla2tools.jar": jarWith("Manifest-Version: 1.0\r\n") }],
  ["a TLC without a manifest", { ...classes, "tla2tools.jar": "tlc2/TLC.class" }]
])("is refused: %s", async ([, files]) => {
  await expect(check(files)).rejects.toThrow(/M\.tla:2: IsInjective of the community module Functions .*:\n  curl /)
})

test.for<readonly [string, Files]>([
  ["an operator that Java does not replace", root("Safe == Range(<<>>) = {}")],
  ["a definition that the model does not use", root("Safe == TRUE\nUnused == IsInjective(<<>>)")],
  ["an operator that the configuration replaces", { "M.cfg": "INVARIANT Safe CONSTANT IsInjective <- Range" }],
  ["an operator of that name in another module", {
    ...root("IsInjective(f) == TRUE\nSafe == IsInjective(<<>>)"),
    "Functions.tla": moduleText("Functions", "Twice(n) == 2 * n")
  }],
  ["a class in the jar beside TLC", classes],
  ["an uncompressed manifest", { ...classes, "tla2tools.jar": jarWith(manifest, { isStored: true }) }],
  ["a class in TLC's own jar", { "tla2tools.jar": "tlc2/module/Functions.class" }],
  ["a class beside the module", { "Functions.class": "" }]
])("is accepted: %s", async ([, files]) => {
  await expect(check(files)).resolves.toBeUndefined()
})

test("the manual has the commands of the message", () => {
  const manual = readFileSync(join(import.meta.dirname, "../../../../../docs/check/tlc.md"), "utf8")
  expect(manual).toContain(installCommands.replaceAll("\n  ", "\n"))
})
