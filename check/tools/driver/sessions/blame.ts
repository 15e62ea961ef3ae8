/** Experiments on new servers, which tell apart the methods that could have caused a fault. They give no verdict. */
import { inspect, isDeepStrictEqual } from "node:util"
import { blameSnapshots, type Parts } from "../service/blameSnapshots.ts"
import type { Request } from "../service/Client.ts"
import type { Fault } from "../service/Fault.ts"
import type { Server, Store } from "./Store.ts"

const write = (client: number, seq: number, op: "put" | "append", key: string, value: string): Request => ({
  client,
  seq,
  operation: { op, key, value }
})

/** A leader that has applied a log. */
const leaderAfter = (store: Store, log: ReadonlyArray<Request>, onPropose?: () => void): Server => {
  const propose = (): number => (onPropose?.(), log.length + 1)
  const server = new store.Server({ isLeader: () => true, propose, reply: () => {} })
  for (const [n, request] of log.entries()) server.apply(n + 1, structuredClone(request))
  return server
}

const put = (client: number, seq: number): Request => write(client, seq, "put", "y", "b")

const parts: Parts<Request> = [
  ["the keys' values", (isFirst) => [write(1, 1, "put", "x", isFirst ? "a" : "c"), put(1, 2)]],
  ["the sessions' sequence numbers", (isFirst) => [put(1, 1), put(2, 1), put(isFirst ? 1 : 2, 2)]],
  ["the saved replies", (isFirst) => [write(1, 1, "append", "y", isFirst ? "a" : "c"), put(2, 1)]]
]

const blameArrival = (store: Store, fault: Fault): Fault => {
  const server = leaderAfter(store, [])
  const [snapshot, state] = [structuredClone(server.snapshot()), inspect(server, { depth: 9 })]
  server.request(put(1, 1))
  if (!isDeepStrictEqual(structuredClone(server.snapshot()), snapshot)) {
    const text = `changes the state that only \`apply\` may change, so \`apply\` ${fault.text}`
    return { method: "Server.request", text, section: "arrival" }
  }
  if (fault.symptom === "noResult" && inspect(server, { depth: 9 }) === state) {
    const text = "seems not to note who waits for the entry, and `apply` sends no result"
    return { method: "Server.request", text, section: "matching" }
  }
  let isProposed = false
  leaderAfter(store, [put(1, 1)], () => isProposed = true).request(put(1, 1))
  return fault.symptom === "executedTwice" && !isProposed
    ? { ...fault, text: `${fault.text}. The check in \`request\` cannot replace one in \`apply\``, section: "arrival" }
    : fault
}

export const blame = (store: Store, fault: Fault, needsSnapshot: boolean, hasRestored: boolean): Fault => {
  const { method, section } = fault
  if (method.startsWith("Client") || method === "Server.snapshot") return fault
  if (section === "exercise" && !needsSnapshot) return fault
  try {
    if (needsSnapshot && section !== "reads") {
      return blameSnapshots(fault, hasRestored, parts, (log) => leaderAfter(store, log).snapshot())
    }
    return method === "Server.apply" ? blameArrival(store, fault) : fault
  } catch {
    // A method that throws in an experiment leaves the fault with the method that has shown it.
    return fault
  }
}
