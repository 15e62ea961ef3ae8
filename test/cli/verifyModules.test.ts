// Goal: `verify` loads only the modules that a file needs, because loading takes longer than checking a small file.
// Method: run the sources with a hook that prints each loaded module. The limits leave room for new files.
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"

const main = join(import.meta.dirname, "../../cli/main.ts")
const hook = `data:text/javascript,${
  encodeURIComponent(`import { registerHooks } from "node:module"
    registerHooks({ load: (url, context, next) => (console.error(url), next(url, context)) })`)
}`

const python = String.raw`{"op": "put", "value": "caf\u00e9", "call": 1, "return": 2}
{"op": "get", "call": 3, "return": 4, "output": "caf\u00e9"}`
const events = (f: string, asked: string, answer: string = asked): string =>
  `{:process 0 :type :invoke :f :${f} :value ${asked}}\n{:process 0 :type :ok :f :${f} :value ${answer}}\n`

test.each([
  { name: "JSON lines", most: 135, input: python },
  { name: "events", most: 150, input: events("write", "1") + events("read", "nil", "1") },
  { name: "transactions", most: 205, input: events("txn", "[[:w 1 1]]") + events("txn", "[[:r 1 nil]]", "[[:r 1 1]]") }
])("a tiny file of $name loads at most $most modules, and no package", ({ input, most }) => {
  const args = ["--import", hook, main, "verify", "-"]
  const { status, stderr } = spawnSync(process.execPath, args, { input, encoding: "utf8" })
  const modules = stderr.split("\n").filter((line) => line.startsWith("file:"))
  expect(status, stderr).toBe(0)
  expect(modules).toContainEqual(expect.stringContaining("cli/quickly.ts"))
  expect(modules.filter((url) => url.includes("/node_modules/"))).toEqual([])
  expect(modules.length, modules.join("\n")).toBeLessThanOrEqual(most)
})
