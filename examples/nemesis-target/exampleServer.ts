/**
 * A toy database for fault injection. The first server takes all writes and replicates them after a short delay. Each
 * server serves reads from its local state. Usage: `node exampleServer.ts CLIENT_PORT PEER_PORT OTHER…`. For the first
 * server, OTHER lists its replicas; for a replica, OTHER is the first server.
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
