// Why a search that found no violation may still prove nothing, and what limits the meaning of one that does.
import { dirname, join } from "node:path"
import type { TlcReport } from "../../tlc/Report.ts"
import { assigned, doubtsAbout } from "../spec/hazards.ts"
import { isFile } from "../spec/readable.ts"
import { names } from "../spec/Model.ts"
import type { Model } from "../spec/Model.ts"

/** Standard operators that a configuration often replaces with finite ones. */
const infinite = new Set(["Nat", "Int", "Real", "Seq"])
/** The probabilities of a fingerprint collision from which it is noted, and from which it voids a pass. */
const notableCollision = 1e-6
const likelyCollision = 0.01

/** The first reason not to trust a search that found no violation. It continues "no violation was found, but". */
export function doubtAbout(report: TlcReport, model: Model): string | undefined {
  const [doubt] = doubtsAbout(report, model)
  if (doubt !== undefined) return doubt.reason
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
    ...note(names(model, /CONSTRAINT/), (listed) => `The search stayed within the constraint ${listed}.`),
    ...note(
      names(model, /^SYMMETRY$/),
      (name) => `TLC assumed that the specification and its properties are symmetric in ${name}.`
    ),
    ...note(names(model, /^VIEW$/), (name) =>
      `TLC explored one state for each value of the view ${name}, `
      + "and assumed that no action and no property depends on anything else."),
    ...note(replaced, (listed) => `The configuration replaces these definitions: ${listed}.`),
    ...note(inJava.map(([name]) => name), (listed) => `Java classes replace operators of these modules: ${listed}.`),
    ...(collision < notableCollision ? [] : [`A fingerprint collision hid a state with probability ${collision}.`])
  ]
}
