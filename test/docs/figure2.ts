/** Generates docs/learn/figure-2.md: `node test/docs/figure2.ts` writes the page. */
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { messageGroups, stateGroups } from "../../check/playground/figure2/fields.ts"
import { specOf, typescriptOf } from "../../check/playground/figure2/Figure2.ts"
import type { Bug, FieldGroup, Place, Rule, RuleGroup } from "../../check/playground/figure2/Figure2.ts"
import { proofParts, proofPartsOf } from "../../check/playground/figure2/proofParts.ts"
import { ruleGroups } from "../../check/playground/figure2/rules.ts"
import { wrapped } from "./wrapped.ts"

const root = join(import.meta.dirname, "../..")
export const file: string = join(root, "docs/learn/figure-2.md")

const introduction = `# Figure 2: Raft on one page

<!-- Generated from check/playground/figure2 by: node test/docs/figure2.ts -->

Figure 2 of the [Raft paper](https://raft.github.io/raft.pdf) sums up the algorithm: what a server stores, what it
sends, and which rules it follows. This page says the same in other words.
`

const aboutRules = `## Rules

"All servers" means the voters. During a [membership change](5-membership.md), a decision needs a majority of the old
voters and one of the new.

Each rule links to its code, to [bugs](../../check/zoo/README.md) that break it, and to the definitions at which the
[proof](../check/proof.md) then fails, as \`lockstep zoo --proof --only C01\` shows. The [playground](playground.md)'s
panel **Figure 2** explains and injects each bug.
`

const beyond = `## Beyond the figure

These modules are in \`src/raft\` and \`spec\`, where a comment such as \`Fig2.AE3\` or \`Fig13.IS6\` marks a rule's lines.

| Topic | Modules | Section of Ongaro's dissertation |
|---|---|---|
| [PreVote, CheckQuorum](1-elections.md) | Election, Replication | 9.6, 6.2 |
| [Sending while saving](../reference/raft.md#sending-while-saving) | Unsaved | 10.2.1 |
| [Snapshots](4-snapshots.md) | Snapshot | 5 |
| [Membership, leadership transfer](5-membership.md) | Membership, Transfer | 4, 3.10 |
| [Reads](7-reads.md) | Read, Vouch, ReadRound | 6.4 |
| [Recovery of one of two servers](../run/members.md#replace-a-disk) | Alone | none |

[The store's rules](store-rules.md) continue this page for \`src/kv\` and \`src/shards\`.
`

const linesOf = (path: string): ReadonlyArray<string> => readFileSync(join(root, path), "utf8").split("\n")

/** The address of the definition `name`, or of the comment inside it that names the rule `id`. */
const address = (path: string, name: string, id = ""): string => {
  const lines = linesOf(path)
  const first = lines.findIndex((line) => line.startsWith(`export const ${name} `) || line.startsWith(`${name}(`))
  if (first < 0) throw new Error(`${path} does not define ${name}`)
  const inside = lines.slice(first + 1, lines.findIndex((line, n) => n > first && /^\S/.test(line)))
  const marked = inside.findIndex((line) => line.includes(`Fig2.${id}:`))
  return `../../${path}#L${first + marked + 2}`
}

const bugLink = ({ mutant: id }: Bug): string => {
  const marker = `    id: "${id}",`
  const path = globSync("check/zoo/mutants/*.ts", { cwd: root }).find((each) => linesOf(each).includes(marker))!
  return `[${id}](../../${path.replaceAll("\\", "/")})`
}

const codeLinks = (place: Place, id: string): string => {
  const { name } = place
  return `[\`${name}\`](${address(typescriptOf(place), name, id)}) ([TLA+](${address(specOf(place), name, id)}))`
}

const labelled = (label: string, links: ReadonlyArray<string>): ReadonlyArray<string> =>
  links.length === 0 ? [] : [`${label}: ${links.join(", ")}.`]

const ruleText = (rule: Rule): string => {
  const { bugs, differs, id, places, sentence, without } = rule
  const links = [
    ...labelled("Code", places.map((place) => codeLinks(place, id))),
    ...labelled("Bugs", bugs.map(bugLink)),
    ...labelled("Proof", proofPartsOf(rule).map((name) => `[\`${name}\`](${address(proofParts[name].file, name)})`))
  ]
  const items = [
    ...(differs === undefined ? [] : [`In Lockstep: ${differs}`]),
    `Without it: ${without}`,
    links.join(" ")
  ]
  return `${wrapped(`**${id}.** ${sentence}`)}\n\n${items.map((item) => wrapped(`- ${item}`, "  ")).join("\n")}\n`
}

const groupText = ({ rules, title }: RuleGroup): string => `### ${title}\n\n${rules.map(ruleText).join("\n")}`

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
  aboutRules,
  ...ruleGroups.map(groupText),
  beyond
].join("\n")

if (import.meta.main) writeFileSync(file, page)
