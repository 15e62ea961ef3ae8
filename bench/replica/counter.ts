/**
 * A counter on `lockstep/replica`, and its submitters. hashicorp/main.go is the same program on hashicorp/raft.
 *
 *   node counter.ts ID DATA CONTROL_PORT CLUSTER_FILE
 */
import * as Schema from "effect/Schema"
import { createServer } from "node:http"
import { defineMachine, start } from "../../src/replica/index.ts"

/** The reply to `/submit`. Latencies are in milliseconds. */
export interface Submitted {
  readonly commands: number
  readonly seconds: number
  readonly p50: number
  readonly p99: number
}

const counter = defineMachine({
  name: "counter",
  version: 1,
  state: Schema.Int,
  command: Schema.Int,
  initial: 0,
  apply: (total, amount) => [total + amount, total + amount]
})

const [id, data, port, cluster] = process.argv.slice(2) as [string, string, string, string]
const node = await start(counter, { cluster, id, data })

/** Each submitter has one command in flight. */
const submit = async (submitters: number, ms: number): Promise<Submitted> => {
  const first = performance.now()
  const latencies: Array<number> = []
  await Promise.all(Array.from({ length: submitters }, async () => {
    for (let began = performance.now(); began < first + ms; began = performance.now()) {
      await node.submit(1)
      latencies.push(performance.now() - began)
    }
  }))
  const seconds = (performance.now() - first) / 1000
  const sorted = Float64Array.from(latencies).sort()
  const at = (share: number): number => sorted[Math.floor(sorted.length * share)]!
  return { commands: sorted.length, seconds, p50: at(0.5), p99: at(0.99) }
}

let roles = "leads 0\nled 0\n"

createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url!, "http://127.0.0.1")
  if (pathname === "/submit") {
    response.end(JSON.stringify(await submit(Number(searchParams.get("submitters")), Number(searchParams.get("ms")))))
  } else response.end(`${roles}total ${await node.read((total) => total).catch(() => NaN)}\n`)
}).listen(Number(port), "127.0.0.1")

for await (const { leader, term } of node.leadership()) {
  roles = `leads ${Number(leader === id)}\nled ${Number(leader !== null)}\nterm ${term}\n`
}
