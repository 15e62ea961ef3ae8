/** Joins the Go kit's files into the one file that students copy. Run this script after each change of the kit. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"

const adapters = join(import.meta.dirname, "../examples/adapters")

const header = `// Code generated from examples/adapters/go by scripts/labAdapter.ts. DO NOT EDIT.

// The next line allows a recent language version in this file, whatever the lab's go.mod says.
//go:build go1.25

// Package lockstep connects the Raft of MIT 6.824 and 6.5840 to \`lockstep drive\`. Copy this file to
// ./src/lockstep/lockstep.go in your lab, and follow docs/how-to/drive-your-lab.md.
package lockstep
`

export const labAdapter = (): string => {
  const files = readdirSync(join(adapters, "go")).filter((name) => name.endsWith(".go")).sort()
  const parts = files.map((name) =>
    /^package lockstep\n(?:\nimport \(\n([^)]*)\)\n)?([^]*)/m.exec(readFileSync(join(adapters, "go", name), "utf8"))!
  )
  const imports = new Set(parts.flatMap(([, lines]) => lines?.trimEnd().split("\n") ?? []))
  return `${header}\nimport (\n${[...imports].sort().join("\n")}\n)\n${parts.map(([, , body]) => body).join("")}`
}

if (process.argv[1] === import.meta.filename) writeFileSync(join(adapters, "lab/lockstep.go"), labAdapter())
