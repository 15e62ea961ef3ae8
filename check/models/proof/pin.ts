/** The pinned result of the whole proof. A change to any input invalidates the pin, so it cannot hide a changed rule. */
import { createHash } from "node:crypto"
import { readFileSync } from "node:fs"
import { createRequire } from "node:module"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import packageJson from "../../../package.json" with { type: "json" }
import { specDirectory } from "../table/load.ts"
import { withoutComments } from "../table/TlcInputs.ts"
import { servedIn } from "./coverage.ts"
import type { Sources } from "./obligations/index.ts"
import { filesIn, projectSources } from "./projectSources.ts"

const ProofPin = Schema.Struct({ inputs: Schema.String, obligations: Schema.Int })

/** `inputs` is the value of `inputsDigest` with which all `obligations` were proved. */
export type ProofPin = typeof ProofPin.Type

export const pinFile = new URL("proof/pinned.json", specDirectory)

export const pinText = (pin: ProofPin): string => `${JSON.stringify(pin, null, 2)}\n`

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

/**
 * A short digest of the specification without its comments, the hints, the rules, the names that the server imports
 * from them, the translator and Z3's version.
 */
export const inputsDigest = (sources: Sources = projectSources, solver: string = solverVersion()): string => {
  const hash = createHash("sha256").update(solver)
  hash.update([...new Set(servedIn(sources).map(({ id }) => id))].sort().join())
  const paths = ["spec", "src/raft", "src/kv", "check/models/proof"].flatMap(filesIn)
    .concat("check/models/raft/MessageFields.ts")
    // The models for TLC are there to be edited, and the proof reads none of them.
    .filter((path) => !path.startsWith("spec/MC"))
  for (const path of paths.filter((each) => /\.(tla|hints|ts)$/.test(each))) {
    const text = sources.read(path).replaceAll("\r\n", "\n")
    hash.update(`\0${path}\0${path.endsWith(".tla") ? withoutComments(text) : text}`)
  }
  return hash.digest("hex").slice(0, 16)
}
