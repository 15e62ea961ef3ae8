// Goal: walks after a search find a dependence on order that the audits have left out, at a bounded cost.
import { describe, expect, onTestFinished, test, vi } from "vitest"
import { each, explore } from "../../../../../entries/protocol.ts"
import { long } from "../../../../support/long.ts"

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

/** This property is always true, and rules out a search that counts equal states apart. */
const leadsTo = { Trivial: [() => true, () => true] }

test("the first responder wins, and may be the stale replica", async () => {
  const finding = await explore(copying(([first]) => first))
  expect(finding).toMatchObject({ verdict: "violated", method: { seed: 1 } })
})

test("a protocol that sorts before it chooses holds", async () => {
  expect((await explore(copying((all) => all.toSorted()[0]))).verdict).toBe("holds")
})

describe("a predicate of sometimes that the search does not reach", () => {
  const seeking = (choose) => ({ ...copying(choose), always: {}, sometimes: { IsStale: (s) => s.source === "stale" } })

  test("holds if a walk reaches it", async () => {
    const { verdict, witnesses } = await explore(seeking(([first]) => first))
    expect(verdict).toBe("holds")
    expect(witnesses[0].behaviour[1]).toMatchObject({ action: "Reply", args: ["d"] })
  })

  test("is violated if no walk reaches it", async () => {
    expect(await explore(seeking(() => "a"))).toMatchObject({ verdict: "violated", property: "IsStale" })
  })

  test("is not listed with another one that no walk reaches", async () => {
    const protocol = seeking(([first]) => first)
    const { title } = await explore({ ...protocol, sometimes: { ...protocol.sometimes, Never: () => false } })
    expect(title).toBe("Never: true in no reachable state")
  })

  test("is named in an error if a walk reaches it and leadsTo forbids a second search", async () => {
    await expect(explore({ ...seeking(([first]) => first), leadsTo }))
      .rejects.toThrow("IsStale or an action that leads to it has different results in equal states")
  })
})

/** A voter votes again after a restart, and the Set keeps both records. */
const voting = (voters, wins) => ({
  init: [{ sent: new Set(), voted: new Set(), isElected: false }],
  actions: {
    Vote: each(
      voters,
      (s, from) => !s.voted.has(from) && { voted: new Set(s.voted).add(from), sent: new Set(s.sent).add({ from }) }
    ),
    Restart: each(voters, (s, voter) => s.voted.has(voter) && { voted: s.voted.difference(new Set([voter])) }),
    Elect: (s) => wins([...s.sent].map(({ from }) => from)) && { isElected: true }
  },
  always: { HasMajority: (s) => !s.isElected || 2 * new Set([...s.sent].map(({ from }) => from)).size > voters.length }
})

test("the walks do not pile up duplicates for an action that would try every subset", async () => {
  let longest = 0
  const finding = await explore(voting([..."abc"], (votes) => {
    longest = Math.max(longest, votes.length)
    return new Set(votes).size >= 2
  }))
  expect(finding).toMatchObject({ verdict: "holds", counts: { states: 47 } })
  expect(longest).toBeLessThan(12)
})

test("a walk finds a vote that counts twice", async () => {
  expect(
    await explore({
      ...voting([..."abcde"], (votes) => votes.length === 5 && new Set(votes).size === 4),
      leadsTo,
      always: { NoLeader: (s) => !s.isElected }
    })
  )
    .toMatchObject({ property: "NoLeader", method: { kind: "walks" } })
})

test.each([3, 4, 6])("a walk finds a bug that needs %i copies of one vote", async (copies) => {
  const protocol = voting([..."abc"], (votes) => votes.filter((voter) => voter === "c").length >= copies)
  expect(await explore({ ...protocol, leadsTo, always: { NoLeader: (s) => !s.isElected } }))
    .toMatchObject({ property: "NoLeader", method: { kind: "walks" } })
})

test("a walk finds a bug of order although every path to it has duplicates", async () => {
  const { actions: { Copy }, always, init: [start] } = copying(([first]) => first)
  const Reply = each(
    [..."abcde"],
    (s, replica) =>
      !s.replied.has(replica)
      && { replied: new Set(s.replied).add(replica), sent: new Set(s.sent).add({ type: "ack" }) }
  )
  expect(await explore({ init: [{ ...start, sent: new Set() }], actions: { Reply, Copy }, always }))
    .toMatchObject({ property: "IsFresh", method: { kind: "walks" } })
})

test("the walks do not keep doubling a Set", long, async () => {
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
