/** Checks that the obligations leave out no rule: each export of src/raft is proved, or is listed in unproved.ts. */
import { codeOf, exportsOf, importsOf, moduleAt, nameIn, refuseAt } from "./code/index.ts"
import type { Mention } from "./code/index.ts"
import { checkMessageTypes } from "./messageTypes.ts"
import { operatorsFromCode } from "./obligations/index.ts"
import type { Sources } from "./obligations/index.ts"
import { filesIn } from "./projectSources.ts"
import { ofModels, ofUnprovedRules, unprovedRules, utilities } from "./unproved.ts"

const isRules = (path: string): boolean => path.startsWith("src/raft/")

export const sourceFiles = (): ReadonlyArray<string> => filesIn("src").filter((path) => /\.[cm]?[jt]s$/.test(path))

/** Each import from src/raft by the rest of `src`. */
export const servedIn = (sources: Sources, files: ReadonlyArray<string> = sourceFiles()): ReadonlyArray<Mention> =>
  files.flatMap((path) => isRules(path) ? [] : importsOf(sources, path))

const remedy = "give it an action in Next, or list it in check/models/proof/unproved.ts"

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
