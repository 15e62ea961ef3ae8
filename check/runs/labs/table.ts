/** README.md of this folder: what is asked for, and who answers. `node check/runs/labs/table.ts` writes it. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { sections } from "./list.ts"
import type { Answer, Section } from "./list.ts"
import { labs } from "./run.ts"

const tests = fileURLToPath(new URL("../../../test/", import.meta.url))
const scenarios = fileURLToPath(new URL("../../models/scenarios/", import.meta.url))
export const file = fileURLToPath(new URL("README.md", import.meta.url))

/** The ids that a title begins with. */
export const idsOf = (title: string): ReadonlyArray<string> =>
  /^((?:[A-Z]+[15]?-\d+ )*[A-Z]+[15]?-\d+)[: ]/.exec(title)?.[1]!.split(" ") ?? []

/** By id: where the tests are whose titles begin with it. */
export const testsById = (): ReadonlyMap<string, ReadonlyArray<string>> => {
  const found = new Map<string, Array<string>>()
  const add = (title: string, where: string) => {
    for (const id of idsOf(title)) {
      const places = found.get(id) ?? []
      if (!places.includes(where)) found.set(id, [...places, where])
    }
  }
  for (const { id, title } of labs) add(`${id} ${title}`, `\`lockstep labs --only ${id}\``)
  for (const name of readdirSync(tests, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".test.ts"))) {
    const text = readFileSync(tests + name, "utf8")
    for (const [, title] of text.matchAll(/\b(?:test|describe)\(\s*["`](.*?)["`],/g)) add(title!, `test/${name.replaceAll("\\", "/")}`)
  }
  return found
}

const storiesOf = (answer: Answer | undefined): ReadonlyArray<string> =>
  answer !== undefined && "story" in answer ? answer.story.split(", ") : []

const answered = (answer: Answer | undefined): ReadonlyArray<string> => {
  if (answer === undefined) return []
  if ("story" in answer) return storiesOf(answer).map((name) => `story ${name}`)
  return ["always" in answer ? `always: ${answer.always}` : `not: ${answer.not}`]
}

/** What is wrong with the list, a line each. */
export const faults = (
  all: ReadonlyArray<Section> = sections,
  tests: ReadonlyMap<string, ReadonlyArray<string>> = testsById()
): ReadonlyArray<string> => {
  const rows = all.flatMap((section) => section.rows)
  const ids = rows.map(([id]) => id)
  return [
    ...ids.filter((id, n) => ids.indexOf(id) !== n).map((id) => `${id} is there twice`),
    ...rows.flatMap(([id, , answer]) => {
      if (answer === undefined && !tests.has(id)) return [`${id} has neither test nor reason`]
      if (answer !== undefined && "not" in answer && tests.has(id)) return [`${id} has a test, and a reason why not`]
      return storiesOf(answer).filter((name) => !existsSync(`${scenarios}${name}.txt`)).map((name) => `${id}: there is no story ${name}`)
    }),
    ...[...tests.keys()].filter((id) => /^(N|R[A-D]|K[SAB]|KV1|LK|SM|C|S5?|HR|W|PF|P|D|E|RP|HC|J)-/.test(id) && !ids.includes(id))
      .map((id) => `${id} is tested, but not in the list`)
  ]
}

/** The page as it must be. */
export const page = (): string => {
  const tests = testsById()
  const lines = sections.flatMap(({ rows, title }) => [
    `## ${title}`,
    "",
    "| id | what | where |",
    "|---|---|---|",
    ...rows.map(([id, what, answer]) => `| ${id} | ${what} | ${[...tests.get(id) ?? [], ...answered(answer)].join("; ")} |`),
    ""
  ])
  return `${introduction}\n${lines.join("\n")}`
}

const introduction = `# Labs, papers and other implementations

What is asked of Raft and of a service on it by the labs of MIT 6.5840 (once 6.824) and their handouts, the students' guide,
the paper, Ongaro's dissertation, the tests of etcd/raft, hashicorp/raft and Jepsen, in a numbering of our own. \`lockstep labs\` runs the
scenarios on virtual time: those of Raft on the rules alone, in a simulated network with simulated timers and disks
(check/runs/simulation/rules); those with clients on real replicas and clerks (check/runs/simulation/replicas), and what the clients saw must be
linearizable, beyond doubt. Every property is checked after every step. \`--seed\` gives the same run again, \`--runs\` more of
them. This page is made by \`node check/runs/labs/table.ts\`; a test fails when something on it has neither test nor reason.

![Figure 16](figure-16.svg)

A leader of five servers crashes, and the timeouts of the others are chosen at random between 150 ms and the time that a
curve is labelled with: how many of the elections are over after which time (Figure 16 of the paper, P-16).

## Where the scenarios differ

| | here | why |
|---|---|---|
| indices | commands are numbered, not entries | a leader opens its term with an entry of its own, which the labs forbid because their tests count indices |
| RPCs | two messages, one each way; nothing passes between two lives of a server | nobody waits for an answer, so calls to dead servers (N-5, N-6) need no test. Duplicates and one-way cuts are the business of random executions |
| RD-1 | links keep the order | otherwise a batch is rejected now and then, and what is repeated may have been compacted |
| RC-4 | an entry a message, and 300 leaders instead of 60 | with whole batches and the usual timeouts, 40 seeds don't notice the mistake that Figure 8 is about (C01 of the [zoo](../../zoo/README.md)); so the 18th does |
| P-16 | requests take 0.5 to 5.5 ms, answers 5 to 12 | the paper only says that a broadcast takes 15 ms. Medians are within 15 % of the paper's |
| D-27 | "nearly the same" is within 25 % | where two of four servers can win, they split the votes |
| progress | 6 election timeouts of 600 ms at most, and 2 in nine of ten runs | the slowest of 10,000 seeds takes 4.3; mistakes that only stop progress take longer |
| clients | 300 instead of 100,000 | bounds are for each client, measured by the snapshot's size |
| conditional puts | the version is a part of the value, and the put a compare-and-set; \`Maybe\` is a client that gave up | the map has no versions |
| appends | a get reads what an append found | an append answers nothing here |
| shards | 10, by a hash of the whole key; four groups at most, and some seconds of changes instead of a minute | the labs' hashes look at a character, and more of the same shows little |
| a change of groups | is made at once, and groups then hand the shards on themselves | the labs' administrator moves them since 2025, and needs a lock, and somebody to end what it left undone. Here none can (S5-17 to S5-22) |
| S-12 | each shard is asked for something short in the end | a client has a session with each shard, and those keep its last answers |
| histories | shorter than Jepsen's; every client also appends to a key that all share | with keys of their own linearizability says little |
`

if (import.meta.main) writeFileSync(file, page())
