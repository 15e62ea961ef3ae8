/**
 * A toy database, to be tormented: the first server takes all writes, and tells the others a little later. Each answers
 * reads with what it has. `node exampleServer.ts CLIENT_PORT PEER_PORT OTHER…`: the first one's others are those that it tells;
 * the only other one of the rest is the first.
 */
import { createServer } from "node:http"

const [clientPort, peerPort, isFirst, ...others] = process.argv.slice(2)
const values = new Map<string, string>()
let writes = 0

const tell = (port: string, path: string) => fetch(`http://127.0.0.1:${port}${path}`, { method: "POST" })

const write = (path: string) => {
  const [, key, value] = path.split("/") as [string, string, string]
  values.set(key, value)
  writes++
  if (isFirst === "true") setTimeout(() => others.forEach((port) => void tell(port, path).catch(() => {})), 200)
}

createServer(async ({ method, url = "/" }, response) => {
  if (url === "/status") response.end(String(writes))
  else if (method === "GET") response.end(JSON.stringify(values.get(url.slice(1)) ?? null))
  else if (isFirst === "true") response.end(void write(url))
  else response.writeHead((await tell(others[0]!, url).catch(() => ({ status: 503 }))).status).end()
}).listen(Number(clientPort), "127.0.0.1")

createServer(({ url = "/" }, response) => {
  write(url)
  response.end()
}).listen(Number(peerPort), "127.0.0.1")
