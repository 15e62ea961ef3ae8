/** Generates docs/reference/figure-2.md: `node test/docs/figure2.ts` writes the page. */
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { messageGroups, stateGroups } from "../../check/playground/figure2/fields.ts"
import { specOf, typescriptOf } from "../../check/playground/figure2/Figure2.ts"
import type { Bug, FieldGroup, Place, Rule, RuleGroup } from "../../check/playground/figure2/Figure2.ts"
import { notInProof, proofParts, proofPartsOf } from "../../check/playground/figure2/proofParts.ts"
import type { ProofPart } from "../../check/playground/figure2/proofParts.ts"
import { figure2Rules, ruleGroups } from "../../check/playground/figure2/rules.ts"
import { invariantTexts } from "../../check/models/table/invariantTexts.ts"
import { mutants } from "../../check/zoo/mutants/mutants.ts"

const root = join(import.meta.dirname, "../..")
export const file: string = join(root, "docs/reference/figure-2.md")

const introduction = `# Figure 2: Raft on one page

<!-- Generated from check/playground/figure2 by: node test/docs/figure2.ts -->

Figure 2 of the [Raft paper](https://raft.github.io/raft.pdf) sums up the algorithm: what a server stores, what it
sends, and which rules it follows. This page says the same in other words, and links each rule to its code.
[Raft rules](raft-rules.md) lists the rules beyond the figure, such as those for snapshots.

The [playground](playground.md) has this page as a panel, where a rule lights up when it fires.
`

const aboutDetails = `## Behind each rule

A comment such as \`Fig2.AE3\` marks a rule's lines in both languages. Only F1 and State have no such comment.

Each bug is a mutant of the [bug zoo](../../check/zoo/README.md), and the playground can inject it. "Proof" names the
definitions at which the [proof](../check/proof.md) fails with the rule's bugs. For the bug C01,
\`lockstep zoo --proof --only C01\` shows that.
`

/** Wraps at 120 columns. A name in backticks and a link's text may break at a space. */
const wrapped = (text: string, indent = ""): string =>
  text.split(" ").reduce((lines, word) => {
    const width = lines.length - lines.lastIndexOf("\n") + word.length
    return `${lines}${width > 120 ? `\n${indent}` : " "}${word}`
  })

const item = (label: string, text: string): string => wrapped(`- **${label}:** ${text}`, "  ")

const linesOf = (path: string): ReadonlyArray<string> => readFileSync(join(root, path), "utf8").split("\n")

/** A link to the definition `name`, or to the comment inside it that names the rule `id`. */
const link = (path: string, name: string, id = ""): string => {
  const lines = linesOf(path)
  const first = lines.findIndex((line) => line.startsWith(`export const ${name} `) || line.startsWith(`${name}(`))
  if (first < 0) throw new Error(`${path} does not define ${name}`)
  const inside = lines.slice(first + 1, lines.findIndex((line, n) => n > first && /^\S/.test(line)))
  const marked = inside.findIndex((line) => line.includes(`Fig2.${id}:`))
  return `[\`${name}\`](../../${path}#L${first + marked + 2})`
}

const bugText = ({ mutant: id }: Bug): string => {
  const { expected, title } = mutants.find((mutant) => mutant.id === id)!
  const path = globSync("check/zoo/mutants/*.ts", { cwd: root })
    .find((each) => linesOf(each).includes(`    id: "${id}",`))!.replaceAll("\\", "/")
  const [first] = expected
  const kind = first !== undefined && first.name in invariantTexts ? "violates" : "fails the progress check"
  const effect = first === undefined ? "" : ` It ${kind} \`${first.name}\`.`
  return wrapped(`  - Bug [${id}](../../${path}): ${title}.${effect}`, "    ")
}

const partText = (name: ProofPart): string => `${link(proofParts[name].file, name)}. ${proofParts[name].says}`

const ruleText = (rule: Rule): string => {
  const { bugs, differs, id, places, title, without } = rule
  const links = (pathOf: (place: Place) => string): string =>
    places.map((place) => link(pathOf(place), place.name, id)).join(", ")
  const items = [
    ...(differs === undefined ? [] : [item("Unlike the paper", differs)]),
    item("Code", `${links(typescriptOf)} in TypeScript; ${links(specOf)} in TLA+.`),
    item("Without it", without),
    ...bugs.map(bugText),
    item("Proof", proofPartsOf(rule).map(partText).join(" ") || notInProof)
  ]
  return `### ${id}: ${title}\n\n${items.join("\n")}\n`
}

const sentenceText = ({ id, sentence, title }: Rule): string => {
  const anchor = `${id} ${title}`.toLowerCase().replaceAll(/[^\w ]/g, "").replaceAll(" ", "-")
  return item(`[${id}](#${anchor})`, sentence)
}

const groupText = ({ rules, title }: RuleGroup): string => `### ${title}\n\n${rules.map(sentenceText).join("\n")}\n`

const fieldsText = ({ differs, fields, title }: FieldGroup): string =>
  [
    `### ${title}\n`,
    ...Object.entries(fields).map(([name, meaning]) => wrapped(`- \`${name}\`: ${meaning}`, "  ")),
    ...(differs === undefined ? [] : ["", wrapped(differs)]),
    ""
  ].join("\n")

export const page: string = [
  introduction,
  "## State\n",
  ...stateGroups.map(fieldsText),
  "## Messages\n",
  ...messageGroups.map(fieldsText),
  "## Rules\n",
  ...ruleGroups.map(groupText),
  aboutDetails,
  ...figure2Rules.map(ruleText)
].join("\n")

if (import.meta.main) writeFileSync(file, page)
