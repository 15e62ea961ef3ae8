// Goal: walks after a search find a dependence on order that the audits have left out, and change no other verdict.
import { expect, onTestFinished, test, vi } from "vitest"
import { each, explore } from "../../../../../check/tools/protocol/index.ts"

/** Five replicas reply in any order, and the coordinator copies from the one that `choose` picks. */
const copying = (choose) => ({
  init: [{ replied: new Set(), source: null }],
  actions: {
    Reply: each([..."abcde"], (s, replica) => ({ replied: new Set([...s.replied, replica]) })),
    Copy: (s) =>
      s.replied.size === 5 && s.source === null && { source: choose([...s.replied]) === "d" ? "stale" : "fresh" }
  },
  always: { IsFresh: (s) => s.source !== "stale" }
})

test("the first responder wins, and may be the stale replica", async () => {
  const finding = await explore(copying(([first]) => first))
  expect(finding).toMatchObject({ verdict: "violated", method: { seed: 1 } })
})

test("a protocol that sorts before it chooses holds", async () => {
  expect((await explore(copying((all) => all.toSorted()[0]))).verdict).toBe("holds")
})

test("a walk ends before the duplicates in a Set fill the memory", async () => {
  const nodes = [..."abc"]
  const merged = (own, other) => {
    if ([...own].length > 1000) throw new Error("the Set keeps doubling")
    return new Set([...own, ...structuredClone(other)])
  }
  const gossip = {
    init: [{ known: Object.fromEntries(nodes.map((id) => [id, new Set([{ id }])])), last: "a" }],
    actions: {
      Merge: each(
        nodes,
        nodes,
        ({ known }, i, j) => i !== j && { known: { ...known, [i]: merged(known[i], known[j]) }, last: i }
      )
    },
    always: { KnowsItself: (s) => nodes.every((node) => [...s.known[node]].some(({ id }) => id === node)) }
  }
  expect(await explore(gossip)).toMatchObject({ verdict: "holds", counts: { states: 97 } })
})

test("each report of progress has the number of states, and a note says that a limit has ended the walks", async () => {
  let now = 0
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now += 1000)
  onTestFinished(() => clock.mockRestore())
  const reports = []
  const finding = await explore(copying(() => "a"), { maxStates: 100, onProgress: (counts) => reports.push(counts) })
  expect(reports.at(-1)).toMatchObject({ ...finding.counts, walks: expect.any(Number) })
  expect(finding.verdict).toBe("holds")
  expect(finding.notes).toContain("a limit ended the random walks that try further orders")
})
