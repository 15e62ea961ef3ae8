// A recorder gives a client a new number after a timeout, but the service may still take it for the same client. A lock
// then seems to be released by a stranger, and a session seems to have no order. Such a verdict counts only if it remains
// with one number for each client. Jepsen's files never say which numbers belong together, so they are not affected.
import { History } from "../history/History.ts"
import { mayReadClients } from "../models/validateModel.ts"
import type { Case } from "./doubts.ts"

const keepsClientOrder = (promise: string): boolean =>
  promise === "sequential consistency" || promise.startsWith("strong session")

/** The history with one number for each client, if the verdict may depend on the numbers. */
export const withOneNumber = (
  { history, model, promise = "linearizability", verdict }: Omit<Case, "entrance">
): History | undefined => {
  const { clients, firstClients } = history
  if (firstClients.size === 0) return undefined
  const mayDepend = verdict === "ok" ? keepsClientOrder(promise) : verdict === "illegal" && mayReadClients(model)
  if (!mayDepend) return undefined
  return new History({ ...history, clients: clients.map((client) => firstClients.get(client) ?? client) })
}

export const newNumbers = (found: Omit<Case, "entrance">): string | undefined => {
  const { again, verdict } = found
  const other = again && withOneNumber(found)
  try {
    if (other === undefined || again!(other) === verdict) return undefined
  } catch {
    // A custom model may throw on the other numbers, and that must not replace the verdict.
    return undefined
  }
  return "a client got a new number after an unknown outcome, or for overlapping calls, and "
    + `${
      verdict === "ok" ? "an order" : "the violation"
    } was found only with those numbers. If the service still takes it `
    + "for the same client, pass { keepsNumber: true } to Recorder.wrap or to the property. "
    + "Otherwise pass { keepsNumber: false }."
}
