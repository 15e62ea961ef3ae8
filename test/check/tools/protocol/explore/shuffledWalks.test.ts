// Goal: the audit of order finds a bug behind many steps that can fail, where a random walk does not arrive.
import { expect, test } from "vitest"
import { each, explore, same, textOf } from "../../../../../entries/protocol.ts"
import { long } from "../../../../support/long.ts"

const bidders = [..."abcde"]
const first = ([bidder]) => bidder

/** Five bids arrive in any order, after `before` steps that can fail. `after` such steps precede the choice. */
const auction = ({ after = 0, before = 0, broke = "d", choose = first }) => ({
  init: [{ opened: 0, saved: 0, bids: new Set(), isPaid: null }],
  actions: {
    Open: each([true, false], (s, ok) => s.opened >= 0 && s.opened < before && { opened: ok ? s.opened + 1 : -1 }),
    Bid: each(bidders, (s, id) => s.opened === before && !s.bids.has(id) && { bids: new Set(s.bids).add(id) }),
    Save: (s) => s.bids.size === 5 && s.saved >= 0 && s.saved < after && [{ saved: -1 }, { saved: s.saved + 1 }],
    Close: (s) => s.bids.size === 5 && s.saved === after && { isPaid: choose([...s.bids]) !== broke }
  },
  always: { Paid: (s) => s.isPaid !== false }
})

test.each([
  { before: 12, after: 0, broke: "c" },
  { before: 12, after: 0, broke: "d" },
  { before: 12, after: 0, broke: "e" },
  { before: 40, after: 0, broke: "d" },
  { before: 0, after: 12, broke: "d" },
  { before: 0, after: 25, broke: "d" },
  { before: 20, after: 20, broke: "d" }
])(
  "the first bidder $broke cannot pay, with $before steps before the bids and $after after them",
  long,
  async (shape) => {
    const { behaviour, property, verdict } = await explore(auction(shape))
    expect([verdict, property]).toEqual(["violated", "Paid"])
    expect(behaviour).toHaveLength(1 + shape.before + 5 + shape.after + 1)
    expect(behaviour.find(({ action }) => action === "Bid").args).toEqual([shape.broke])
  }
)

test("the finding names no seed, because a random walk with that seed would not repeat it", async () => {
  expect(textOf(await explore(auction({ before: 12 })))).not.toContain("one walk with the seed")
})

test("a walk begins in the initial state of its path", async () => {
  const { init: [start], ...others } = auction({ before: 12 })
  expect(await explore({ ...others, init: [{ ...start, opened: -1 }, start] })).toMatchObject({ property: "Paid" })
})

test("a predicate of sometimes behind those steps holds", async () => {
  const sometimes = { Unpaid: (s) => s.isPaid === false }
  expect((await explore({ ...auction({ before: 12 }), always: {}, sometimes })).verdict).toBe("holds")
})

test("an auction that sorts the bids holds", async () => {
  expect((await explore(auction({ before: 12, choose: (all) => all.toSorted()[0] }))).verdict).toBe("holds")
})

test("a receiver that finds the oldest message of its channel holds", async () => {
  const Send = each([0, 1], ({ net, sent }, channel) => {
    const n = sent[channel] + 1
    return n <= 3 && { net: new Set(net).add(same({ channel, n })), sent: sent.with(channel, n) }
  })
  const Receive = each([0, 1], ({ got, net }, channel) => {
    const m = [...net].find((m) => m.channel === channel)
    if (m === undefined) return false
    return { net: net.difference(new Set([m])), got: got.with(channel, m.n), isInOrder: m.n === got[channel] + 1 }
  })
  const init = [{ net: new Set(), sent: [0, 0], got: [0, 0], isInOrder: true }]
  expect(await explore({ init, actions: { Send, Receive }, always: { InOrder: (s) => s.isInOrder } }))
    .toMatchObject({ verdict: "holds" })
})

test("a grow-only set that uses structuredClone holds", long, async () => {
  const ids = [..."abc"]
  const added = (s, id, items) => {
    const next = structuredClone(s)
    for (const item of items) next.items[id].add(item)
    return next
  }
  const { verdict } = await explore({
    init: [{ items: Object.fromEntries(ids.map((id) => [id, new Set()])) }],
    actions: {
      Add: each(ids, (s, id) => added(s, id, [id])),
      Merge: each(ids, ids, (s, from, to) => added(s, to, s.items[from]))
    },
    always: { HasAuthor: ({ items }) => ids.every((id) => [...items[id]].every((item) => items[item].has(item))) }
  })
  expect(verdict).toBe("holds")
})
