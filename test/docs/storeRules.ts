/** Generates docs/learn/store-rules.md: `node test/docs/storeRules.ts` writes the page. */
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { basename, join } from "node:path"
import { specFileOf } from "../../check/playground/ruleFiles.ts"
import { topics } from "./storeRuleTexts.ts"
import type { Topic } from "./storeRuleTexts.ts"
import { wrapped } from "./wrapped.ts"

const root = join(import.meta.dirname, "../..")
export const file: string = join(root, "docs/learn/store-rules.md")

const introduction = `# The store's rules on one page

<!-- Generated from test/docs/storeRuleTexts.ts by: node test/docs/storeRules.ts -->

The comments in \`src/kv\`, \`src/shards\` and \`spec\` mark the store's rules with ids such as \`SKV.OneByOne\`. This page
says what each id means, as [Figure 2](figure-2.md) does for Raft. Each rule links to its lines in the code and in the
[TLA+](tla.md) specification. In an id, \`KV\` stands for the key-value store, \`SKV\` for the sharded store, \`SC\` for the
shard controller, and \`Txn\` for a transaction.
`

/** A line of a source file, and the top-level definition that the line belongs to. */
export interface Place {
  readonly path: string
  readonly line: number
  readonly definition: string
}

export interface Mark extends Place {
  readonly id: string
}

const definedIn = (line: string): string | undefined =>
  /^(?:export )?(?:const|interface) (\w+)|^(\w+)(?:\(.*\))? +==/.exec(line)?.slice(1).find(Boolean)

const commentIn = (line: string): string => /(?:\/\/|\/\*\*|\\\*|^ +\* ).*/.exec(line)?.[0] ?? ""

/** The ids in a file's comments. A top-level comment belongs to the next definition, any other to the previous one. */
export const marksIn = (path: string, text: string): ReadonlyArray<Mark> => {
  const lines = text.split("\n")
  return lines.flatMap((line, n) =>
    Array.from(commentIn(line).matchAll(/(?<![`\w])[A-Z][A-Za-z]+\.[A-Z]\w+/g), ([id]) => {
      const around = /^(\/\*\*| \*|\\\*)/.test(line) ? lines.slice(n) : lines.slice(0, n + 1).toReversed()
      return { id, path, line: n + 1, definition: around.map(definedIn).find(Boolean) ?? basename(path) }
    })
  )
}

const read = (path: string): string => readFileSync(join(root, path), "utf8")

const marksOf = (pattern: string): ReadonlyArray<Mark> =>
  globSync(pattern, { cwd: root }).map((path) => path.replaceAll("\\", "/")).toSorted()
    .flatMap((path) => marksIn(path, read(path)))

const prefixOf = ({ id }: Mark): string => id.split(".")[0]!

const codeMarks = marksOf("src/{kv,shards}/*.ts")
const prefixes = new Set(codeMarks.map(prefixOf))
const specMarks = marksOf("spec/*.tla").filter((mark) => prefixes.has(prefixOf(mark)))

export const markedIds: ReadonlyArray<string> = [...new Set([...codeMarks, ...specMarks].map(({ id }) => id))]

/** The operator with the name of the code's definition, for a rule that the specification does not mark. */
const counterpart = ({ definition, path: code }: Place): Place => {
  const path = specFileOf(code)
  const line = read(path).split("\n").findIndex((each) => definedIn(each) === definition) + 1
  if (line === 0) throw new Error(`${path} does not define ${definition}`)
  return { path, line, definition }
}

const links = (label: string, places: ReadonlyArray<Place>): ReadonlyArray<string> => {
  const each = places.map(({ definition, line, path }) => `[\`${definition}\`](../../${path}#L${line})`)
  return each.length === 0 ? [] : [`${label}: ${each.join(", ")}.`]
}

const ruleText = ([id, sentences]: readonly [string, string]): string => {
  const code = codeMarks.filter((mark) => mark.id === id)
  const marked = specMarks.filter((mark) => mark.id === id)
  const spec = marked.length > 0 ? marked : code.map(counterpart)
  return wrapped([`- **${id}.**`, sentences, ...links("Code", code), ...links("TLA+", spec)].join(" "), "  ")
}

const topicText = (topic: Topic): string =>
  `## ${topic.title}\n\n${wrapped(topic.introduction)}\n\n${Object.entries(topic.rules).map(ruleText).join("\n")}\n`

export const page: string = [introduction, ...topics.map(topicText)].join("\n")

if (import.meta.main) writeFileSync(file, page)
