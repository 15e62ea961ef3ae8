/** Experiments on new servers, which tell apart the methods that could have caused a fault. They give no verdict. */
import { inspect, isDeepStrictEqual } from "node:util"
import type { Fault } from "./Fault.ts"
import type { Request, Server, Store } from "./Store.ts"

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

/** Pairs of logs whose states differ only in one part. A snapshot that is the same for both lacks that part. */
const parts: ReadonlyArray<readonly [part: string, log: (isFirst: boolean) => ReadonlyArray<Request>]> = [
  ["the keys' values", (isFirst) => [write(1, 1, "put", "x", isFirst ? "a" : "c"), put(1, 2)]],
  ["the sessions' sequence numbers", (isFirst) => [put(1, 1), put(2, 1), put(isFirst ? 1 : 2, 2)]],
  ["the saved replies", (isFirst) => [write(1, 1, "append", "y", isFirst ? "a" : "c"), put(2, 1)]]
]

const blameSnapshots = (store: Store, fault: Fault, hasRestored: boolean): Fault => {
  const blamed = (method: Fault["method"], text: string): Fault => ({
    method,
    text: method === fault.method ? fault.text : `${text}, so \`${fault.method.split(".")[1]}\` ${fault.text}`,
    section: "snapshots"
  })
  if (!hasRestored) return blamed("Server.snapshot", "changes the server's state")
  const snapshotOf = (log: ReadonlyArray<Request>): unknown => structuredClone(leaderAfter(store, log).snapshot())
  const lacking = parts.find(([, log]) => isDeepStrictEqual(snapshotOf(log(true)), snapshotOf(log(false))))
  return lacking === undefined
    ? blamed("Server.restore", "does not rebuild the state of the snapshot")
    : blamed("Server.snapshot", `leaves out ${lacking[0]}`)
}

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

/** `needsSnapshot` says that the same moves have no fault without compaction. */
export const blame = (store: Store, fault: Fault, needsSnapshot: boolean, hasRestored: boolean): Fault => {
  const { method, section } = fault
  if (method.startsWith("Client") || method === "Server.snapshot") return fault
  if (section === "exercise" && !needsSnapshot) return fault
  try {
    if (needsSnapshot && section !== "reads") return blameSnapshots(store, fault, hasRestored)
    return method === "Server.apply" ? blameArrival(store, fault) : fault
  } catch {
    // A method that throws in an experiment leaves the fault with the method that has shown it.
    return fault
  }
}
