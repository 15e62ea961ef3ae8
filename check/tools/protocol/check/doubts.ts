// Why a search that found no violation may still prove nothing, and what limits the meaning of one that does.
import { dirname, join } from "node:path"
import type { TlcReport } from "../../tlc/Report.ts"
import { placeholders } from "../spec/causes.ts"
import { isFile } from "../spec/readable.ts"
import { names } from "./Model.ts"
import type { Model } from "./Model.ts"

/** Standard operators whose value differs from one run to the next. */
const random = ["RandomElement", "RandomSubset", "RandomSetOfSubsets", "RandomSubsetSet", "JavaTime"]
/** Standard operators that a configuration often replaces with finite ones. */
const infinite = new Set(["Nat", "Int", "Real", "Seq"])
/** The probabilities of a fingerprint collision from which it is noted, and from which it voids a pass. */
const notableCollision = 1e-6
const likelyCollision = 0.01

/** The names to which the configuration gives another meaning than a model value of the same name. */
function assigned(model: Model): ReadonlyArray<string> {
  const words = names(model, /^CONSTANT/).join(" ")
  return [...words.matchAll(/(\w+) (?:\([^)]*\) )?(?:< -|=(?! \1\b))/g)].map(([, name]) => name!)
}

function randomOperator(model: Model): string | undefined {
  const used = model.definitions.usedBy(names(model, /^(?!ALIAS)/))
  return random.find((name) => used.has(name) && !model.definitions.has(name) && !assigned(model).includes(name))
}

/** `[][Next]_x` lets any other variable change freely. TLC also warns of a subscript that it cannot take apart. */
function freeVariable({ warnings = [] }: TlcReport, model: Model): string | undefined {
  const { definitions } = model
  const formulas = [...definitions.reachedFrom(names(model, /^SPECIFICATION$/))]
    .flatMap((name) => definitions.bodies(name)).map((body) => body.join(" "))
  const subscripts = formulas.flatMap((formula) => [...formula.matchAll(/\] _(?:(\w+(?: ! \w+)*)| (.*))/g)])
  const covered = definitions.reachedFrom(subscripts.flatMap(([, name, rest]) =>
    (name ?? rest!.replace(/ \/ \\.*/, "")).split(" ")))
  return warnings.map((warning) => /does not seem to contain the state variable (\w+)/.exec(warning)?.[1])
    .find((variable) => variable !== undefined && !covered.has(variable))
}

/** Of two definitions with one name, TLC takes the first. */
function ambiguousName({ warnings = [] }: TlcReport, model: Model): string | undefined {
  const differs = (name: string) => new Set(model.definitions.bodies(name).map((body) => body.join(" "))).size > 1
  return names(model, /^(?:SPECIFICATION|INIT|NEXT|INVARIANT|PROPERT)/).find((name) => differs(name) &&
    warnings.some((warning) => new RegExp(`^SANY: .*(?:symbol |definition of ')${name}\\b`).test(warning)))
}

/** The first reason not to trust a search that found no violation. It continues "no violation was found, but". */
export function doubtAbout(report: TlcReport, model: Model): string | undefined {
  // The other placeholders write nothing or fail when they are evaluated. A statistical test would always pass.
  const placeholder = placeholders(model.readable).find(({ name }) => name === "Statistics")
  if (placeholder !== undefined) return placeholder.cause
  if (report.graveWarning !== undefined) return `TLC warns: ${report.graveWarning}`
  const operator = randomOperator(model)
  if (operator !== undefined) return `${operator} has another value in each run, so TLC checked only a sample`
  const variable = freeVariable(report, model)
  if (variable !== undefined) return `the subscript of [][Next]_… lacks ${variable}, which may therefore change freely`
  const name = ambiguousName(report, model)
  if (name !== undefined) return `two modules define ${name} differently, and TLC checked only one definition`
  const { collision = 0 } = report
  return collision < likelyCollision ? undefined : `TLC may have missed states (probability ${collision})`
}

/** The notes of a search without a violation. */
export function limitsOf({ collision = 0 }: TlcReport, model: Model): ReadonlyArray<string> {
  const { definitions, readable } = model
  const note = (listed: ReadonlyArray<string>, text: (listed: string) => string) =>
    listed.length > 0 ? [text(listed.join(", "))] : []
  const replaced = assigned(model).filter((name) => definitions.has(name) || infinite.has(name))
  const inJava = [...readable.files].filter(([name, file]) => isFile(join(dirname(file), `${name}.class`)))
  return [
    ...new Set(placeholders(readable).map(({ name }) => `The sources of ${name} read and write no file.`)),
    ...note(names(model, /CONSTRAINT/), (listed) => `The search stayed within the constraint ${listed}.`),
    ...note(names(model, /^SYMMETRY$/), (name) =>
      `TLC assumed that the specification and its properties are symmetric in ${name}.`),
    ...note(names(model, /^VIEW$/), (name) => `TLC explored one state for each value of the view ${name}, ` +
      "and assumed that no action and no property depends on anything else."),
    ...note(replaced, (listed) => `The configuration replaces these definitions: ${listed}.`),
    ...note(inJava.map(([name]) => name), (listed) => `Java classes replace operators of these modules: ${listed}.`),
    ...(collision < notableCollision ? [] : [`A fingerprint collision hid a state with probability ${collision}.`])
  ]
}
