/**
 * The table of models in docs/reference/histories.md, generated from the models. To write it, run `node
 * test/check/tools/linearizability/models/table.ts`.
 */
import { readFileSync, writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { models } from "../../../../../check/tools/linearizability/index.ts"

export const file = fileURLToPath(new URL("../../../../../docs/reference/histories.md", import.meta.url))

/** What the shapes don't say. */
const meanings: Readonly<Record<string, string>> = {
  register: "null at first",
  "cas cas": "sets it if it was `from`, and says whether it was",
  cas: "a register with compare-and-set",
  versioned: "a register with compare-and-set, and a version that goes up with each change",
  "versioned read": "the version may be null",
  "versioned write": "says the version that it has made, or nothing",
  "versioned cas": "the same; false: another value was there",
  "unordered-queue": "a queue that promises no order",
  "unordered-queue deq": "any element; null: it was empty",
  kv: "a key of a map; an absent key is null",
  "kv append": "to an absent key, like `put`",
  "kv cas": "from null: only where it is absent; to null: it is absent then",
  "kv delete": "says whether the key was there, or nothing",
  "kv-empty": "the same, where an absent key reads as the empty string",
  "versioned-kv": "the store of MIT 6.5840 ([workloads.md](workloads.md)); an absent key has version 0",
  "versioned-kv get": "null: `ErrNoKey`",
  "versioned-kv put": "writes if the key has that version, and increments it",
  set: "empty at first",
  "set add": "says whether it changed the set, or nothing",
  "set read": "all elements, in any order",
  counter: "0 at first",
  "counter add": "says the new value, or nothing; fractions are added as decimals",
  "counter read": "0.3 after 0.1 and 0.2, or what rounding makes of it",
  queue: "first in, first out; empty at first",
  "queue deq": "null: it was empty",
  mutex: "free at first; anybody may release it",
  lock: "free at first; held by a client",
  "lock release": "says whether this client held it",
  "lock tryacquire": "says whether it was free",
  "mutex tryacquire": "says whether it was free",
  "fenced-lock": "free at first; held under a token",
  "fenced-lock acquire": "answers a token, larger than all before",
  "fenced-lock release": "of this token, or, with null, of this client",
  shard: "the shard controller: ten shards, numbered configurations",
  "shard query": "with a negative number or too large a one, the latest"
}

const table = (): string => {
  const rows = Object.entries(models).flatMap(([name, { operations }]) => [
    `| **\`${name}\`** | | | | ${meanings[name] ?? ""} |`,
    ...Object.entries(operations ?? {}).map(([op, { output, value }]) => {
      const words = [value, output].map((shape) => (shape.words === "null" ? "" : shape.words))
      return `| | \`${op}\` | ${words.join(" | ")} | ${meanings[`${name} ${op}`] ?? ""} |`
    })
  ])
  return ["| model | operation | `value` | `output` | |", "|---|---|---|---|---|", ...rows].join("\n")
}

/** The page as it should be. */
export const withModels = (page: string): string =>
  page.replace(/<!-- models -->\n[^]*?<!-- end of models -->/, () => `<!-- models -->\n${table()}\n<!-- end of models -->`)

if (import.meta.main) writeFileSync(file, withModels(readFileSync(file, "utf8")))
