// Goal: the memory for each client's order grows only in proportion to the history.
import { expect, test } from "vitest"
import { execFileSync } from "../../../../../check/tools/support/childProcess.ts"

const library = new URL("../../../../../entries/linearizability.ts", import.meta.url)

test("50,000 operations of one client fit into a heap of 400 MB", () => {
  const program = `
    import { checkSequential, register } from ${JSON.stringify(library)}
    const read = (_, n) => ({ client: 0, op: "read", key: "x", value: null, call: n, return: n + 1, output: 1 })
    console.log(checkSequential(Array.from({ length: 50_000 }, read), register, { timeoutMs: Infinity }).verdict)`
  const flags = ["--max-old-space-size=400", "--input-type=module", "--eval", program]
  expect(execFileSync(process.execPath, flags, { encoding: "utf8" })).toBe("illegal\n")
})
