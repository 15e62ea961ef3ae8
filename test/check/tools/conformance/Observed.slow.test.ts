// Goal: the code and spec/Observed.tla define the same rules, which accept Raft and imply its safety. Method: compare
// their names; run TLC on recorded runs and on a model of Lockstep's Raft; take random walks, also without one rule.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { gunzipSync } from "node:zlib"
import { expect, it } from "vitest"
import { operators } from "../../../correspondence/Correspondence.ts"
import { explore as search } from "../../../../check/tools/explorer/Explore.ts"
import { loadModels } from "../../../../check/models/table/load.ts"
import { raftModel } from "../../../../check/models/families/RaftModel.ts"
import type { RaftModel } from "../../../../check/models/families/RaftModel.ts"
import { projectJar } from "../../../../check/models/compare/TlcModel.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { explore } from "../../runs/conformance/exhaustiveSufficiency.ts"
import { Facts } from "../../../../check/tools/conformance/Facts.ts"
import { judge } from "../../../../check/tools/conformance/judge.ts"
import { observationFrom, parseObservation } from "../../../../check/tools/conformance/parseLine.ts"
import type { Fields } from "../../../../check/tools/conformance/parseLine.ts"
import { begun, see } from "../../runs/conformance/testRuns.ts"
import { begin, rules, take } from "../../../../check/tools/conformance/Observed.ts"
import { tlcVerdicts, watchModel } from "../../runs/conformance/TlcConformance.ts"
import type { Run } from "../../runs/conformance/TlcConformance.ts"
import { refusedAfter, walk } from "../../runs/conformance/randomWalks.ts"
import { alarmOf, watched } from "../../../../check/runs/conformance/falseAlarms.ts"
import { hasJava } from "../../../support/hasJava.ts"

const here = (name: string) => join(import.meta.dirname, name)

it("the rules and their helpers have the same names in the code and in spec/Observed.tla", () => {
  const names = operators(readFileSync(here("../../../../spec/Observed.tla"), "utf8")).map(({ name }) => name)
  const values = ["Empty", "Unknown", "Absent", "Start"]
  const isRule = (name: string) => /^[A-Z]/.test(name) && !values.includes(name)
  expect(names.filter(isRule).sort()).toEqual(Object.values(rules).flatMap((stage) => Object.keys(stage)).sort())
  const code = ["deductions.ts", "recordFacts.ts", "excuses.ts", "Observed.ts"]
    .map((file) => readFileSync(here(`../../../../check/tools/conformance/${file}`), "utf8")).join("\n")
  const others = names.filter((name) =>
    !isRule(name) && !values.includes(name) && !["entry", "changing", "acknowledged", "committed"].includes(name)
  )
  expect(others.filter((name) => !new RegExp(`const ${name}\\b`).test(code))).toEqual([])
  expect(others.length).toBeGreaterThan(15)
})

it.skipIf(!hasJava)(
  "TLC gives recorded runs the verdicts and lines that the code gives them (needs Java)",
  async () => {
    const files = [
      "etcd-1",
      "etcd-4",
      "votes-twice-a-term",
      "no-check-of-prevLogIndex",
      "overlapping-changes-of-members"
    ].map((name) => here(`../../runs/conformance/traces/${name}.ndjson.gz`))
    const looks = files.map((file) => {
      const lines = gunzipSync(readFileSync(file)).toString().trimEnd().split("\n")
      const servers = [...new Set(lines.map((line) => String((JSON.parse(line) as { readonly node: number }).node)))]
      return { looks: lines.map((line, n) => parseObservation(line, file, n + 1, [servers])), setting: {} }
    })
    const ours = await Promise.all(
      files.map(async (file) => (await judge([file], { ahead: 0 })).broken?.look.line ?? 0)
    )
    expect(ours.filter((line) => line > 0)).toHaveLength(3)
    const theirs = await Effect.runPromise(
      Effect.flatMap(projectJar, (jar) => tlcVerdicts(jar, looks)).pipe(Effect.provide(NodeServices.layer))
    )
    expect(theirs).toEqual(ours)
  }
)

it.skipIf(!hasJava)("TLC accepts and refuses the same lines of 200 random walks (needs Java)", async () => {
  const walks = Array.from({ length: 200 }, (_, seed) => refusedAfter(seed, 5 + seed % 20))
  const theirs = await Effect.runPromise(
    Effect.flatMap(projectJar, (jar) => tlcVerdicts(jar, walks)).pipe(Effect.provide(NodeServices.layer))
  )
  expect(theirs).toEqual(walks.map(({ looks }) => looks.length))
})

