/** Generates the models' part of docs/check/invariants.md: `node test/docs/invariants.ts` writes the page. */
import { readFileSync, writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { invariantGroups } from "../../check/models/table/invariantTexts.ts"

export const file: string = fileURLToPath(new URL("../../docs/check/invariants.md", import.meta.url))

/** A list item, wrapped at 120 columns. */
const item = ([name, sentence]: readonly [string, string]): string =>
  `- \`${name}\`: ${sentence}`.replace(/^(?=.{121})(.{1,120}) /, "$1\n  ")

const sections = Object.entries(invariantGroups).map(([heading, sentences]) =>
  `## ${heading}\n\n${Object.entries(sentences).map(item).join("\n")}\n`
)

const [, before, after] = /^([^]*<!-- Generated .*\n)[^]*(<!-- End of [^]*)$/.exec(readFileSync(file, "utf8"))!

export const page: string = [before, ...sections, after].join("\n")

if (import.meta.main) writeFileSync(file, page)
