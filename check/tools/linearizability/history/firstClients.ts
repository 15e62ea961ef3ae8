// A recorder gives a client further numbers, unless `keepsNumber` says whether the service tells them apart.
import { History } from "./History.ts"

const ADVICE = "If the service still takes it for the same client, pass { keepsNumber: true } "
  + "to Recorder.wrap or to the property. Otherwise pass { keepsNumber: false }."

/** The reason for an undecided result, if `finding` depends on those numbers. */
export const onlyRenumbered = (finding: string): string =>
  `a client got a new number after an unknown outcome, or for overlapping calls, and ${finding} was `
  + `found only with those numbers. ${ADVICE}`

/** The same operations, with one number for each client. */
export const withFirstClients = (
  history: History,
  first: ReadonlyMap<number, number> = history.firstClients
): History => new History({ ...history, clients: history.clients.map((client) => first.get(client) ?? client) })
