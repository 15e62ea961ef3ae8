/**
 * A program on `lockstep/replica` that replies to SET and GET on its port for clients. It takes the arguments of
 * `lockstep serve`, so `EditableCluster` can run either.
 */
import * as Schema from "effect/Schema"
import { readFileSync } from "node:fs"
import { createServer } from "node:net"
import { parseArgs } from "node:util"
import { defineMachine, start } from "../../../../entries/replica.ts"

const text = { type: "string" } as const
const { cluster, data, id, join } = parseArgs({
  allowPositionals: true,
  options: { cluster: text, data: text, id: text, join: { type: "boolean", default: false } }
}).values

const machine = defineMachine({
  name: "keys",
  version: 1,
  state: Schema.Record(Schema.String, Schema.String),
  command: Schema.Struct({ key: Schema.String, value: Schema.String }),
  initial: {},
  apply: (state, { key, value }) => [{ ...state, [key]: value }, null]
})

const node = await start(machine, { cluster: cluster!, data: data!, id: id!, join, timeout: 1500 })
process.on("SIGTERM", () => node.close().finally(() => process.exit(0)))

const replyTo = async (request: string): Promise<string> => {
  const [, , verb, , key, , value] = request.split("\r\n")
  if (verb === "SET") return node.submit({ key: key!, value: value! }).then(() => "+OK")
  const found = await node.read((state) => state[key!] ?? null)
  return found === null ? "$-1" : `$${found.length}\r\n${found}`
}

const [host, port] = JSON.parse(readFileSync(cluster!, "utf8")).servers[id!].clients.split(":")
createServer((socket) =>
  socket.on("error", () => {}).once("data", async (request) => {
    socket.end(`${await replyTo(String(request)).catch(() => "-BUSY")}\r\n`)
  })
).listen(Number(port), host, () => console.log(`serves clients on ${host}:${port}`))
