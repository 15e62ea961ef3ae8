/** Derives the starter from the TypeScript example, without its injected bugs, reads and leadership transfer. */
import { readFileSync } from "node:fs"
import { starterOf } from "../service/starter.ts"
import { blanks as storeBlanks } from "../sessions/blanks.ts"
import { blanks as shardsBlanks } from "../shards/blanks.ts"

const root = import.meta.url.endsWith(".ts") ? "../../../.." : "../../../../.."

type Edit = readonly [pattern: RegExp, replacement?: string]

/** An edit that no longer matches the example throws. */
const edited = (name: string, edits: ReadonlyArray<Edit>): string =>
  edits.reduce(
    (text, [pattern, replacement = ""]) => {
      if (text.search(pattern) < 0) throw new Error(`The example's ${name} does not match ${pattern}.`)
      return text.replace(pattern, replacement)
    },
    readFileSync(new URL(`${root}/examples/adapters/typescript/${name}`, import.meta.url), "utf8").replaceAll("\r", "")
  )

const extraCases = /^( +)case "(?:read|transfer|Read\w+|Confirm\w*|TimeoutNow)":\n(?:\1 .*\n)*/gm

const introduction = `// Your Raft, after Figures 2 and 13 of the paper. Fill in each TODO, one stage at a time:
// 1 election, 2 replication, 3 persistence, 4 snapshots. The private methods are only a suggestion.
//
//   lockstep drive DIRECTORY
//
// Use no timers, promises or Math.random: time comes from \`tick\`, and randomness from \`host.random\`.
// Log indexes count from 1, and the helpers at the end of the file allow for a snapshot.

`

const raftEdits: ReadonlyArray<Edit> = [
  [/^[^]*?(?=export const HEARTBEAT_MS)/, introduction],
  [/ {2}\/\/ Reads\n[^]*?(?= {2}\/\/ The log)/],
  [/^.*\ninterface Round [^]*?\n}\n\n/m],
  [/^ {2}(?:read|transfer)\([^]*?\n {2}}\n\n/gm],
  [extraCases],
  [/this\.bug === "[\w-]+" \? .*? : | \|\| this\.bug === "[\w-]+"|, bug\?: Bug/g],
  [/^.*\b(?:bug|reads?|rounds?|roundCount|lastLeader|answerReads|TimeoutNow)\b.*\n/gm]
]

const adapterEdits: ReadonlyArray<Edit> = [
  [
    /^\/\/ To drive your own.*/m,
    "// It needs a change only if you change the messages or the public members of `Raft`."
  ],
  [extraCases],
  [/type Bug, |bug\?: Bug|, (?:this\.)?bug(?:: Bug \| undefined)?|, reads: \[\]/g],
  [/^.*\b(?:bug|reads?|followerReads|transfer)\b.*\n/gm]
]

const mainEdits: ReadonlyArray<Edit> = [
  [/^\/\/\n(?:\/\/.*\n)+/m],
  [/^import \{ (?:parseArgs|BUGS) .*\n/gm],
  [/const \{ values[^]*?createAdapter\(bug\)/, "const adapter = createAdapter()"]
]

/** A method whose comment names its stage. */
const handler = /(\/\*\* Stage (\d): .*\n.*: (\w+) \{\n)[^]*?(?=\n {2}})/g

/** What an empty handler returns, by its type. */
const placeholders: Readonly<Record<string, string>> = {
  boolean: "false",
  Body: `{ type: "Rejected", next: this.lastIndex() + 1 }`,
  Saved: "{ term: 0, vote: null, snapshot: [0, 0], snapshotSum: 0, log: [] }"
}

const emptyBody = (type: string): string => `    // TODO${type === "void" ? "" : `\n    return ${placeholders[type]}`}`

const compilerOptions = {
  strict: true,
  target: "esnext",
  module: "nodenext",
  noEmit: true,
  erasableSyntaxOnly: true,
  allowImportingTsExtensions: true
}

/** The files by name. The handlers of the first `solved` stages keep the example's code. */
export const starterFiles = (solved: number = 0): Readonly<Record<string, string>> => ({
  "raft.ts": edited("raft.ts", raftEdits).replace(
    handler,
    (whole: string, head: string, stage: string, type: string) =>
      Number(stage) <= solved ? whole : head + emptyBody(type)
  ),
  "store.ts": starterOf(edited("store.ts", []), storeBlanks, solved >= 5),
  "shards.ts": starterOf(edited("shards.ts", []), shardsBlanks, solved >= 6),
  "adapter.ts": edited("adapter.ts", adapterEdits),
  "main.ts": edited("main.ts", mainEdits),
  "package.json": `{ "private": true, "type": "module" }\n`,
  "tsconfig.json": `${
    JSON.stringify({ compilerOptions, files: ["raft.ts", "adapter.ts", "store.ts", "shards.ts"] }, undefined, 2)
  }\n`
})
