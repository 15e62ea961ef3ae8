/**
 * One server of the ledger. Write a cluster file with `npx lockstep init --servers 3`, and start s1, s2 and s3:
 *
 *     node server.ts ./v1.ts s1 8001
 *     curl 127.0.0.1:8001/transfer -d '{ "from": "ada", "to": "grace", "amount": 5 }'
 *     curl 127.0.0.1:8001/balance/ada
 *
 * To upgrade, restart one server after another with `./v2FromV1.ts`. Once `/can-delete-previous` is true, do the same
 * with `./v3.ts`.
 */
import { start } from "lockstep/replica"
import { createServer } from "node:http"
import type { IncomingMessage } from "node:http"
import { json } from "node:stream/consumers"

const [deployment = "./v1.ts", id = "s1", port = "8001"] = process.argv.slice(2)
const { balanceOf, ledger, previousBalanceOf } = await import(deployment)
const node = await start(ledger, { cluster: "lockstep.json", id, data: `data/${id}` })

const replyTo = async (request: IncomingMessage): Promise<unknown> => {
  if (request.url === "/transfer") return node.submit(await json(request))
  if (request.url === "/status") return node.status()
  if (request.url === "/can-delete-previous") return node.canDeletePrevious()
  const account = request.url?.match(/^\/balance\/(.+)/)?.[1]
  if (account === undefined) return node.read((state) => state)
  // `previous` reads the old state until the group has moved. Without it, the read would migrate the whole state.
  return node.read(balanceOf(account), { previous: previousBalanceOf?.(account) })
}

const server = createServer((request, response) =>
  replyTo(request).then(
    (reply) => response.end(JSON.stringify(reply)),
    (error: unknown) => response.writeHead(500).end(String(error))
  )
).listen(Number(port), "127.0.0.1", () => console.log(`${id} runs version ${ledger.version}`))

process.once("SIGTERM", () => void node.close())
await node.stopped()
server.close()
server.closeAllConnections()