/** The first line that the code refuses, counted from 1; 0 if there is none. */
const refusedLine = ({ looks, setting }: Run): number => {
  const f = new Facts([...new Set(looks.map(({ node }) => node))], setting)
  for (const look of looks) if (!f.first.has(look.node)) begin(f, look)
  return looks.findIndex((look) => take(f, look) !== undefined) + 1
}

it.skipIf(!hasJava)("TLC and the code agree where servers begin late or have no lines (needs Java)", async () => {
  const runs = Array.from({ length: 200 }, (_, seed): Run => {
    const random = new Random(seed)
    const { looks, setting } = refusedAfter(seed, 15 + seed % 20)
    const starts = new Map(["s1", "s2", "s3"].map((id) => [id, random.of([0, 8, 8, 12, id === "s3" ? Infinity : 14])]))
    const rest = looks.filter(({ node }, n) => n >= starts.get(node)!)
    const silent = new Set([...starts.keys()].filter((id) => !rest.some(({ node }) => node === id)))
    return { looks: rest, setting: { ...setting, silent } }
  })
  const ours = runs.map(refusedLine)
  expect(ours.filter((line) => line === 0).length).toBeGreaterThan(10)
  expect(ours.filter((line) => line > 0).length).toBeGreaterThan(10)
  const verdicts = Effect.flatMap(projectJar, (jar) => tlcVerdicts(jar, runs))
  expect(await Effect.runPromise(verdicts.pipe(Effect.provide(NodeServices.layer)))).toEqual(ours)
})

const runOf = (lines: ReadonlyArray<Fields>): Run => ({
  looks: lines.map((line, n) => observationFrom(line, "", n + 1, [["s1", "s2", "s3"]])),
  setting: {}
})

/** s1 has entries 2 to 4 of term 1 alone; s3 leads in term 2 with entry 1 of term 1, and entries 2 and 3 of term 2. */
const overtaken = [
  ...begun,
  see("s3", 1, [1, 1]),
  see("s1", 1, [4, 1], { vote: "s1", leader: true, commit: 1 }),
  see("s3", 2, [1, 1], { vote: "s3" }),
  see("s2", 2, [1, 1], { vote: "s3" }),
  see("s3", 2, [3, 2], { vote: "s3", leader: true })
]
const s1 = (last: readonly [number, number], rest: Fields = {}) => see("s1", 2, last, { commit: 1, ...rest })
const unsaved = s1([2, 2], { saved: 1 })
const restart = { restart: true }
const snapshot = (index: number) => ({ snapshot: index, from: index + 1, entries: [] })
/** Entry 1 is committed, entry 2 is not, and nobody leads in term 2. */
const leaderless = [...begun, see("s1", 1, [2, 1], { vote: "s1", leader: true, commit: 1 }), see("s3", 2, [0, 0])]

/** Runs whose last line shows a log that no current leader has, and whether that line is allowed. */
const excusable: Readonly<Record<string, readonly [boolean, ReadonlyArray<Fields>]>> = {
  "a crash undoes a truncation": [true, [...overtaken, unsaved, s1([4, 1], restart)]],
  "a crash undoes a part of it": [true, [...overtaken, unsaved, s1([3, 1], restart)]],
  "more unsaved entries follow it": [true, [...overtaken, unsaved, s1([3, 2], { saved: 1 }), s1([4, 1], restart)]],
  "the entries return without a crash": [false, [...overtaken, unsaved, s1([4, 1])]],
  "more entries return than it removed": [false, [...overtaken, unsaved, s1([5, 1], restart)]],
  "another server gets the entries": [false, [...overtaken, unsaved, see("s2", 2, [4, 1], { vote: "s3", ...restart })]],
  "its line has no saved": [false, [...overtaken, s1([1, 1]), s1([4, 1], restart)]],
  "its line has saved at the cut": [true, [...overtaken, s1([1, 1], { saved: 1 }), s1([4, 1], restart)]],
  "a later line has no saved": [false, [...overtaken, s1([1, 1], { saved: 1 }), s1([1, 1]), s1([4, 1], restart)]],
  "a new entry is saved": [false, [...overtaken, unsaved, s1([2, 2], { saved: 2 }), s1([4, 1], restart)]],
  "a saved entry is lost": [false, [...overtaken, unsaved, s1([0, 0], { ...restart, commit: 0 })]],
  "an earlier restart kept it": [
    false,
    [...overtaken, unsaved, s1([1, 1], { ...restart, saved: 1 }), s1([4, 1], restart)]
  ],
  "a snapshot is committed": [true, [...leaderless, see("s3", 2, [1, 1], snapshot(1))]],
  "the same log is no snapshot": [false, [...leaderless, see("s3", 2, [1, 1])]],
  "a snapshot is not committed": [false, [...leaderless, see("s3", 2, [2, 1], snapshot(2))]],
  "a snapshot has another term": [false, [...leaderless, see("s3", 2, [1, 2], snapshot(1))]],
  "an entry follows a snapshot": [false, [...leaderless, see("s3", 2, [2, 1], snapshot(1))]],
  "a snapshot removes later entries": [false, [...leaderless, see("s1", 2, [1, 1], { ...snapshot(1), commit: 1 })]]
}

