/** The histories of the benchmark. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { gunzipSync } from "node:zlib"
import { fileOf, manyKeys } from "../../check/runs/histories/shapes.ts"
import { blocksOf } from "../../check/tools/linearizability/files/blocks.ts"
import { readHistories } from "../../check/tools/linearizability/files/read.ts"
import type { Operation } from "../../entries/linearizability.ts"
import { grouped } from "../../check/tools/support/figures.ts"
import type { ModelName, withChoices } from "./models.ts"
import { simulate } from "./simulate.ts"
import type { Load, SimulatedModel } from "./simulate.ts"

export interface OwnCase {
  readonly name: string
  readonly description: string
  readonly model: ModelName | keyof typeof withChoices
  readonly verdict: "ok" | "illegal"
  /** `testData` is the directory of Porcupine's own logs. */
  readonly histories: (testData: string) => Promise<ReadonlyArray<ReadonlyArray<Operation>>>
}

export const recordingOf = (name: string): string => join(import.meta.dirname, "recordings", `${name}.jsonl.gz`)

const read = async (file: string): Promise<ReadonlyArray<Operation>> =>
  (await readHistories(blocksOf(file), { file }).next()).value!.history.operations()

const logs = (pattern: string): OwnCase["histories"] => (testData) =>
  Promise.all(globSync(join(testData, pattern)).sort().map(read))

/** The last completed call of the operation `wrong` returns -1, which no state explains. */
export const simulated = (name: string, model: SimulatedModel, load: Load, wrong?: string): OwnCase => ({
  name,
  description: `${grouped(load.calls)} calls, ${load.clients} clients${
    load.timeouts ? `, ${100 * load.timeouts}% timeouts` : ""
  }`,
  model,
  verdict: wrong === undefined ? "ok" : "illegal",
  histories: async () => {
    const history = simulate(model, load)
    const last = history.findLast((x) => x.op === wrong && x.return !== null)
    return [history.map((x) => x === last ? { ...x, output: -1 } : x)]
  }
})

/** A history that record.ts has recorded. */
const recorded = (name: string, model: OwnCase["model"], description: string): OwnCase => ({
  name,
  description,
  model,
  verdict: name.endsWith("-bad") ? "illegal" : "ok",
  histories: async () => {
    const lines = gunzipSync(readFileSync(recordingOf(name))).toString().trim().split("\n")
    return [lines.map((line) => JSON.parse(line) as Operation)]
  }
})

export const generated: ReadonlyArray<OwnCase> = [
  {
    name: "100-keys",
    description: "100,000 calls on registers",
    model: "register",
    verdict: "ok",
    histories: async () => [await read(await fileOf(manyKeys))]
  },
  {
    name: "etcd",
    description: "Jepsen's logs of a register, timeouts",
    model: "register",
    verdict: "illegal",
    histories: logs("jepsen/*.log")
  },
  simulated("register-bad", "register", { calls: 1500, clients: 5, seed: 13, timeouts: 0.015 }, "read"),
  {
    name: "c50-ok",
    description: "appends, 50 clients",
    model: "appends",
    verdict: "ok",
    histories: logs("kv/c50-ok.txt")
  },
  {
    name: "c10-bad",
    description: "appends, 10 clients",
    model: "appends",
    verdict: "illegal",
    histories: logs("kv/c10-bad.txt")
  },
  simulated("appends-timeouts", "appends", { calls: 2000, clients: 5, seed: 14, timeouts: 0.003 }),
  simulated("bank", "bank", { calls: 10_000, clients: 8, seed: 11 }),
  simulated("bank-bad", "bank", { calls: 2000, clients: 8, seed: 12, timeouts: 0.003 }, "balance"),
  simulated("set-timeouts", "set", { calls: 5000, clients: 8, seed: 15, timeouts: 0.003 }),
  simulated("set-bad", "set", { calls: 2000, clients: 8, seed: 16 }, "size"),
  simulated("queue", "queue", { calls: 5000, clients: 4, seed: 17 }),
  simulated("queue-bad", "queue", { calls: 1000, clients: 4, seed: 18, timeouts: 0.003 }, "dequeue"),
  simulated("orders", "orders", { calls: 10_000, clients: 8, seed: 19 }),
  simulated("orders-bad", "orders", { calls: 2000, clients: 8, seed: 20, timeouts: 0.003 }, "get")
]

export const recordings: ReadonlyArray<OwnCase> = [
  recorded("redis-queue", "queue", "900 calls, 6 clients, 1% timeouts"),
  recorded("redis-stack", "stack", "800 calls, 8 clients"),
  recorded("redis-priorities", "priorities", "600 calls, 4 clients"),
  recorded("redis-capped-bad", "capped", "1,200 calls, 12 clients"),
  recorded("redis-capped", "capped", "1,000 calls, 5 clients"),
  recorded("redis-appends", "appends", "1,000 calls, 8 clients"),
  recorded("redis-inbox", "inbox", "780 calls, 6 clients"),
  recorded("redis-bank", "bank", "2,000 calls, 10 clients"),
  recorded("postgres-register", "register", "1,000 calls, 5 clients, 0.6% timeouts"),
  recorded("postgres-bank", "bank", "1,200 calls, 6 clients"),
  recorded("postgres-set", "set", "900 calls, 6 clients"),
  recorded("postgres-orders", "orders", "1,200 calls, 8 clients"),
  recorded("postgres-orders-bad", "orders", "1,200 calls, 8 clients")
]

export const choices: ReadonlyArray<OwnCase> = [
  recorded("redis-pool", "pool", "about 570 calls, 6 clients"),
  recorded("redis-pool-timeouts", "pool", "about 570 calls, 6 clients, 0.4% timeouts"),
  recorded("redis-pool-bad", "pool", "about 570 calls, 6 clients"),
  recorded("redis-cache", "cache", "400 calls, 4 clients"),
  recorded("postgres-jobs", "pool", "600 calls, 6 clients"),
  recorded("postgres-jobs-timeouts", "pool", "600 calls, 6 clients, 1% timeouts")
]

export const cases: ReadonlyArray<OwnCase> = [...generated, ...recordings, ...choices]
