import { readdirSync, readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import type { RaftMoment } from "../../../check/models/scenarios/story/Moment.ts"
import { messageGroups, stateGroups } from "../../../check/playground/figure2/fields.ts"
import { linkRules } from "../../../check/playground/page/engine/Rules.ts"
import type { RuleChanges } from "../../../check/playground/page/engine/Rules.ts"
import { messageSections, serverSections } from "../../../check/playground/page/inspector/fields.ts"
import type { Section } from "../../../check/playground/page/inspector/fields.ts"
import { Node, pathTo } from "../../../check/playground/page/session/Node.ts"
import { listedCalls, openedCall } from "../../../check/playground/page/why/chooseCall.ts"
import { commitStatus } from "../../../check/playground/page/cluster/commitStatus.ts"
import { unusedExtensions } from "../../../check/playground/page/why/extensions.ts"
import { lineChanges } from "../../../check/playground/page/why/lineChanges.ts"
import { ruleView } from "../../../check/playground/page/why/ruleView.ts"
import type { Listing } from "../../../check/playground/page/why/ruleView.ts"
import { changesOf, sentenceOf } from "../../../check/playground/page/why/stepText.ts"
import { long } from "../../support/long.ts"
import { playgroundData } from "../../support/Playground.ts"

const data = await playgroundData()

const load = (changes: RuleChanges = {}) => {
  const rules = linkRules(data, changes)
  const sources = { texts: rules.texts, sitesOf: rules.sitesOf, originals: data.texts }
  const run = (setup: string, ...commands: ReadonlyArray<string>): Node =>
    commands.reduce((node, command) => node.after(command), new Node(rules, rules.engine.begin(setup.split("; "))))
  const unusedAt = ({ moment }: Node) => moment.kind === "raft" ? unusedExtensions(moment, rules.engine.figure2) : []
  const view = (node: Node, hints?: Parameters<typeof openedCall>[2], unused = unusedAt(node)) => {
    const call = openedCall(sources, listedCalls(sources, node.calls), hints)
    return call && { name: call.name, ...ruleView(sources, call, { call, calls: node.calls, unused }) }
  }
  const sentence = ({ moment }: Node): string => moment.kind === "raft" ? sentenceOf(moment, rules.engine) : ""
  return { rules, run, view, sentence, unusedAt }
}

const marked = ({ marks, text }: Listing): ReadonlyArray<string> =>
  marks.flatMap((mark) => mark.kind === "condition" ? [`${mark.value}: ${text.slice(mark.start, mark.end)}`] : [])

const { rules, run, sentence, unusedAt, view } = load()
const secondCandidate = [
  "timeout s1",
  "timeout s2",
  "deliver RequestVoteRequest s1->s3",
  "deliver RequestVoteRequest s2->s3"
]

describe("the rule of a step", () => {
  it("a refused vote is decided by the earlier vote, with the same marks in both languages", () => {
    const { decision, name, tla, typescript } = view(run("servers 3", ...secondCandidate))!
    expect(name).toBe("HandleRequestVoteRequest")
    expect(decision).toEqual({
      condition: "s.votedFor === m.source",
      value: false,
      operands: `s.votedFor = "s1", m.source = "s2"`
    })
    expect(marked(typescript)).toContain("false: s.votedFor === null")
    expect(marked(tla)).toContain("false: s.votedFor = Nil")
    expect(marked(tla)).toHaveLength(marked(typescript).length)
    const skipped = typescript.marks.filter(({ kind }) => kind === "skipped")
    expect(skipped.map(({ end, start }) => typescript.text.slice(start, end))).toContain("UpToDate(s, m)")
  })

  it("a lesson can name the rule, and a negated counterpart gets the opposite value", () => {
    const node = run("servers 3", "elect s1 by s2", "replicate s1 to s2")
    expect(view(node)).toMatchObject({
      name: "AdvanceCommitIndex",
      decision: { operands: "termAt(s.log, n) = 1, s.currentTerm = 1" }
    })
    expect(view(node, { suggested: "NotCalled" })!.name).toBe("AdvanceCommitIndex")
    const { tla, typescript } = view(node, { suggested: "Replicate" })!
    expect([marked(typescript), marked(tla)]).toEqual([["false: next <= last"], []])
    expect(marked(view(node)!.tla)).toEqual(["false: committed = {}"])
  })

  it("a changed rule opens where it acts, with its former lines and without marks in the TLA+", () => {
    const file = "src/raft/Election.ts"
    const text = data.texts[file]!.replace("m.lastLogTerm > lastTerm(s.log)", "m.term > 0")
    const edited = load({ edits: { [file]: text } })
    const node = edited.run("servers 3", ...secondCandidate.slice(0, 3))
    const { name, tla, typescript } = edited.view(node, { bugActs: true })!
    expect(name).toBe("UpToDate")
    expect(typescript.original).toContain("  m.lastLogTerm > lastTerm(s.log)")
    expect([marked(typescript), tla.marks]).toEqual([["true: m.term > 0"], []])
  })

  it("a bug that is injected in both languages shows the former lines of both", () => {
    const buggy = load({ mutant: "C01" })
    const { tla, typescript } = buggy.view(buggy.run("servers 3", "elect s1 by s2", "replicate s1 to s2"))!
    expect(typescript.original!.join()).toContain("termAt(s.log, n) === s.currentTerm")
    expect(tla.original!.join()).toContain("termAt(s.log, n) = s.currentTerm")
    expect(tla.text.slice(tla.start, tla.end)).not.toContain("termAt")
  })

  it("a step of a sharded store opens a rule of its layer", () => {
    const start = run("model shards-move")
    const opened = rules.engine.choicesOf(start.moment as never).map((line) => view(start.after(line))?.name)
    expect(opened).toContain("Reconfigure")
  })

  it("in all scenarios, every step of a server has a sentence and a rule in both languages", long, () => {
    const directory = new URL("../../../check/models/scenarios/", import.meta.url)
    const pending = readdirSync(directory)
      .filter((name) => name.endsWith(".txt"))
      .flatMap((file) => rules.engine.openScenarios(readFileSync(new URL(file, directory), "utf8"), file))
      .map((tree) => ({ tree, node: new Node(rules, tree.moment) }))
    for (const { node, tree: { children, moment } } of pending) {
      pending.push(...children.map((tree) => ({ tree, node: new Node(rules, tree.moment, node) })))
      if (moment.kind !== "raft") continue
      expect(sentence(node)).not.toMatch(/undefined|^$/)
      if (moment.event.step === undefined || moment.event.type === "sync") continue
      const { tla, typescript, name } = view(node) ?? expect.fail(`no rule for "${moment.line}"`)
      expect(typescript.text.slice(typescript.start)).toMatch(new RegExp(`^export const ${name} `))
      expect(tla.text.startsWith(name, tla.start)).toBe(true)
    }
    expect(pending.length).toBeGreaterThan(500)
  })
})

describe("folded extensions", () => {
  const folded = ({ folds }: Listing): ReadonlyArray<string> => folds.map(({ extension }) => extension)

  it("a setting or a step puts an extension in use", () => {
    const all = unusedAt(run("servers 3"))
    const used = (node: Node) => all.filter((extension) => !unusedAt(node).includes(extension))
    const committed = ["elect s1 by s2", "replicate s1 to s2"]
    expect(all).toHaveLength(7)
    expect(used(run("servers 3", ...committed))).toEqual([])
    expect(used(run("servers 3; pre-vote"))).toEqual(["PreVote"])
    expect(used(run("servers 3; check-quorum"))).toEqual(["CheckQuorum"])
    expect(used(run("servers 3; in-flight 1"))).toEqual(["flow control"])
    expect(used(run("servers 3", ...committed, "snapshot s1"))).toEqual(["snapshots"])
    expect(used(run("servers 3", ...committed, "transfer s1 to s2"))).toEqual(["transfer"])
    expect(used(run("servers 3", ...committed, "change s1 to s1 s2"))).toEqual(["membership"])
  })

  it("a branch is folded in both languages only while its extension is off", () => {
    const off = view(run("servers 3", ...secondCandidate))!
    expect([folded(off.typescript), folded(off.tla)]).toEqual([["CheckQuorum"], ["CheckQuorum"]])
    const on = view(run("servers 3; check-quorum", ...secondCandidate))!
    expect([folded(on.typescript), folded(on.tla)]).toEqual([[], []])
  })

  it("a branch that ran is not folded, even if its extension counts as unused", () => {
    const foldsIn = (setup: string) =>
      folded(view(run(setup, "timeout s1"), { suggested: "Timeout" }, ["PreVote"])!.typescript)
    expect([foldsIn("servers 3"), foldsIn("servers 3; pre-vote")]).toEqual([["PreVote"], []])
  })

  it("an edited rule is not folded", () => {
    const file = "src/raft/Election.ts"
    const edited = load({ edits: { [file]: data.texts[file]!.replace("m.transfer !== true", "true") } })
    const { name, tla, typescript } = edited.view(edited.run("servers 3", ...secondCandidate))!
    expect([name, folded(typescript), folded(tla)]).toEqual(["HandleRequestVoteRequest", [], []])
  })
})

describe("whether an entry is committed", () => {
  const statuses = (...commands: ReadonlyArray<string>): ReadonlyArray<string> => {
    const m = run("servers 3", "elect s1 by s2", ...commands).moment as RaftMoment
    return [...m.servers.values()].map((s) =>
      rules.engine.entriesOf(s.log).map((entry, n) => commitStatus(m, s, n + 1, entry)).join(" ")
    )
  }

  it("the leader knows first, and a follower learns it from the next request", () => {
    expect(statuses("deliver AppendEntriesRequest s1->s2")).toEqual(["no", "no", ""])
    expect(statuses("replicate s1 to s2")).toEqual(["known", "unknown", ""])
    expect(statuses("replicate s1 to s2", "propose s1 a", "deliver AppendEntriesRequest s1->s2"))
      .toEqual(["known no", "known no", ""])
  })

  it("an entry stays committed when the only server that knew it crashes and restarts", () => {
    expect(statuses("replicate s1 to s2", "crash s1")).toEqual(["unknown", "unknown", ""])
    expect(statuses("replicate s1 to s2", "crash s1", "restart s1")).toEqual(["unknown", "unknown", ""])
  })

  it("a deposed leader's entry at a committed index is not committed", () => {
    expect(statuses("elect s2 by s3", "replicate s2 to s3")).toEqual(["no", "known", "unknown"])
  })
})

describe("the inspector", () => {
  const valuesOf = (sections: ReadonlyArray<Section>) =>
    Object.fromEntries(sections.flatMap(({ fields }) => fields.map(([name, value]) => [name, value])))
  const m = run("servers 3", "elect s1 by s2", "replicate s1 to s2", "propose s1 a").moment as RaftMoment
  const leader = m.servers.get("s1")!

  it("an AppendEntries has the six arguments of Figure 2", () => {
    expect(valuesOf(messageSections(m.sent.at(-1)!))).toEqual({
      term: 1,
      leaderId: "s1",
      prevLogIndex: 1,
      prevLogTerm: 1,
      entries: { first: 2, entries: [{ term: 1, type: "command", value: "a" }] },
      leaderCommit: 1
    })
  })

  it("every field of Figure 2's source is shown", () => {
    const named = ({ fields }: { readonly fields: object }) =>
      Object.keys(fields).filter((name) => name !== "source" && name !== "role")
    for (const group of messageGroups) {
      const shown = valuesOf(messageSections(m.sent.find(({ type }) => type === group.type)!))
      expect(Object.keys(shown)).toEqual(expect.arrayContaining(named(group)))
    }
    expect(Object.keys(valuesOf(serverSections(rules.engine, leader, false)))).toEqual(stateGroups.flatMap(named))
  })

  it("a crashed server has only its persistent state", () => {
    expect(Object.keys(valuesOf(serverSections(rules.engine, leader, true))))
      .toEqual(["currentTerm", "votedFor", "log"])
  })
})

describe("a step in words", () => {
  it("an election, a commit and a crash", () => {
    const end = run(
      "servers 3",
      "elect s1 by s2",
      "replicate s1 to s2",
      "deliver RequestVoteRequest s1->s3",
      "crash s1"
    )
    expect(pathTo(end).map(sentence)).toEqual([
      "Every server starts as a follower in term 0",
      "s1 times out and starts an election in term 1",
      "s2 receives RequestVote from s1, adopts term 1 and grants its vote",
      "s1 receives s2's vote and becomes leader of term 1",
      "s2 receives AppendEntries from s1 (prevLogIndex 0, prevLogTerm 0) and appends entry 1",
      "s1 receives s2's acknowledgement and commits entry 1",
      "s3 receives RequestVote from s1, adopts term 1 and grants its vote",
      "s1 crashes, and only its disk survives"
    ])
  })

  it("a deposed leader discards its conflicting entries", () => {
    const node = run(
      "servers 3",
      "elect s1 by s2",
      "propose s1 a",
      "elect s2 by s3",
      "deliver AppendEntriesRequest s2->s1"
    )
    expect(sentence(node))
      .toBe(
        "s1 receives AppendEntries from s2 (prevLogIndex 0, prevLogTerm 0), steps down, discards entries 1–2 "
          + "and appends entry 1"
      )
  })

  it("exactly the changed fields are listed", () => {
    const { moment } = run("servers 3", "elect s1 by s2", "replicate s1 to s2", "elect s2 by s3")
    const { after, before } = (moment.kind === "raft" ? moment.event.step : undefined)!
    expect(changesOf(before, after, rules.engine).map((change) => Object.values(change).join(" "))).toEqual([
      "role candidate leader",
      "log terms [1] [1 2]",
      "votesGranted {s2} {}",
      "nextIndex[s1,s2,s3] 1 2",
      "matchIndex[s2] 0 2"
    ])
  })

  it("the lines of a model's state are paired by how they begin", () => {
    expect(lineChanges({
      removed: ["box 1 holds red ink", "box 2 holds one pen", "lid"],
      added: ["box 2 holds two pen", "note"]
    })).toEqual([
      { field: "box 2 holds", before: "one", after: "two" },
      { field: "new:", after: "note" },
      { field: "gone:", after: "box 1 holds red ink" },
      { field: "gone:", after: "lid" }
    ])
  })
})
