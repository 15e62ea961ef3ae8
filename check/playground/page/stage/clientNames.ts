/** The names of a run's clients. The commands `propose` and `read` name no client, so the page invents one for each. */
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import type { Engine } from "../cluster/Engine.ts"

/** A client with a session has ten processes in the history. */
const PROCESSES = 10

export const hasSession = (engine: Engine, { client }: Operation): boolean => client < engine.firstAnonymousProcess

/** The client that called an operation. Beside clients with sessions, the reader gets the next number. */
export const clientNameOf = (engine: Engine, m: RaftMoment, operation: Operation): string => {
  if (hasSession(engine, operation)) return `client ${Math.floor(operation.client / PROCESSES)}`
  if (operation.op !== "get") return "writer"
  return m.clients.size === 0 ? "reader" : `client ${Math.max(...m.clients.keys()) + 1}`
}
