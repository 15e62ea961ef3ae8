// Goal: helpers change no finding, whenever they reply. Method: helpers in this thread, with a fixed delay.
import { expect, test } from "vitest"
import { explore, exploreWith, helperOf } from "../../../../../check/tools/protocol/explore/explore.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"

/** A reply comes after so many polls. */
const portTo = (twin, options = {}, delay = 0) => {
  const helper = helperOf(twin, options)
  const replies: Array<any> = []
  let polls = 0
  return {
    send: (job) => void replies.push({ due: polls + delay, reply: structuredClone(helper.reply(job)) }),
    poll: () => replies[0]?.due <= polls++ ? replies.shift().reply : undefined
  }
}

/** Each level has 1,000 states. The first job has the initial states from 744 on. */
const wide = (more: any = {}): any => ({
  init: Array.from({ length: 1000 }, (_, id) => ({ id, n: 0, owner: "a", pair: [[0], [0]] })),
  always: { Small: (s) => s.n < 9 },
  ...more,
  actions: { Up: (s) => s.n < 2 && { n: s.n + 1 }, ...more.actions }
})
const isRare = (s) => s.id === 900 && s.n === 0
const usedIn = ({ notes }) => Number(notes.find((note) => note.startsWith("further threads")).replace(/\D/g, ""))
const withoutThreads = ({ notes = [], ...rest }: any) => ({
  ...rest,
  notes: notes.filter((n) => !n.startsWith("further"))
})
const many = Object.fromEntries(Array.from({ length: 40 }, (_, k) => [`P${k}`, (s) => k < 35 || s.id + s.n < 1000]))

test.each<[string, string, object, object?]>([
  ["a rare action", "holds", { actions: { Rare: each([[1]], (s: any) => isRare(s) && [{ n: 5 }, {}]) } }],
  ["a rare undefined", "undecided", { actions: { Rare: ((s) => isRare(s) ? undefined : false).bind(null) } }],
  ["an invariant", "violated", { always: { Any: () => true, P: (s) => s.id !== 900 || s.n === 0 } }],
  ["40 invariants", "violated", { always: many }],
  ["a step property", "violated", { everyStep: { P: (s) => !isRare(s) } }],
  ["a witness and a bound", "holds", { sometimes: { P: (s) => s.id * s.n === 901 }, within: (s) => s.id % 7 !== s.n }],
  ["liveness", "violated", { leadsTo: { P: [isRare, (s) => s.n === 3] }, fair: () => true }],
  ["deadlock", "violated", { actions: { Up: (s) => !isRare(s) && {} } }, { deadlock: true }],
  ["a depth limit", "undecided", {}, { maxDepth: 1 }],
  ["symmetry", "holds", { symmetry: [["a", "b"]], actions: { Own: each(["a", "b"], (_, owner) => ({ owner })) } }]
])("the finding is that of one thread, with %s", async (_, verdict, more, options = {}) => {
  const twin = wide(more)
  const finding = await exploreWith([portTo(twin, options), portTo(twin, options, 5)], twin, options)
  expect(withoutThreads(finding)).toEqual(withoutThreads(await explore(twin, options)))
  expect([finding.verdict, usedIn(finding) > 0]).toEqual([verdict, true])
})

test.each([25, Infinity])("the search does the jobs of a helper that takes %d polls", async (delay) => {
  const finding = await exploreWith([portTo(wide(), {}, delay)], wide(), {})
  expect([finding.verdict, finding.counts]).toEqual(["holds", { states: 3000, generated: 3000 }])
})

test.each<[string, object]>([
  ["an exception", { actions: { Rare: (s) => isRare(s) && s.pair[2][0] } }],
  ["a dependence on identity", { actions: { Rare: (s) => isRare(s) && s.pair[0] !== s.pair[1] && { n: 9 } } }]
])("%s in a helper's job gives the counterexample of one thread", async (_, more) => {
  const finding = await exploreWith([portTo(wide(more))], wide(more), {})
  expect(finding).toMatchObject({ verdict: "violated", behaviour: (await explore(wide(more))).behaviour })
})

test("a helper audits the symmetry of its states", async () => {
  // The search audits the first 10,000 states itself.
  const twin = (isFair) =>
    wide({
      symmetry: [["a", "b"]],
      always: {},
      actions: { Up: (s) => (isFair || s.owner === "a") && { n: (s.n + 1) % 14 } }
    })
  await expect(exploreWith([portTo(twin(false))], twin(true), {})).rejects.toThrow("Up is not symmetric")
})

test.each<[string, object]>([
  ["fewer steps", { actions: { Up: () => false } }],
  ["another invariant", { always: { Small: () => false } }],
  ["a further action", { actions: { Idle: () => false } }]
])("a helper whose protocol has %s is refused", async (_, more) => {
  await expect(exploreWith([portTo(wide(more))], wide(), {})).rejects.toThrow("each must load the same pure protocol")
})

test("a goal that is reached is not evaluated again", async () => {
  const twin = wide({ sometimes: { P: (s) => [false, true][s.n] } })
  expect(await exploreWith([portTo(twin)], twin, {})).toMatchObject({ verdict: "holds" })
})

test.each<[string, (pair, k) => boolean]>([
  ["misses an equal value", (pair, k) => !pair.includes([k])],
  ["counts [0] twice", (pair, k) => new Set([pair[0], [k]]).size > 0]
])("a function that the search audits in every call is audited so by a helper: %s", async (message, risk) => {
  // Only the search sees the harmless call, after it has sent the job. It ends before the replay.
  const P = ({ id, n, pair }) => n !== 1 || id !== 0 && id !== 900 || risk(pair, id === 0 ? 1 : 0)
  const twin = wide({ always: { P: (s) => s.n === 0 || P(s) } })
  const options = { maxStates: 2500 }
  await expect(explore(twin, options)).rejects.toThrow(message)
  await expect(exploreWith([portTo(twin)], twin, options)).rejects.toThrow(message)
})
