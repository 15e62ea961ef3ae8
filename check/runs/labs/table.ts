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
  if ("story" in answer) return storiesOf(answer).map((name) => `scenario ${name}`)
  return ["always" in answer ? `always: ${answer.always}` : `not tested: ${answer.not}`]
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
    "| id | requirement | checked by |",
    "|---|---|---|",
    ...rows.map(([id, what, answer]) => `| ${id} | ${what} | ${[...tests.get(id) ?? [], ...answered(answer)].join("; ")} |`),
    ""
  ])
  return `${introduction}\n${lines.join("\n")}`
}

const introduction = `# Labs, papers and other implementations

This page lists requirements for Raft and for a service built on it, under Lockstep's own ids. They come from the labs of
MIT 6.5840 (formerly 6.824) and their handouts, the students' guide, the paper, Ongaro's dissertation, and the tests of
etcd/raft, hashicorp/raft and Jepsen.

\`lockstep labs\` runs the scenarios on virtual time, and checks every property after every step. The Raft scenarios run
the Raft core alone, with a simulated network, timers and disks (check/runs/simulation/rules). The scenarios with clients
run real replicas and clerks (check/runs/simulation/replicas), and their histories must be proven linearizable. \`--seed\`
repeats a run, and \`--runs\` sets the number of runs.

\`node check/runs/labs/table.ts\` generates this page. A test fails if a requirement has neither a test nor a reason.

![Figure 16](figure-16.svg)

The leader of five servers crashes. The election timeouts of the others are random, between 150 ms and the label of a
curve. Each curve shows the share of elections that have finished after a given time (Figure 16 of the paper, P-16).

## Where the scenarios differ

| topic | in Lockstep | reason |
|---|---|---|
| indices | commands are numbered, not entries | a leader starts its term with a no-op entry, which the labs forbid because their tests count indices |
| RPCs | two messages, one each way; no call survives a restart | no sender waits for a reply, so calls to crashed servers (N-5, N-6) need no test. Random executions cover duplicates and one-way partitions |
| RD-1 | links preserve the order of messages | otherwise a batch is sometimes rejected, and the entries to resend may have been compacted |
| RC-4 | one entry per message, and 300 leaders instead of 60 | with whole batches and the usual timeouts, 40 seeds miss the bug of Figure 8 (C01 of the [zoo](../../zoo/README.md)); with these settings, the 18th seed finds it |
| P-16 | requests take 0.5 to 5.5 ms, replies 5 to 12 | the paper only says that a broadcast takes 15 ms. Medians are within 15 % of the paper's |
| D-27 | "nearly the same" is within 25 % | where two of four servers can win, they split the votes |
| progress | 6 election timeouts of 600 ms at most, and 2 in nine of ten runs | the slowest of 10,000 seeds takes 4.3; bugs that only affect liveness take longer |
| clients | 300 instead of 100,000 | bounds are for each client, measured by the snapshot's size |
| conditional puts | the version is a part of the value, and the put a compare-and-set; \`Maybe\` is a client that gave up | the key-value store has no versions |
| appends | a get reads what an append found | an append returns no value here |
| shards | 10, by a hash of the whole key; four groups at most, and some seconds of changes instead of a minute | the labs hash one character, and longer runs add little coverage |
| a change of groups | is committed at once, and the groups then migrate the shards themselves | since 2025 the labs' administrator moves the shards, so it needs a lock and a successor that finishes its work. Here an administrator cannot leave a change unfinished (S5-17 to S5-22) |
| S-12 | each shard finally gets a request with a short reply | a client has a session with each shard, and each session keeps its last replies |
| histories | shorter than Jepsen's; every client also appends to a key that all share | linearizability says little if each client has its own keys |
`

if (import.meta.main) writeFileSync(file, page())
