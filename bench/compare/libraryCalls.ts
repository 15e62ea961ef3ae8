/**
 * Makes calls with a new client that has the default options: `node libraryCalls.ts CHECKOUT ADDRESS CALLS`. The last
 * argument and the output are JSON.
 */
import type { connect } from "../../entries/client.ts"
import { entryIn } from "../entryIn.ts"

export interface Calls {
  readonly method: "put" | "get"
  readonly count: number
  /** The number of loops that share the calls. Absent: all calls start at once. */
  readonly loops?: number
}

export interface Outcome {
  readonly successes: number
  readonly cpuMs: number
  readonly wallMs: number
}

const [checkout, address, json] = process.argv.slice(2) as [string, string, string]
const { count, loops = count, method }: Calls = JSON.parse(json)
const source = entryIn(checkout, "./client")
const library: { readonly connect: typeof connect } = await import(source)
const client = library.connect({ servers: [address] })

let [started, successes] = [0, 0]
const loop = async (): Promise<void> => {
  while (started < count) {
    const key = `key${started++}`
    await (method === "put" ? client.put(key, "value") : client.get(key)).then(() => successes++, () => {})
  }
}

const [start, before] = [performance.now(), process.cpuUsage()]
await Promise.all(Array.from({ length: loops }, loop))
const { system, user } = process.cpuUsage(before)
const outcome: Outcome = { successes, cpuMs: (system + user) / 1000, wallMs: performance.now() - start }
console.log(JSON.stringify(outcome))
await client.close()
