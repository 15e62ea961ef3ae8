/** One server of the run, as a child process that submits the commands of its parent. */
import { start } from "../../../src/replica/node/start.ts"
import type { Leadership } from "../../../src/replica/node/reading.ts"
import { tickets } from "./tickets.ts"
import type { Tickets } from "./tickets.ts"

/** A command to submit, or a request for the state. */
export type Order = number | "read"

export type Report =
  | { readonly type: "applied"; readonly command: number; readonly ticket: number }
  | { readonly type: "leadership" } & Leadership
  | { readonly type: "state"; readonly state: Tickets }

process.on("disconnect", () => process.exit())
const report = (message: Report): void => void process.send!(message)
const [cluster, id, data] = process.argv.slice(2)
// The parent bounds the run, and reports any other error when this process exits with it.
const node = await start(tickets, { cluster, id, data: data!, timeout: "1 day", logLevel: "Error" })
process.on("message", async (order: Order) =>
  report(
    order === "read"
      ? { type: "state", state: await node.read((state) => state) }
      : { type: "applied", command: order, ticket: await node.submit(order) }
  ))
for await (const leadership of node.leadership()) report({ type: "leadership", ...leadership })
