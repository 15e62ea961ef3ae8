// A recorder gives a client further numbers, and a model that tells clients apart may then fail a correct service.
import { checkLinearizable } from "../check/check.ts"
import type { CheckOptions } from "../check/check.ts"
import { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { programOf } from "../history/programs.ts"
import { needOfClients } from "./formats/Omissions.ts"

const REASON = "a client got a new number after an unknown outcome, or for overlapping calls, and the violation was "
  + "found only with those numbers. If the service still takes it for the same client, pass { keepsNumber: true } "
  + "to Recorder.wrap or to the property. Otherwise pass { keepsNumber: false }."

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
    const history = historyOf()
    const kept = new History({
      ...history,
      clients: history.clients.map((client) => firstClients.get(client) ?? client)
    })
    return checkLinearizable(kept, model, { ...options, explanations: false }).verdict === "illegal"
      ? undefined
      : REASON
  } catch {
    // A custom model may throw on the other numbers, and that must not replace the violation.
    return undefined
  }
}
