/** Service discovery and configuration. The arguments are the client addresses of the servers. */
import { setTimeout as sleep } from "node:timers/promises"
import { connect } from "lockstep/client"

const client = connect({ servers: process.argv.slice(2) })

/** Keeps an instance registered until `signal` aborts. The key then expires, as it does after a crash. */
const register = async (name: string, address: string, signal: AbortSignal): Promise<void> => {
  const ttl = 3_000
  while (!signal.aborted) {
    // A failed renewal is harmless: the next one writes the key again.
    await client.put(`services/api/${name}`, address, { ttl }).catch(console.error)
    await sleep(ttl / 3, undefined, { signal }).catch(() => {})
  }
}

const instance = new AbortController()
let registered: Promise<void> | undefined

// A consumer follows the instances. Here it also starts one, and stops it.
for await (const { entries } of client.watch("services/api/")) {
  console.log("instances:", [...entries.values()])
  if (entries.size > 0) instance.abort()
  else if (registered === undefined) registered = register("a", "10.0.0.1:8080", instance.signal)
  else break
}
await registered

// The hash tag {db} keeps these keys in one shard, so a watcher sees both writes of a swap or neither.
const configure = (host: string, port: string): Promise<boolean> =>
  client.swap([], [["config/{db}/host", host], ["config/{db}/port", port]])

await configure("old.example", "5432")
for await (const { entries } of client.watch("config/{db}/")) {
  const database = `${entries.get("config/{db}/host")}:${entries.get("config/{db}/port")}`
  console.log("database:", database)
  if (database === "new.example:6432") break
  await configure("new.example", "6432")
}

await client.close()
