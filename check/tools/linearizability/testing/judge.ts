// A history checked for those who only want to know, and to read why not: matchers and properties.
import { explanationText } from "../pictures/Timeline.ts"
import { checkLinearizable } from "../check/check.ts"
import type { CheckOptions } from "../check/check.ts"
import { History, show } from "../history/History.ts"
import type { Operation } from "../history/History.ts"
import { misfit } from "../history/Model.ts"
import type { Model } from "../history/Model.ts"
import type { Verdict } from "../history/Result.ts"

/** The verdict, and for each key that is not "ok" why; and how much there was to judge. Throws a TypeError when an operation does not fit the model. */
export const judge = (
  given: History | ReadonlyArray<Operation>,
  model: Model,
  options?: CheckOptions
): { readonly verdict: Verdict; readonly operations: number; readonly returned: number; readonly text: string } => {
  const history = given instanceof History ? given : History.of(given)
  let returned = 0
  for (const x of history.operations()) {
    const fault = misfit(model, x)
    if (fault !== undefined) throw new TypeError(`${show(x)}: ${fault}`)
    if (x.return !== null || x.applied === true) returned++
  }
  const { keys, verdict } = checkLinearizable(history, model, options)
  const texts = keys.flatMap((key) => {
    if (key.verdict === "ok") return []
    if (key.verdict === "unknown") return [`${JSON.stringify(key.key)} is undecided: out of ${key.reason}`]
    const { explanation } = key
    return [explanation === undefined ? `${JSON.stringify(key.key)} is not linearizable` : explanationText(history, model, { ...key, explanation })]
  })
  return { verdict, operations: history.length, returned, text: texts.join("\n\n") }
}
