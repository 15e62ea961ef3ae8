/** Checks that the obligations leave out no rule: each export of the rules is proved, or is listed in unproved.ts. */
import { codeOf, exportsOf, importsOf, moduleAt, nameIn, refuseAt, rulesOf } from "./code/index.ts"
import type { Code, Mention } from "./code/index.ts"
import { trustedInShards } from "./code/kv/index.ts"
import { boundBy, nameOf, parse } from "./code/syntax.ts"
import type { AnyNode } from "./code/syntax.ts"
import { FALSE, TRUE } from "./logic/index.ts"
import { anyMessage, anyServer, operatorsFromCode, rulesOfNext, Theory } from "./obligations/index.ts"
import type { Sources } from "./obligations/index.ts"
import { filesIn } from "./projectSources.ts"
import { asSet, isRecord } from "./symbolic/index.ts"
import type { Operator } from "./symbolic/index.ts"
import { Untranslatable } from "./tla/index.ts"
import { ofModels, ofUnprovedRules, provedInShards, unprovedInShards, unprovedRules, utilities } from "./unproved.ts"

const isRules = (path: string): boolean => path.startsWith("src/raft/")

export const sourceFiles = (): ReadonlyArray<string> => filesIn("src").filter((path) => /\.[cm]?[jt]s$/.test(path))

/** Each import from src/raft by the rest of `src`. */
export const servedIn = (sources: Sources, files: ReadonlyArray<string> = sourceFiles()): ReadonlyArray<Mention> =>
  files.flatMap((path) => isRules(path) ? [] : importsOf(sources, path))

const remedy = "give it an action in Next, or list it in check/models/proof/unproved.ts"

/** The words in quotes, also in types, but not in comments. */
const wordsIn = (text: string): ReadonlyArray<string> =>
  text.replaceAll(/\/\*.*?\*\/|\/\/[^\n]*/gs, "").match(/(?<=["'])[\w-]+(?=["'])/g) ?? []

const mayTakeStep = (handler: Operator, type: string): boolean => {
  try {
    const results = asSet(handler(() => anyServer("s"), () => anyMessage(type)))
    return results.all((result) => isRecord(result) && "server" in result.fields ? FALSE : TRUE) !== TRUE
  } catch (error) {
    if (error instanceof Untranslatable && error.reason.startsWith("the code always throws")) return false
    throw error
  }
}

/**
 * A handler is proved once for each type of message in `Next`. This check shows that it handles no other type. It
 * tries each word of the code as the type of a message, except the roles and the types of entries in Server.ts.
 */
const checkMessageTypes = (sources: Sources, { exported, references }: Code): void => {
  const theory = new Theory({ sources, source: "code", wanted: () => true }, "Safety")
  const rules = rulesOfNext(theory).filter(({ type }) => type !== undefined)
  const handlers = rulesOf(sources)(theory.evaluator)
  const others = wordsIn(sources.read("src/raft/Server.ts"))
  const paths = new Set([...references.keys()].map(({ value }) => value.loc!.source!))
  const words = new Set([...paths].flatMap((path) => wordsIn(sources.read(path))))
  for (const name of new Set(rules.map(({ operator }) => operator).filter((operator) => exported.has(operator)))) {
    const proved = rules.filter(({ operator }) => operator === name).map(({ type }) => type)
    for (const type of words) {
      if (proved.includes(type) || others.includes(type) || !mayTakeStep(handlers[name]!, type)) continue
      refuseAt(exported.get(name)!.value, `${name} handles messages of the type ${type}: give them an action in Next`)
    }
  }
}

/** Throws `Untranslatable` for the first function that is left out. */
export const checkCoverage = (sources: Sources, files: ReadonlyArray<string> = sourceFiles()): void => {
  const code = codeOf(sources)
  const { exported, references } = code
  const proved = operatorsFromCode(sources).flatMap((name) => exported.get(name) ?? [])
  const used = new Set(proved)
  for (const definition of used) for (const callee of references.get(definition)!) used.add(callee)

  // A helper such as BecomeLeader is safe only where a proved rule calls it.
  const callable = new Set([...proved.map(({ id }) => id), ...Object.keys(unprovedRules), ...utilities])
  for (const { id, node } of servedIn(sources, files)) {
    if (!callable.has(id)) refuseAt(node, `the server imports ${nameIn(id)}, which is no proved rule: ${remedy}`)
  }
  const known = new Set([...callable, ...[...used].map(({ id }) => id), ...ofModels, ...ofUnprovedRules])
  for (const { id, node } of files.filter(isRules).flatMap((path) => exportsOf(sources, moduleAt(path)!))) {
    if (!known.has(id)) refuseAt(node, `${nameIn(id)} is exported, but no proved rule uses it: ${remedy}`)
  }
  checkMessageTypes(sources, code)
}

const exportedBy = (node: AnyNode): ReadonlyArray<string> => {
  if (!node.type.startsWith("Export")) return []
  const declared = "declaration" in node ? node.declaration : undefined
  if (declared?.type === "VariableDeclaration") return declared.declarations.flatMap(({ id }) => boundBy(id))
  const name = declared && "id" in declared ? nameOf(declared.id) : undefined
  return [name ?? refuseAt(node, "a proved file must export each value where it declares it")]
}

/** Throws `Untranslatable` for the first export of a proved file of src/shards that is not in `read`, nor listed. */
export const checkShardCoverage = (sources: Sources, read: ReadonlySet<string>): void => {
  for (const module of provedInShards) {
    const path = `src/shards/${module}.ts`
    for (const node of parse(path, sources.read(path))) {
      for (const name of exportedBy(node)) {
        const id = `${module}.${name}`
        if (read.has(`shards/${id}`) || `shards/${id}` in trustedInShards || id in unprovedInShards) continue
        refuseAt(
          node,
          `${name} is exported, but no theorem reads it: prove it, or list it in check/models/proof/unproved.ts`
        )
      }
    }
  }
}
