/**
 * Finds the HashMaps and HashSets of a state Schema whose order differs between processes.
 *
 * Effect hashes an object that has no `Hash.symbol` by all of its properties, the inherited ones too, and gives each
 * function a random hash. Every `Schema.Class` inherits the method `pipe`. The hashes order the entries, and servers
 * compare that order, because `apply` can observe it.
 *
 * Commands and results need no such check: a command is the same text on every server, and Effect orders the JSON of a
 * result by its encoded keys. A Schema does not show the methods of a type from `Schema.declare` or `instanceOf`.
 */
import * as Hash from "effect/Hash"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as SchemaAST from "effect/SchemaAST"
import type { AST } from "effect/SchemaAST"
import { conversionOf, declaresClass, isClass, isDefault, linkOf, representationOf } from "./transformations.ts"

export interface UnstableKey {
  /** The path of the collection. `[*]` stands for any entry of an array, a record or a collection. */
  readonly path: string
  readonly collection: "HashMap" | "HashSet"
  /** The class that the keys are or contain. */
  readonly type: string
  /** False if servers may still agree: a transformation stores the collection, or the class may have its own hash. */
  readonly isCertain: boolean
}

interface Place {
  readonly ast: AST
  readonly path: string
  /** Whether a snapshot has a collection here in its own order. */
  readonly isStoredAsIs: boolean
  /** The collection whose order depends on the hash of this value. */
  readonly keyOf: Omit<UnstableKey, "type"> | undefined
}

/** The built-in classes with methods for which Effect has a Schema, and no special hash. */
const builtIns = new Set(["Error", "File", "FormData", "URL", "URLSearchParams"])

/** A function that builds a new Schema for each level describes an infinite tree. */
const maxSuspensions = 1000

/** Only an instance leads from an AST to its class. `undefined`: a custom constructor refuses to make an empty one. */
const hasOwnHash = (ast: SchemaAST.Declaration): boolean | undefined =>
  Result.getOrUndefined(Result.try(() => Hash.isHash(Schema.decodeUnknownSync(conversionOf(linkOf(ast)))({}))))

const stepOf = (name: PropertyKey): string =>
  typeof name === "string" && /^[a-z_$][\w$]*$/i.test(name) ? `.${name}` : `[${JSON.stringify(String(name))}]`

const effectNameOf = (ast: AST): string | undefined => /^effect\/schema\/(.+)/.exec(representationOf(ast) ?? "")?.[1]

const partsOfDeclaration = (ast: SchemaAST.Declaration, place: Place): ReadonlyArray<Place> => {
  const name = effectNameOf(ast)
  if (name === undefined) {
    const isStoredAsIs = place.isStoredAsIs && declaresClass(ast)
    return ast.typeParameters.map((part) => ({ ast: part, path: place.path, isStoredAsIs, keyOf: undefined }))
  }
  const path = /Map$|Set$|^Chunk$/.test(name) ? `${place.path}[*]` : place.path
  const parts = ast.typeParameters.map((part): Place => ({ ...place, ast: part, path }))
  if (name !== "HashMap" && name !== "HashSet") return parts
  const keyOf = place.keyOf ?? { path: place.path, collection: name, isCertain: place.isStoredAsIs }
  return parts.with(0, { ...parts[0]!, keyOf })
}

const partsOf = (place: Place): ReadonlyArray<Place> => {
  const { ast, path } = place
  const at = (step: string, part: AST): Place => ({ ...place, ast: part, path: path + step })
  switch (ast._tag) {
    case "Suspend":
      return [at("", ast.thunk())]
    case "Union":
      return ast.types.map((type) => at("", type))
    case "Arrays":
      return [...ast.elements.map((part, n) => at(`[${n}]`, part)), ...ast.rest.map((part) => at("[*]", part))]
    case "Objects":
      return [
        ...ast.propertySignatures.map(({ name, type }) => at(stepOf(name), type)),
        ...ast.indexSignatures.map(({ type }) => at("[*]", type))
      ]
    case "Declaration":
      return partsOfDeclaration(ast, place)
    default:
      return []
  }
}

const unstableKeyAt = ({ ast, keyOf }: Place): UnstableKey | undefined => {
  if (keyOf === undefined || !SchemaAST.isDeclaration(ast)) return undefined
  const name = effectNameOf(ast)
  if (name !== undefined) return builtIns.has(name) ? { ...keyOf, type: name } : undefined
  if (!declaresClass(ast)) return undefined
  const isStable = hasOwnHash(ast)
  if (isStable === true) return undefined
  return { ...keyOf, type: String(ast.annotations?.["identifier"]), isCertain: keyOf.isCertain && isStable === false }
}

/** One for each collection, the outermost first. A collection in a suspended Schema is named at its first path. */
export const unstableKeysOf = (state: { readonly ast: AST }): ReadonlyArray<UnstableKey> => {
  const found = new Map<string, UnstableKey>()
  const places: Array<Place> = [{ ast: state.ast, path: "state", isStoredAsIs: true, keyOf: undefined }]
  const suspensions = new Map<AST, Set<string>>()
  for (const place of places) {
    const { ast, isStoredAsIs, keyOf } = place
    if (SchemaAST.isSuspend(ast)) {
      const [visits, visit] = [suspensions.get(ast) ?? new Set<string>(), `${isStoredAsIs} ${keyOf?.isCertain}`]
      if (visits.has(visit) || suspensions.size >= maxSuspensions) continue
      suspensions.set(ast, visits.add(visit))
    }
    const key = unstableKeyAt(place)
    if (key !== undefined && found.get(key.path)?.isCertain !== true) found.set(key.path, key)
    const isTransformed = ast.encoding !== undefined && !isClass(ast) && !isDefault(ast)
    places.push(...partsOf({ ...place, isStoredAsIs: isStoredAsIs && !isTransformed }))
  }
  return [...found.values()]
}

/** The most collections that a message names. */
const shown = 5

/** The fault and its remedy, for at least one key. */
export const unstableKeysText = (keys: ReadonlyArray<UnstableKey>): string => {
  const named = keys.slice(0, shown).map(({ collection, path, type }) => `${path} (a ${collection} keyed by ${type})`)
  const more = keys.length > shown ? ` and ${keys.length - shown} more` : ""
  return `Effect hashes an instance of a class differently in each process, so servers `
    + `${keys.every(({ isCertain }) => isCertain) ? "" : "may "}disagree on the order of ${named.join(", ")}${more}. `
    + "In a key, use a Schema.Struct or a string instead of the class"
}
