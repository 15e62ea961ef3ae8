/** Moves a fault that needs a snapshot to `snapshot` or `restore`. */
import { blameSnapshots, type Parts } from "../service/blameSnapshots.ts"
import type { Fault } from "../service/Fault.ts"
import { Controller, firstOwners } from "./Controller.ts"
import { applyEntry, type Entry, type Sharded } from "./Sharded.ts"

/** Configuration 2 moves a shard between two other groups, and 3 takes shard 0 from group 1. */
const controller = new Controller()
controller.add(firstOwners.with(2, 3))
controller.add([2, 1, 3])
const [unrelated, freezing] = [controller.query(2)!, controller.query(3)!]

/** The keys u and x are in shard 0. */
const write = (client: number, seq: number, op: "put" | "append", key: "u" | "x", value: string): Entry => ({
  type: "request",
  client,
  seq,
  operation: { op, key, value }
})
const put = (client: number, seq: number): Entry => write(client, seq, "put", "u", "b")

const ofShard: Parts<Entry> = [
  ["the keys' values", (isFirst) => [write(1, 1, "put", "x", isFirst ? "a" : "c"), put(1, 2)]],
  ["the sessions", (isFirst) => [put(1, 1), put(2, 1), put(isFirst ? 1 : 2, 2)]],
  ["the saved results", (isFirst) => [write(1, 1, "append", "u", isFirst ? "a" : "c"), put(2, 1)]]
]

const parts: Parts<Entry> = [
  ...ofShard,
  ["`config`", (isFirst) => isFirst ? [] : [unrelated]],
  [
    "`frozen`",
    (isFirst) => [unrelated, freezing, ...isFirst ? [] : [{ type: "confirmation", shard: 0, num: 3 } as const]]
  ],
  ...ofShard.map(([part, log]): Parts<Entry>[number] => [
    `${part} of a frozen shard`,
    (isFirst) => [...log(isFirst), unrelated, freezing]
  ])
]

const snapshotAfter = ({ Server }: Sharded, log: ReadonlyArray<Entry>): unknown => {
  const ignore = (): void => {}
  const server = new Server(1, { query: (num) => controller.query(num), propose: ignore, send: ignore, reply: ignore })
  for (const entry of log) applyEntry(server, entry)
  return server.snapshot()
}

export const blame = (code: Sharded, fault: Fault, needsSnapshot: boolean, hasRestored: boolean): Fault => {
  if (!needsSnapshot || fault.method === "Server.snapshot" || fault.method.startsWith("Client")) return fault
  try {
    const moved = blameSnapshots(fault, hasRestored, parts, (log) => snapshotAfter(code, log))
    if (moved.method !== "Server.restore" || fault.method === "Server.restore") return moved
    // The public members were right after `restore`.
    return { ...moved, text: `${moved.text}. Check that \`snapshot\` and \`restore\` have your private members too` }
  } catch {
    // A method that throws in an experiment leaves the fault with the method that has shown it.
    return fault
  }
}
