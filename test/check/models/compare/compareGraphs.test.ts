// Goal: the comparison reports two graphs as equal only if they are. Method: compare a graph with an altered copy.
import { describe, expect, it } from "vitest"
import { compareNumbers } from "../../../../check/models/compare/checkModel.ts"
import { differenceOf } from "../../../../check/models/compare/compareGraphs.ts"
import { raftModels } from "../../../../check/models/table/load.ts"
import { raftLayer } from "../../../../check/models/compare/RaftLayer.ts"
import type { RaftWorld } from "../../../../check/models/families/RaftModel.ts"
import { explore } from "../../../../check/tools/explorer/Explore.ts"
import { compareWithAltered } from "../../../../check/zoo/compareWithAltered.ts"
import type { Alteration } from "../../../../check/zoo/compareWithAltered.ts"

const layer = raftLayer({ ...raftModels().find(({ name }) => name === "election")!, servers: 2, mustReach: [] })
const exploration = await explore(layer.model)
const { graph, result } = exploration

const compare = (alteration?: Alteration<RaftWorld>) => compareWithAltered(layer, exploration, alteration)
const inState = (index: number, change: (world: RaftWorld) => RaftWorld): Alteration<RaftWorld> => ({
  world: (n) => n === index ? change(graph.world(n)) : graph.world(n)
})
const otherCommitIndex = inState(4, (w) => ({ ...w, actors: w.actors.with(0, { ...w.actors[0]!, commitIndex: 7 }) }))

describe("two graphs are equal only if their states and edges are", () => {
  it("a graph equals itself, and the comparison reports the explorer's counts", async () => {
    const counts = { states: 101, generated: result.generated, depth: result.depth }
    expect(await compare()).toMatchObject({ verdict: "holds", counts })
  })

  it.each<[string, Alteration<RaftWorld>]>([
    ["a self-loop that only the specification has", { edges: (all) => [...all, [3, "RestartAction_s1", 3]] }],
    ["an edge that only the code has", { edges: (all) => all.slice(0, -1) }],
    ["no self-loops in the specification", { edges: (all) => all.filter(([from, , to]) => from !== to) }],
    ["an edge twice instead of once", { edges: (all) => [...all, all[5]!] }],
    ["another acting server", { edges: (all) => all.with(0, [0, "TimeoutAction_s2", all[0]![2]]) }],
    ["another action", { edges: (all) => all.with(0, [0, "RestartAction_s1", all[0]![2]]) }],
    ["another target", { edges: (all) => all.with(7, [all[7]![0], all[7]![1], 0]) }],
    [
      "two servers swapped in one state",
      inState(1, (w) => ({
        ...w,
        actors: [{ ...w.actors[1]!, id: "s1" }, { ...w.actors[0]!, id: "s2" }]
      }))
    ],
    ["one field of one server", otherCommitIndex],
    ["one message", inState(4, (w) => ({ ...w, messages: w.messages.slice(1) }))],
    ["a budget", inState(4, (w) => ({ ...w, left: { ...w.left, requests: 1 } }))],
    ["the ghost", inState(4, (w) => ({ ...w, ghost: { ...w.ghost, leaders: [{ term: 9, leader: "s1" }] } }))],
    ["a state that the specification lacks", { edges: (all) => all.filter(([, , to]) => to !== 100) }],
    ["another initial state", { initial: 1 }]
  ])("%s is a difference", async (_, alteration) => {
    expect((await compare(alteration)).verdict).toBe("violated")
  })

  it("two states of the specification that decode to one are a difference", async () => {
    const edges = [...graph.edges()]
    const second = edges.findIndex(({ to }, n) => edges.findIndex((edge) => edge.to === to) < n)
    const { to } = edges[second]!
    const copy = graph.size
    const found = await compare({
      edges: (all) => [
        ...all.with(second, [all[second]![0], all[second]![1], copy]),
        ...all.filter(([source]) => source === to).map(([, name, target]) => [copy, name, target] as const)
      ],
      world: (n) => graph.world(n === copy ? to : n)
    })
    expect(found).toMatchObject({ verdict: "violated", title: expect.stringContaining("two states") })
  })

  it("a difference shows the path to it, and the field that differs", async () => {
    const { detail } = differenceOf(await compare(otherCommitIndex))
    expect(detail![0]).toMatch(/^after \w+Action_s\d$/)
    expect(detail!.at(-1)).toMatch(/s1\.commitIndex\b.*7.*0/)
  })

  it("a difference says which side has the edge", async () => {
    const fewer = differenceOf(await compare({ edges: (all) => all.slice(1) }))
    expect(fewer).toMatchObject({ what: expect.stringContaining("TimeoutAction_s1"), tlc: "-", typescript: "yes" })
    expect(fewer.detail![0]).toBe("after the initial state")
    const more = differenceOf(await compare({ edges: (all) => [...all, [3, "RestartAction_s1", 3]] }))
    expect(more).toMatchObject({ what: expect.stringContaining("RestartAction_s1"), tlc: "yes", typescript: "-" })
  })

  it("each of the three counts is compared", () => {
    const n = { distinct: 1, generated: 2, depth: 3 }
    expect(compareNumbers(n, n)).toEqual([])
    for (const field of ["distinct", "generated", "depth"] as const) {
      expect(compareNumbers(n, { ...n, [field]: 9 }).map((d) => d.what)).toEqual([field])
    }
  })
})
