// Where the steps and properties that TLC evaluates are not what a module means, and TLC's warnings. They concern every
// tool that reads a module.
import type { TlcReport } from "../../tlc/Report.ts"
import { names } from "./Model.ts"
import type { Model } from "./Model.ts"
import { oneLine } from "./Sources.ts"
import type { Doubt } from "./Spec.ts"
import { withOriginalLines } from "./Translation.ts"

export type Warned = Pick<TlcReport, "warnings" | "graveWarning">

/** Standard operators whose value differs from one run to the next. */
const random = ["RandomElement", "RandomSubset", "RandomSetOfSubsets", "RandomSubsetSet", "JavaTime"]
/** A warning quotes whole values, which may be of any size. */
const longestWarning = 600

/** The names to which the configuration gives another meaning than a model value of the same name. */
export function assigned(model: Model): ReadonlyArray<string> {
  const words = names(model, /^CONSTANT/).join(" ")
  return [...words.matchAll(/(\w+) (?:\([^)]*\) )?(?:< -|=(?! \1\b))/g)].map(([, name]) => name!)
}

function randomOperator(model: Model): string | undefined {
  const used = model.definitions.usedBy(names(model, /^(?!ALIAS)/))
  return random.find((name) => used.has(name) && !model.definitions.has(name) && !assigned(model).includes(name))
}

/** `[][Next]_x` lets any other variable change freely. TLC also warns of a subscript that it cannot take apart. */
function freeVariable({ warnings = [] }: Warned, model: Model): string | undefined {
  const { definitions } = model
  const formulas = [...definitions.reachedFrom(names(model, /^SPECIFICATION$/))]
    .flatMap((name) => definitions.bodies(name)).map((body) => body.join(" "))
  const subscripts = formulas.flatMap((formula) => [...formula.matchAll(/\] _(?:(\w+(?: ! \w+)*)| (.*))/g)])
  const covered = definitions.reachedFrom(
    subscripts.flatMap(([, name, rest]) => (name ?? rest!.replace(/ \/ \\.*/, "")).split(" "))
  )
  return warnings.map((warning) => /does not seem to contain the state variable (\w+)/.exec(warning)?.[1])
    .find((variable) => variable !== undefined && !covered.has(variable))
}

/** Of two definitions with one name, TLC takes the first. */
function ambiguousName({ warnings = [] }: Warned, model: Model): string | undefined {
  const differs = (name: string) => new Set(model.definitions.bodies(name).map((body) => body.join(" "))).size > 1
  const checked = names(model, /^(?:SPECIFICATION|INIT|NEXT|INVARIANT|PROPERT)|CONSTRAINT/)
  // In its own module, a name has that module's meaning. The root module and the configuration get the first one.
  const inRoot = model.definitions.reachedFrom(checked).intersection(model.rootWords)
  return [...checked, ...inRoot].find((name) =>
    differs(name)
    && warnings.some((warning) => new RegExp(`^SANY: .*(?:symbol |definition of ')${name}\\b`).test(warning))
  )
}

export const doubtAboutPredicate = (property: string): Doubt => ({
  reason:
    `PROPERTY ${property} is a state predicate, which TLC checks only in the initial states: list it under INVARIANT`,
  lacksSteps: false
})

/** The reasons not to trust a search that found no violation. */
export function doubtsAbout(warned: Warned, model: Model): ReadonlyArray<Doubt> {
  const doubt = (cause: string | undefined, lacksSteps: boolean, reason: (cause: string) => string) =>
    cause === undefined ? [] : [{ reason: reason(cause), lacksSteps }]
  return [
    ...doubt(warned.graveWarning, false, (warning) => `TLC warns: ${oneLine(warning, longestWarning)}`),
    ...doubt(
      randomOperator(model),
      false,
      (operator) => `${operator} has another value in each run, so TLC checked only a sample`
    ),
    ...doubt(
      freeVariable(warned, model),
      true,
      (variable) => `the subscript of [][Next]_… lacks ${variable}, which may therefore change freely`
    ),
    ...doubt(
      ambiguousName(warned, model),
      false,
      (name) => `two modules define ${name} differently, and TLC checked only one definition`
    )
  ]
}

/** A definition of the specification with `[]P`. TLC takes its states from `Init` and `[][Next]_vars` alone. */
function ignoredConjunct(model: Model): string | undefined {
  const { definitions } = model
  // In CASE, `[]` separates the arms. `[]<>` and `<>[]` are liveness.
  const hasAlways = (body: ReadonlyArray<string>) =>
    !body.includes("CASE") && /(?<!< > (?:\( )*)\[ \] (?!\[ |(?:\( )*< >)/.test(body.join(" "))
  return [...definitions.reachedFrom(names(model, /^SPECIFICATION$/))]
    .find((name) => definitions.bodies(name).some(hasAlways))
}

/** The notes of every finding: how the copy differs from the files, what TLC leaves out, and each warning. */
export function notesOf(warnings: ReadonlyArray<string> | undefined, model: Model): ReadonlyArray<string> {
  const { notes, translations } = model.readable
  const ignored = ignoredConjunct(model)
  return [
    ...notes,
    ...ignored === undefined ? [] : [
      `A conjunct []P in ${ignored} restricts no state: TLC takes the states from Init and Next alone.`
    ],
    ...(warnings ?? []).map((warning) => {
      const [, source = "TLC", text] = /^(?:(SANY|Java): )?(.*)/.exec(warning)!
      return `${source} warns: ${oneLine(withOriginalLines(text!, translations), longestWarning)}`
    })
  ]
}
