/**
 * The table of models in docs/check/history-formats.md, generated from the models. To write it, run `node
 * test/check/tools/linearizability/models/table.ts`.
 */
import { readFileSync, writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { models } from "../../../../../check/tools/linearizability/models/index.ts"

export const file = fileURLToPath(new URL("../../../../../docs/check/history-formats.md", import.meta.url))

/** The meanings, by model or by model and operation. */
const meanings: Readonly<Record<string, string>> = {
  register: "a read/write register, initially null",
  "cas cas": "writes `to` if the value is `from`; returns whether it wrote",
  cas: "a register with compare-and-set",
  versioned: "a compare-and-set register whose version increases with each update",
  "versioned read": "the version may be null",
  "versioned write": "may return the new version",
  "versioned cas": "may return the new version; false if the comparison failed",
  "unordered-queue": "a queue without an ordering guarantee",
  "unordered-queue deq": "returns any element, or null if empty",
  kv: "a key-value store; an absent key reads as null",
  "kv append": "acts as `put` on an absent key",
  "kv cas": "null stands for an absent key",
  "kv delete": "may return whether the key existed",
  "kv-empty": "like `kv`, but an absent key reads as the empty string",
  "versioned-kv": "the [store of MIT 6.5840](#mit-65840); an absent key has version 0",
  "versioned-kv get": "null stands for `ErrNoKey`",
  "versioned-kv put": "writes if the version matches",
  set: "a set, initially empty",
  "set add": "may return whether the set changed",
  "set read": "returns all elements, in any order",
  counter: "a counter, initially 0",
  "counter add": "may return the new value; fractions are added as decimals",
  "counter read": "after 0.1 and 0.2, returns 0.3 or the rounded floating-point sum",
  queue: "a FIFO queue, initially empty",
  "queue deq": "returns null if empty",
  mutex: "a lock that any client may release, initially free",
  lock: "a lock that only its holder may release, initially free",
  "lock release": "returns whether this client held the lock",
  "lock tryacquire": "returns whether the lock was free",
  "mutex tryacquire": "returns whether the lock was free",
  "fenced-lock": "a lock with fencing tokens, initially free",
  "fenced-lock acquire": "returns a token larger than all earlier ones",
  "fenced-lock release": "releases by token or, with null, by client",
  shard: "the shard controller: ten shards, numbered configurations",
  "shard join": "adds or replaces groups, and rebalances",
  "shard leave": "removes groups, and rebalances",
  "shard move": "moves nothing if the group is absent",
  "shard query": "the latest if negative or too large"
}

const table = (): string =>
  Object.entries(models).flatMap(([name, { operations }]) => [
    `- **\`${name}\`** is ${meanings[name]}.`,
    ...Object.entries(operations ?? {}).map(([op, { output, value }]) => {
      const takes = value.words === "null" ? "" : `(${value.words})`
      const gives = output.words === "null" ? "" : ` → ${output.words}`
      const meaning = meanings[`${name} ${op}`]
      return `  - \`${op}\`${takes}${gives}${meaning === undefined ? "" : `: ${meaning}`}`
    })
  ]).join("\n")

/** The page as it should be. */
export const withModels = (page: string): string =>
  page.replace(
    /<!-- models -->\n[^]*?<!-- end of models -->/,
    () => `<!-- models -->\n${table()}\n<!-- end of models -->`
  )

if (import.meta.main) writeFileSync(file, withModels(readFileSync(file, "utf8")))
