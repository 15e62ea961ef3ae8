// The smallest history for each anomaly, for injection into long histories.
import { eventsOf } from "../../../../check/tools/transactions/input/Transaction.ts"
import type { Workload } from "../../../../check/tools/transactions/history/Transactions.ts"
import type { MicroOperation } from "../../../../entries/transactions.ts"
import { fromNotation } from "./historyNotation.ts"

/** On lists, as historyNotation.ts reads them; registers have no G0, for no read tells that writes went round in a circle. */
const onLists: Readonly<Record<string, string>> = {
  G0: "append x 1, append y 1\nappend x 2, append y 2\nr x [1 2], r y [2 1]",
  G1a: "aborted append x 1\nr x [1]",
  G1b: "append x 1, append x 2\nr x [1]",
  G1c: "append x 1, r y [1]\nr x [1], append y 1",
  "lost-update": "append x 1\nr x [1], append x 2\nr x [1], append x 3",
  "G-single": "append x 1, append y 1\nr x [1], r y []",
  "G-nonadjacent": "append x 1\nr x [1], r y []\nappend y 1\nr y [1], r x []",
  "G2-item": "r x [], append y 1\nr y [], append x 1",
  "G-single-realtime": "append x 1\n> r x []",
  "G1c-realtime": "r x [1]\n> append x 1"
}

export const plantedNames = Object.keys(onLists)

export interface ClientEvent {
  readonly client: number
  readonly type: "invoke" | "ok" | "fail" | "info"
  readonly operations: ReadonlyArray<MicroOperation>
}

/** The events of one of them, by clients and on objects that nobody else has; none where the workload can't show it. */
export const planted = (name: string, workload: Workload): ReadonlyArray<ClientEvent> => {
  const text = onLists[name]
  if (text === undefined) throw new Error(`no anomaly is called ${name}: ${plantedNames.join(", ")}`)
  if (workload === "register" && name === "G0") return []
  const history = workload === "append"
    ? text
    : text.replaceAll("append", "w").replaceAll("[]", "nil").replaceAll(/\[(\d)\]/g, "$1")
  return eventsOf(fromNotation(history)).map(({ event: { process, type, value } }) =>
    ({ client: 1_000_000 + (process as number), type, operations: value }) as ClientEvent
  )
}
