/**
 * One server of the user's machine in `releaseSamples`. It replies to HTTP on its client address. The samples need this
 * machine's name, version, Schemas and rules to stay as they are.
 *
 *     node sampleMachine.ts LIBRARY CLUSTER_FILE ID DATA PORT
 */
import * as HashMap from "effect/HashMap"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { createServer } from "node:http"
import type { IncomingMessage } from "node:http"
import { json } from "node:stream/consumers"

const [library, cluster, id, data, port] = process.argv.slice(2)
const { defineMachine, start } = await import(library!)

const State = Schema.HashMap(Schema.String, Schema.String)
const Command = Schema.Struct({
  op: Schema.Literals(["put", "append", "delete"]),
  key: Schema.String,
  value: Schema.optionalKey(Schema.String)
})

const machine = defineMachine({
  name: "sample",
  version: 1,
  state: State,
  command: Command,
  initial: HashMap.empty(),
  apply: (state: typeof State.Type, { key, op, value }: typeof Command.Type) => {
    if (op === "delete") return [HashMap.remove(state, key), null]
    const before = op === "append" ? Option.getOrElse(HashMap.get(state, key), () => "") : ""
    return [HashMap.set(state, key, before + value), null]
  }
})

const node = await start(machine, { cluster, id, data, timeout: "1 hour" })

const replyTo = async (request: IncomingMessage): Promise<unknown> =>
  request.method === "POST" ? node.submit(await json(request)) : node.read(Object.fromEntries)

const server = createServer((request, response) =>
  replyTo(request).then(
    (reply) => response.end(JSON.stringify(reply ?? null)),
    (error: unknown) => response.writeHead(500).end(String(error))
  )
).listen(Number(port), "127.0.0.1")

process.once("SIGTERM", () => void node.close())
await node.stopped()
server.close()
server.closeAllConnections()
