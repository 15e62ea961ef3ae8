// Goal: `verify` takes the last value of a repeated flag, and refuses a second key. Method: the command, with and
// without `--html`, because the two have different parsers.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const directory = temporaryDirectory()
const file = join(directory, "history.jsonl")
const history = ["x", "y"].flatMap((key) => [
  { client: 1, op: "put", key, value: "a", call: 0, return: 1, output: null },
  { client: 2, op: "get", key, value: null, call: 2, return: 3, output: key === "x" ? null : "a" }
])
writeFileSync(file, history.map((x) => JSON.stringify(x)).join("\n"))

describe.for([[[]], [["--html", join(directory, "page.html")]]])("with %j", ([more]) => {
  const verify = (flags) =>
    spawnSync(process.execPath, [main(), "verify", file, ...flags, ...more], { encoding: "utf8" })

  test("a second key is refused", () => {
    expect(verify(["--key", "x", "--key=y"])).toMatchObject({ status: 2, stderr: expect.stringContaining("--key") })
  })

  test("a key may be repeated, and a later value overrides an earlier one", () => {
    const flags = "--key y --key y --json --json --timeout=0 --timeout 600 --model queue --model kv"
    expect(verify(flags.split(" ")).status).toBe(0)
  })
})
