// Goal: the reference's tables of limits and Redis commands agree with the code.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { grouped } from "../../check/tools/support/figures.ts"
import { defaultLimits, maxDurationMs, maxRedisTtlMs } from "../../src/kv/Limits.ts"
import { table } from "../../src/shell/resp/Commands.ts"
import { watchLimits } from "../../src/shell/watch/watchLimits.ts"
import { root } from "./Page.ts"

const page = (name: string): string => readFileSync(join(root, `docs/reference/${name}.md`), "utf8")
const size = (bytes: number): string => bytes < 2 ** 20 ? `${bytes / 2 ** 10} KiB` : `${bytes / 2 ** 20} MiB`

test.each([
  ["Key", size(defaultLimits.key)],
  ["Value", size(defaultLimits.value)],
  ["Command", size(defaultLimits.command)],
  ["Arguments", grouped(defaultLimits.words)],
  ["Log entry", size(defaultLimits.entry)],
  ["Reply", size(defaultLimits.reply)],
  ["Redis TTL", `2^${Math.log2(maxRedisTtlMs)} ms`],
  ["Session command", `2^${Math.log2(maxDurationMs)} ms`],
  ["Watches", grouped(watchLimits().watches)],
  ["Prefix", `${grouped(watchLimits().prefixBytes)} bytes`],
  ["A full connection", `${watchLimits().lagMs / 1000} s`],
  ["No linearizable read", `${watchLimits().patienceMs / 1000} s`]
])("the limit in the row '%s' is %s", (quantity, limit) => {
  const row = page("limits").split("\n").find((line) => line.startsWith(`| ${quantity}`))
  expect(row?.split(/[|;]/)[2]?.trim()).toBe(limit)
})

test("the tables of Redis commands list exactly the server's", () => {
  const firstCells = page("redis").match(/^\| `[^|]+/gm)!.join()
  const listed = new Set(firstCells.match(/(?<=`)[A-Z.]+/g))
  expect(listed).toEqual(new Set([...table.keys()].map((name) => name.toUpperCase())))
})
