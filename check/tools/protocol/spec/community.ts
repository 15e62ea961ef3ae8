// The modules of tlaplus/CommunityModules. TLC replaces some of their operators with Java classes, which the pinned TLC
// cannot load. The definitions in TLA+ are no substitute: some are placeholders, and some differ from the classes.
import { readFileSync, realpathSync } from "node:fs"
import { dirname, join, resolve } from "node:path"
import { inflateRawSync } from "node:zlib"
import { ProtocolError } from "../values/ProtocolError.ts"
import { Definitions } from "./Definitions.ts"
import { assigned } from "./hazards.ts"
import { names } from "./Model.ts"
import type { Model } from "./Model.ts"
import { importsOf, isFile, sourceOf } from "./readable.ts"

/** Each module, with the operators that its class in `modules/tlc2/overrides` replaces, as of 15 December 2026. */
export const communityModules: ReadonlyMap<string, ReadonlyArray<string>> = new Map([
  ["BagsExt", ["FoldBag"]],
  ["Bitwise", ["And", "Not", "Or", "Xor", "shiftR"]],
  ["CBOR", ["CBORDeserialize", "CBORSerialize", "FromCBOR", "ToCBOR"]],
  ["CSV", ["CSVRead", "CSVRecords", "CSVWrite", "CSVWriteRecord"]],
  ["Combinatorics", ["choose", "factorial"]],
  ["DifferentialEquations", []],
  ["DyadicRationals", ["Reduce"]],
  ["FiniteSetsExt", ["FoldSet", "Quantify", "kSubset"]],
  ["Folds", []],
  ["FoldsTheorems", []],
  ["Functions", ["AntiFunction", "FoldFunction", "FoldFunctionOnSet", "IsInjective"]],
  ["GraphTheorems", []],
  ["GraphViz", ["DotDiGraph"]],
  ["Graphs", ["AreConnectedIn", "IsStronglyConnected", "SimplePath"]],
  ["HTML", []],
  ["IOUtils", [
    "Deserialize",
    "IODeserialize",
    "IOEnv",
    "IOEnvExec",
    "IOEnvExecTemplate",
    "IOExec",
    "IOExecTemplate",
    "IOSerialize",
    "Serialize",
    "atoi"
  ]],
  ["Json", [
    "JsonDeserialize",
    "JsonSerialize",
    "ToJson",
    "ToJsonArray",
    "ToJsonObject",
    "ndJsonDeserialize",
    "ndJsonSerialize"
  ]],
  ["Quorum", []],
  ["QuorumTheorems", []],
  ["Relation", []],
  ["SVG", ["NodeOfRingNetwork", "NodesOfDirectedMultiGraph", "PointOnLine", "SVGElemToString"]],
  ["SequencesExt", [
    "AllSubSeqs",
    "Contains",
    "FoldLeft",
    "FoldLeftDomain",
    "FoldRight",
    "FoldRightDomain",
    "FoldSeq",
    "IsPrefix",
    "LongestCommonPrefix",
    "RemoveFirst",
    "RemoveFirstMatch",
    "ReplaceAllSubSeqs",
    "ReplaceFirstSubSeq",
    "SelectInSeq",
    "SelectInSubSeq",
    "SelectLastInSeq",
    "SelectLastInSubSeq",
    "SetToSeq",
    "SetToSeqs",
    "Suffixes"
  ]],
  ["ShiViz", []],
  ["Statistics", ["ChiSquare"]],
  ["UndirectedGraphs", ["AreConnectedIn", "ConnectedComponents", "SimplePath"]],
  ["VectorClocks", ["CausalOrder"]]
])

/** The manifest of tla2tools.jar puts CommunityModules-deps.jar of the same directory on the class path. */
export const installCommands: string = `
  curl -fL --create-dirs -o ~/.tlaplus/tla2tools.jar https://github.com/tlaplus/tlaplus/releases/download/rolling/tla2tools.jar
  curl -fL --create-dirs -o ~/.tlaplus/CommunityModules-deps.jar https://github.com/tlaplus/CommunityModules/releases/latest/download/CommunityModules-deps.jar
  export TLA2TOOLS_JAR=~/.tlaplus/tla2tools.jar`

export const communityRemedy: string = `Install a current TLC with the community modules:${installCommands}`

/** The manifest of a jar, with its continued lines joined. Empty if the jar has none that can be read. */
function manifestOf(jar: Buffer): string {
  const name = "META-INF/MANIFEST.MF"
  // A file's header in a zip archive has 30 bytes. The name, an extra field and the data follow it.
  const header = jar.indexOf(name) - 30
  try {
    const data = jar.subarray(header + 30 + name.length + jar.readUInt16LE(header + 28))
    const isStored = jar.readUInt16LE(header + 8) === 0
    const text = isStored ? data.subarray(0, jar.readUInt32LE(header + 18)) : inflateRawSync(data)
    return text.toString().replaceAll(/\r?\n /g, "")
  } catch {
    return ""
  }
}

/** The contents of TLC's jar, and of the jars that its manifest adds to the class path. */
function classPathOf(jar: string): ReadonlyArray<Buffer> {
  const bytes = readFileSync(jar)
  const added = /^Class-Path: (.*)/im.exec(manifestOf(bytes))?.[1]!.split(" ") ?? []
  const files = added.map((file) => resolve(dirname(realpathSync(jar)), file)).filter(isFile)
  return [bytes, ...files.map((file) => readFileSync(file))]
}

/** Whether TLC finds a class for the module in a file. A zip archive has the names of its files uncompressed. */
const hasClass = (module: string, file: string, jar: string): boolean =>
  isFile(join(dirname(file), `${module}.class`))
  || classPathOf(jar).some((bytes) =>
    ["overrides", "module"].some((it) => bytes.includes(`tlc2/${it}/${module}.class`))
  )

/**
 * Refuses a model that would evaluate the definition of an operator in place of its Java class. Like TLC, the rule
 * goes by the names of the module and the operator.
 */
export async function requireCommunityClasses(model: Model, jar: () => Promise<string>): Promise<void> {
  const { files } = model.readable
  for (const [module, file] of files) {
    const overridden = communityModules.get(module)
    if (overridden === undefined) continue
    const used = model.definitions.usedBy(names(model, /^(?!ALIAS)/)).difference(new Set(assigned(model)))
    const defined = new Definitions([sourceOf(file)])
    const operator = overridden.find((name) => used.has(name) && defined.has(name))
    if (operator === undefined || hasClass(module, file, await jar())) continue
    const [place = file] = [...files.values()].flatMap((importer) =>
      importsOf(sourceOf(importer)).filter(({ text }) => text === module).map(({ line }) => `${importer}:${line}`)
    )
    throw new ProtocolError(
      `${place}: ${operator} of the community module ${module} needs its Java class `
        + `(if ${module} is your own module, rename it). ${communityRemedy}`
    )
  }
}
