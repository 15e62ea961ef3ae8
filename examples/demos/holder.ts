/**
 * A client that appends a name to a list under a lock. It reads the list, reports the read, and writes on command.
 *
 *     node holder.ts SERVERS NAME LEASE_MS tokens|none       tokens: the write carries the lock's fencing token
 */
import { once } from "node:events"
import { connect, LockLost } from "../../entries/client.ts"

const [servers, name, lease, tokens] = process.argv.slice(2) as [string, string, string, string]
const say = (what: object) => console.log(JSON.stringify(what))

const client = connect({ servers: servers.split(","), patience: 600_000 })
const lock = await client.lock("lock", { lease: Number(lease), patience: 600_000 })
say({ token: lock.token })
const before = await client.get("list")
const after = `${before ?? ""}${name} `
say({ before, after })

await once(process.stdin, "data")
const written = (tokens === "tokens" ? lock : client).put("list", after).then(() => true, (error) => {
  if (error instanceof LockLost) return false
  throw error
})
say({ isDone: await written })
await lock.release()
await client.close()
process.stdin.destroy()