it.skipIf(!hasJava)("TLC and the code agree on undone truncations and committed snapshots (needs Java)", async () => {
  const cases = Object.entries(excusable)
  const runs = cases.map(([, [, lines]]) => runOf(lines))
  const named = (lines: ReadonlyArray<number>) => Object.fromEntries(cases.map(([name], n) => [name, lines[n]]))
  const expected = named(cases.map(([, [isAllowed, lines]]) => isAllowed ? 0 : lines.length))
  expect(named(runs.map(refusedLine))).toEqual(expected)
  const verdicts = Effect.flatMap(projectJar, (jar) => tlcVerdicts(jar, runs))
  expect(named(await Effect.runPromise(verdicts.pipe(Effect.provide(NodeServices.layer))))).toEqual(expected)
})

it.skipIf(!hasJava)(
  "every state of a model of Lockstep's own Raft is accepted, also if some are not observed (needs Java)",
  async () => {
    const { distinct, outcome } = await Effect.runPromise(
      Effect.flatMap(projectJar, (jar) => watchModel(jar, modelOf("first-term"), true)).pipe(
        Effect.provide(NodeServices.layer)
      )
    )
    expect(outcome).toBe("ok")
    expect(distinct).toBeGreaterThan(1000)
  }
)

const modelOf = (name: string) => {
  const spec = loadModels().find((model) => model.name === name)!
  if (spec.layer !== "raft") throw new Error(`${name} is no model of Raft`)
  return spec
}

it.for(["first-term", "one-server", "request-restart", "first-two", "apply"])(
  "%s: no run of Lockstep's own Raft violates a rule, also if lines are left out",
  async (name) => {
    const { result } = await search(watched(modelOf(name)))
    expect([alarmOf(result), result.complete]).toEqual([undefined, true])
    expect(result.distinct).toBeGreaterThan(50)
  }
)

it("a Raft whose followers forget their votes violates a rule", async () => {
  const raft = raftModel(modelOf("unpruned"))
  const forgetful: RaftModel = {
    ...raft,
    handle: (s, m) => {
      const step = raft.handle(s, m)
      return step === undefined || m.type !== "RequestVoteRequest"
        ? step
        : { ...step, actor: { ...step.actor, votedFor: null } }
    }
  }
  const { result } = await search(watched(modelOf("unpruned"), forgetful))
  expect(alarmOf(result)).toMatch(/vote/)
})

it("random walks that obey the rules lose no committed entry", () => {
  const walks = Array.from({ length: 300 }, (_, seed) => walk(seed))
  expect(walks.filter(({ broken }) => broken !== undefined)).toEqual([])
  expect(walks.filter(({ commits }) => commits > 0).length).toBeGreaterThan(30)
})

// That commitIndex never falls keeps nothing of Figure 3; judge.test.ts asks it.
const needed = [
  "Terms",
  "Votes",
  "AppendOnly",
  "Elected",
  "OneLeader",
  "Voting",
  "Sent",
  "Kept",
  "Agreed",
  "Counting"
] as const

it.for(needed)("without %s, a random walk loses a committed entry, or has two leaders in a term", (but) => {
  let seed = 1
  while (seed < 5000 && walk(seed, { but }).broken === undefined) seed++
  expect(seed).toBeLessThan(5000)
})

it("with 3 servers, 2 terms and 2 entries, no accepted run loses a committed entry", () => {
  const { broken, states } = explore({ servers: 3, terms: 2, entries: 2 })
  expect(broken).toBeUndefined()
  expect(states).toBeGreaterThan(20_000)
})

it.for([0, 1])("with 2 servers and a bootstrap entry of term %i, no accepted run loses a committed entry", (term) => {
  const { broken, states } = explore({ servers: 2, terms: 2, entries: 3, bootstrap: [1, term] })
  expect(broken).toBeUndefined()
  expect(states).toBeGreaterThan(100)
})

it.for(["Elected", "Counting"] as const)("without %s, the exhaustive search finds an unsafe run", (but) => {
  expect(explore({ servers: 3, terms: 2, entries: 2, but }).broken?.length).toBeGreaterThan(3)
})
