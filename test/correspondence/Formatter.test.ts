// Goal: the formatter's configuration rejects a wrong layout. Method: one unformatted module on its standard input.
import { execFileSync } from "node:child_process"
import { join } from "node:path"
import { expect, it } from "vitest"

const root = join(import.meta.dirname, "../..")

const formatted = (file, input) =>
  execFileSync(join(root, "node_modules/.bin/dprint"), ["fmt", "--log-level", "error", "--stdin", join(root, file)], {
    cwd: root,
    encoding: "utf8",
    input
  })

it("the formatter covers the sources and the tests, removes semicolons and wraps long lines", () => {
  const long = `export const sum = f(${Array.from({ length: 50 }, (_, n) => `a${n}`).join(", ")});\n`
  for (const file of ["src/raft/Vouch.ts", "test/correspondence/Formatter.test.ts"]) {
    const lines = formatted(file, long).split("\n")
    expect(lines.length).toBeGreaterThan(2)
    expect(lines.filter((line) => line.length > 120 || line.endsWith(";"))).toEqual([])
  }
})
