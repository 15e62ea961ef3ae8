// Goal: there is one definition, and it is right. Method: the names of spec/Observed.tla beside those of the code; TLC on recorded
// runs, and on a model of Lockstep's own Raft; random walks, also without a rule.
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
import { explore } from "../../../../check/runs/conformance/exhaustiveSufficiency.ts"
import { Facts } from "../../../../check/tools/conformance/Facts.ts"
import { judge } from "../../../../check/tools/conformance/judge.ts"
import { parseObservation } from "../../../../check/tools/conformance/parseLine.ts"
import { begin, rules, take } from "../../../../check/tools/conformance/Observed.ts"
import { tlcVerdicts, watchModel } from "../../../../check/runs/conformance/TlcConformance.ts"
import type { Run } from "../../../../check/runs/conformance/TlcConformance.ts"
import { refusedAfter, walk } from "../../../../check/runs/conformance/randomWalks.ts"
import { alarmOf, watched } from "../../../../check/runs/conformance/falseAlarms.ts"
import { hasJava } from "../../../support/hasJava.ts"

const here = (name: string) => join(import.meta.dirname, name)

it("the rules have the names that they have in spec/Observed.tla, and so has what they ask", () => {
  const names = operators(readFileSync(here("../../../../spec/Observed.tla"), "utf8")).map(({ name }) => name)
  const values = ["Empty", "Unknown", "Absent", "Start"]
  const isRule = (name: string) => /^[A-Z]/.test(name) && !values.includes(name)
  expect(names.filter(isRule).sort()).toEqual(Object.values(rules).flatMap((stage) => Object.keys(stage)).sort())
  const code = ["deductions.ts", "recordFacts.ts", "Observed.ts"]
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
    ].map((name) => here(`../../../../check/runs/conformance/traces/${name}.ndjson.gz`))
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

it.skipIf(!hasJava)(
  "every state of a model of Lockstep's own Raft is accepted, also where looks are left out (needs Java)",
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
  "%s: whatever Lockstep's own Raft does raises no alarm, also where lines are left out",
  async (name) => {
    const { result } = await search(watched(modelOf(name)))
    expect([alarmOf(result), result.complete]).toEqual([undefined, true])
    expect(result.distinct).toBeGreaterThan(50)
  }
)

it("and where its followers forget their votes, one is raised", async () => {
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

it("random walks keep what is committed", () => {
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

it.for(needed)("without %s, random walks lose what is committed, or have two leaders in a term", (but) => {
  let seed = 1
  while (seed < 5000 && walk(seed, { but }).broken === undefined) seed++
  expect(seed).toBeLessThan(5000)
})

it("of 3 servers, 2 terms and 2 entries, whatever the rules accept keeps what is committed", () => {
  const { broken, states } = explore({ servers: 3, terms: 2, entries: 2 })
  expect(broken).toBeUndefined()
  expect(states).toBeGreaterThan(20_000)
})

it.for([0, 1])("the same holds of 2 servers that begin with a bootstrap entry of term %i", (term) => {
  const { broken, states } = explore({ servers: 2, terms: 2, entries: 3, bootstrap: [1, term] })
  expect(broken).toBeUndefined()
  expect(states).toBeGreaterThan(100)
})

it.for(["Elected", "Counting"] as const)("the same without %s loses it", (but) => {
  expect(explore({ servers: 3, terms: 2, entries: 2, but }).broken?.length).toBeGreaterThan(3)
})
