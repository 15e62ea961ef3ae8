/**
 * A map of counters on `lockstep/replica`, and its submitters. hashicorp/main.go is the same program on hashicorp/raft.
 *
 *   node counter.ts ID DATA CONTROL_PORT CLUSTER_FILE
 */
import * as HashMap from "effect/HashMap"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { createServer } from "node:http"
import { defineMachine, start } from "../../entries/replica.ts"

/** The reply to `/submit`. Latencies are in milliseconds. */
export interface Submitted {
  readonly commands: number
  readonly seconds: number
  readonly p50: number
  readonly p99: number
}

/** Each command increments one of this many counters, chosen at random. */
const keys = 10_000

const counter = defineMachine({
  name: "counter",
  version: 1,
  state: Schema.HashMap(Schema.String, Schema.Int),
  command: Schema.String,
  initial: HashMap.empty(),
  apply: (counts, key) => {
    const count = Option.getOrElse(HashMap.get(counts, key), () => 0) + 1
    return [HashMap.set(counts, key, count), count]
  }
})

const [id, data, port, cluster] = process.argv.slice(2) as [string, string, string, string]
const node = await start(counter, { cluster, id, data })

/** Each submitter has one command in flight. */
const submit = async (submitters: number, ms: number): Promise<Submitted> => {
  const first = performance.now()
  const latencies: Array<number> = []
  await Promise.all(Array.from({ length: submitters }, async () => {
    for (let began = performance.now(); began < first + ms; began = performance.now()) {
      await node.submit(`key-${Math.floor(Math.random() * keys)}`)
      latencies.push(performance.now() - began)
    }
  }))
  const seconds = (performance.now() - first) / 1000
  const sorted = Float64Array.from(latencies).sort()
  const at = (share: number): number => sorted[Math.floor(sorted.length * share)]!
  return { commands: sorted.length, seconds, p50: at(0.5), p99: at(0.99) }
}

const totalOf = (counts: HashMap.HashMap<string, number>): number => HashMap.reduce(counts, 0, (sum, n) => sum + n)

let roles = "leads 0\nled 0\n"

createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url!, "http://127.0.0.1")
  if (pathname === "/submit") {
    response.end(JSON.stringify(await submit(Number(searchParams.get("submitters")), Number(searchParams.get("ms")))))
  } else response.end(`${roles}total ${await node.read(totalOf).catch(() => NaN)}\n`)
}).listen(Number(port), "127.0.0.1")

for await (const { leader } of node.leadership()) {
  roles = `leads ${Number(leader === id)}\nled ${Number(leader !== null)}\n`
}
