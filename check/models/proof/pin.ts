/**
 * The pinned result of each part of the proof. A pin lists the files that its part has read. Which files a part reads
 * depends only on those files and on the translator, so an unchanged digest cannot hide a changed rule.
 */
import { createHash } from "node:crypto"
import { readFileSync } from "node:fs"
import { createRequire } from "node:module"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import packageJson from "../../../package.json" with { type: "json" }
import { specDirectory } from "../table/load.ts"
import { withoutComments } from "../table/TlcInputs.ts"
import { servedIn } from "./coverage.ts"
import { parts } from "./obligations/index.ts"
import type { Part, Sources } from "./obligations/index.ts"
import { filesIn, projectSources } from "./projectSources.ts"

const ProofPin = Schema.Record(
  Schema.String,
  Schema.Struct({ inputs: Schema.String, files: Schema.Array(Schema.String) })
)

/** For each part: `inputs` is the value of `inputsDigest` with which it was proved, and `files` are those that it read. */
export type ProofPin = typeof ProofPin.Type

export const pinFile = new URL("proof/pinned.json", specDirectory)

export const pinText = (pin: ProofPin): string =>
  `${JSON.stringify(Object.fromEntries(parts.map((part) => [part, pin[part]])), null, 2)}\n`

/** A missing or malformed file is no pin. */
export const loadPin = (): ProofPin | undefined =>
  Option.getOrUndefined(
    Option.liftThrowable(() => Schema.decodeUnknownSync(ProofPin)(JSON.parse(readFileSync(pinFile, "utf8"))))()
  )

/** The installed version of Z3's package; without the package, the version that the project asks for. */
const solverVersion = (): string => {
  try {
    return (createRequire(import.meta.url)("z3-solver/package.json") as { readonly version: string }).version
  } catch {
    return packageJson.optionalDependencies["z3-solver"]
  }
}

/** The translator's own files. */
const translator = (): ReadonlyArray<string> => [
  ...filesIn("check/models/proof").filter((path) => path.endsWith(".ts")),
  "check/models/raft/MessageFields.ts"
]

/** A short digest of the files without TLA+ comments, of the translator and of Z3's version. Raft's has all of src/raft. */
export const filesDigest = (
  part: Part,
  files: ReadonlyArray<string>,
  sources: Sources = projectSources,
  solver: string = solverVersion()
): string => {
  const hash = createHash("sha256").update(solver)
  const rules = part === "raft" ? filesIn("src/raft").filter((path) => path.endsWith(".ts")) : []
  for (const path of [...new Set([...files, ...rules, ...translator()])].sort()) {
    const text = sources.read(path).replaceAll("\r\n", "\n")
    hash.update(`\0${path}\0${path.endsWith(".tla") ? withoutComments(text) : text}`)
  }
  return hash.digest("hex").slice(0, 16)
}

/** The digest of the files. Raft's part appends one of the names that the server imports, which takes seconds to compute. */
export const inputsDigest = (
  part: Part,
  files: ReadonlyArray<string>,
  sources: Sources = projectSources,
  solver?: string
): string => {
  const digest = filesDigest(part, files, sources, solver)
  if (part !== "raft") return digest
  const imports = [...new Set(servedIn(sources).map(({ id }) => id))].sort().join()
  return digest + createHash("sha256").update(imports).digest("hex").slice(0, 16)
}

/** The parts without a pin for these sources. A file that cannot be read any more makes its pin stale. */
export const staleParts = (pin: ProofPin | undefined, sources?: Sources, solver?: string): ReadonlyArray<Part> =>
  parts.filter((part) => {
    const own = pin?.[part]
    const digestOf = Option.liftThrowable(inputsDigest)
    return own === undefined || Option.getOrUndefined(digestOf(part, own.files, sources, solver)) !== own.inputs
  })

/** Makes the pins of a run of the proof that gets its `sources` and its `onRead`. */
export class PinRecorder {
  readonly #texts = new Map<string, string>()
  readonly #files = new Map<Part, Set<string>>()

  /** Each file as it was at its first use, so that a pin has the digest of what was proved. */
  readonly sources: Sources = {
    read: (path) => this.#texts.get(path) ?? this.#texts.set(path, projectSources.read(path)).get(path)!
  }

  constructor() {
    for (const path of translator()) this.sources.read(path)
  }

  readonly onRead = (part: Part, path: string): void => {
    this.#files.set(part, (this.#files.get(part) ?? new Set<string>()).add(path))
  }

  pins(): ProofPin {
    return Object.fromEntries([...this.#files].map(([part, read]) => {
      const files = [...read].sort()
      return [part, { inputs: inputsDigest(part, files, this.sources), files }]
    }))
  }
}
