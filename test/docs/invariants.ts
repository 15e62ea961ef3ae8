/** Generates docs/reference/invariants.md: `node test/docs/invariants.ts` writes the page. */
import { writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { invariantGroups } from "../../check/models/table/invariantTexts.ts"

export const file: string = fileURLToPath(new URL("../../docs/reference/invariants.md", import.meta.url))

const introduction = `# Invariants

<!-- Generated from check/models/table/invariantTexts.ts by: node test/docs/invariants.ts -->

This page lists every safety property that Lockstep checks. An invariant must hold in every reachable state; a few of
the properties constrain every step instead. A counterexample names the property that it violates.

Each property has the same name in TypeScript and in the [specification](specification.md), which also describes the
liveness properties. Each [model](models.md) checks the properties of its layer.
`

/** A list item, wrapped at 120 columns. */
const item = ([name, sentence]: readonly [string, string]): string =>
  `- \`${name}\`: ${sentence}`.replace(/^(?=.{121})(.{1,120}) /, "$1\n  ")

export const page: string = [
  introduction,
  ...Object.entries(invariantGroups).map(([heading, sentences]) =>
    `## ${heading}\n\n${Object.entries(sentences).map(item).join("\n")}\n`
  )
].join("\n")

if (import.meta.main) writeFileSync(file, page)
