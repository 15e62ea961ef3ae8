// A recorder gives a client further numbers, and a model that tells clients apart may then fail a correct service.
import { checkLinearizable } from "../check/check.ts"
import type { CheckOptions } from "../check/check.ts"
import { onlyRenumbered, withFirstClients } from "../history/firstClients.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { programOf } from "../history/programs.ts"
import { needOfClients } from "./formats/Omissions.ts"

/** The reason to doubt an illegal history, unless it is also illegal with one number for each client. */
export const renumberingDoubt = (history: History, model: Model, options: CheckOptions): string | undefined =>
  doubtAbout(() => history, history.firstClients, model, options)

/** The same for a history that is built only if it is needed. */
export const doubtAbout = (
  historyOf: () => History,
  firstClients: ReadonlyMap<number, number>,
  model: Model,
  options: CheckOptions
): string | undefined => {
  if (firstClients.size === 0) return undefined
  if (needOfClients(model, {}) === undefined || programOf(model) !== undefined) return undefined
  try {
    const kept = withFirstClients(historyOf(), firstClients)
    return checkLinearizable(kept, model, { ...options, explanations: false }).verdict === "illegal"
      ? undefined
      : onlyRenumbered("the violation")
  } catch {
    // A custom model may throw on the other numbers, and that must not replace the violation.
    return undefined
  }
}
