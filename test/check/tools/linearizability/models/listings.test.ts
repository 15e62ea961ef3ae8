// Goal: a handwritten `step` that lists the keys of its state passes a correct service, in whichever order it has acted.
import { isDeepStrictEqual } from "node:util"
import { describe, expect, onTestFinished, test, vi } from "vitest"
import {
  checkLinearizable,
  checkSequential,
  OnlineChecker,
  OnlineFeed,
  sequential
} from "../../../../../entries/linearizability.ts"
import { long } from "../../../../support/long.ts"
import { sized } from "../../../../support/tier.ts"
import { timed } from "./entries.ts"

const views = {
  keys: (users) => Object.keys(users),
  names: (users) => Object.values(users).map(({ name }) => name),
  text: (users) => JSON.stringify(users),
  lines: (users) => Object.keys(users).join("\n"),
  links: (users) => Object.keys(users).map((id) => `/users/${id}`),
  newestFirst: (users) => Object.keys(users).toReversed(),
  firstThree: (users) => Object.keys(users).slice(0, 3),
  latestThree: (users) => Object.keys(users).slice(-3).toReversed(),
  page: (users) => Object.keys(users).slice(1, 3),
  latePage: (users) => Object.keys(users).slice(101, 104),
  sorted: (users) => Object.keys(users).toSorted(),
  count: (users) => Object.keys(users).length
}
const added = (users, id) => ({ ...users, [id]: { name: `Ms N${id}`, isActive: true } })
const table = {
  name: "users",
  init: {},
  step: (users, x) => {
    if (x.op === "add") return added(users, x.value)
    return x.return === null || isDeepStrictEqual(views[x.op](users), x.output) ? users : undefined
  }
}

const ids = (numbers) => numbers.map((n) => `u${n}`)
const five = ids([3, 1, 4, 0, 2])
const eight = ids([3, 6, 1, 7, 0, 5, 2, 4])

/** Concurrent inserts, called in sorted order, and then a view. The service acts in the order `acts`. */
const burst = (acts, view, { lost, start = 0 } = {}) =>
  timed(
    ...acts.toSorted().map((id, n) => [n, "add", id, null, start + n, start + 100 + n]),
    [99, view, null, views[view](acts.filter((id) => id !== lost).reduce(added, {})), start + 200, start + 201]
  )

const fed = (history, model, options = {}) => {
  const checker = new OnlineChecker(model, { timeoutMs: Infinity, ...options })
  const feed = new OnlineFeed(checker)
  for (const x of history) feed.add(x)
  const violations = feed.end()
  return { ...checker.result(), violations }
}
const unlimited = { timeoutMs: Infinity, explanations: false }
const checks = {
  checkLinearizable: (history, model, options) => checkLinearizable(history, model, { ...unlimited, ...options }),
  checkSequential: (history, model, options) => checkSequential(history, model, { ...unlimited, ...options }),
  OnlineChecker: fed
}

describe("concurrent inserts", () => {
  const listings = ["keys", "names", "text", "lines", "links", "newestFirst", "firstThree", "latestThree"]

  test.for(sized(["names"], listings))("pass offline, with the listing %s", long, (view) => {
    expect(checks.checkLinearizable(burst(eight, view), table).verdict).toBe("ok")
  })

  test.for([...listings, "page"])("pass online, with the listing %s", (view) => {
    for (const acts of [ids([1, 0, 2]), ids([1, 3, 0, 2]), five])
      expect(fed(burst(acts, view), table)).toMatchObject({ verdict: "ok", violations: [] })
  })

  test.for(listings)("are undecided online if their orders exceed the memory, with the listing %s", (view) => {
    const { keys, violations } = fed(burst(eight, view), table, { memoryBytes: 2 ** 20 })
    expect(keys).toMatchObject([{ verdict: "unknown", note: expect.stringContaining("sort the keys") }])
    expect(violations).toEqual([])
  })

  test("pass checkSequential, if each client's later call shows that the inserts came first", () => {
    const counts = timed(...Array.from({ length: 6 }, (_, n) => [n, "count", null, 6, 150, 151]))
    const history = burst(ids([3, 1, 5, 0, 2, 4]), "keys")
    expect(checks.checkSequential([...history, ...counts], table).verdict).toBe("ok")
  })

  test("are no violation if their keys consist of the same few words", () => {
    const acts = ["b:2", "a:1", "c:2", "a:2", "c:1", "b:1", "b:3", "a:3"]
    expect(fed(burst(acts, "keys"), table, { memoryBytes: 2 ** 20 }).verdict).toBe("unknown")
  })

  describe.each(["checkLinearizable", "OnlineChecker"])("in %s", (entry) => {
    test.each([["sorted", eight], ["count", eight], ["keys", ids([1, 0, 2])]])(
      "are illegal only if one is lost, with the view %s",
      (view, acts) => {
        const verdicts = [undefined, "u2"].map((lost) => checks[entry](burst(acts, view, { lost }), table).verdict)
        expect(verdicts).toEqual(["ok", "illegal"])
      }
    )
  })

  test.for(sized(["sorted"], ["sorted", "count"]))(
    "are decided in twenty rounds of five, with the view %s",
    long,
    (view) => {
      const all = ids(Array.from({ length: 100 }, (_, n) => n))
      const adds = all.map((id, n) => [n % 5, "add", id, null, 20 * Math.floor(n / 5), 20 * Math.floor(n / 5) + 10])
      const verdicts = [undefined, "u81"].map((lost) => {
        const output = views[view](all.filter((id) => id !== lost).reduce(added, {}))
        return checks.checkLinearizable(timed(...adds, [0, view, null, output, 500, 501]), table).verdict
      })
      expect(verdicts).toEqual(["ok", "illegal"])
    }
  )
})

describe("the online checker", () => {
  test("says unknown if the first listing comes after the past is forgotten", () => {
    const counts = timed(...Array.from({ length: 5000 }, (_, n) => [0, "count", null, 0, 2 * n, 2 * n + 1]))
    const history = [...counts, ...burst(five, "keys", { start: 10_000 })]
    expect(fed(history, table)).toMatchObject({ verdict: "unknown", violations: [] })
  })

  test("finds a violation after a listing that needed the exact search", () => {
    const history = [...burst(ids([1, 3, 0, 2]), "page"), ...timed([0, "count", null, 3, 300, 301])]
    expect(fed(history, table).violations).toMatchObject([{ reason: expect.stringContaining("count") }])
  })

  test("bounds the exact search, also without a limit of time or memory", () => {
    let steps = 0
    const model = { ...table, step: (users, x) => (steps++, table.step(users, x)) }
    expect(fed(burst(eight, "sorted", { lost: "u2" }), model, { memoryBytes: Infinity }).verdict).toBe("illegal")
    expect(steps).toBeLessThan(20_000)
  })

  test("reads a listing that is a Set", () => {
    const step = (users, x) =>
      x.op === "add" ? table.step(users, x) : table.step(users, { ...x, output: x.output && [...x.output] })
    const history = burst(eight, "keys")
    const listing = { ...history.at(-1), output: new Set(history.at(-1).output) }
    expect(fed(history.with(-1, listing), { ...table, step }, { memoryBytes: 2 ** 20 }).verdict).toBe("unknown")
  })

  test("tries the exact search for a program too", () => {
    const model = sequential(
      {},
      { add: (users, id) => [added(users, id), null], middle: (users) => [users, Object.keys(users)[1]] }
    )
    const adds = burst(ids([0, 1, 2]), "count").slice(0, -1)
    for (const id of ids([0, 1, 2]))
      expect(fed([...adds, ...timed([0, "middle", null, id, 200, 201])], model).verdict).toBe("ok")
  })
})

describe("a correct history is never illegal, wherever the time runs out", () => {
  /** The verdicts under growing limits. Each step of the model takes 1 ms, and nothing else takes time. */
  const verdictsOf = (check, history, limits) => {
    let now = 0
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now)
    onTestFinished(() => clock.mockRestore())
    const model = { ...table, step: (users, x) => (now++, table.step(users, x)) }
    return new Set(limits.map((timeoutMs) => check(history, model, { timeoutMs }).verdict))
  }
  const first = Array.from({ length: 100 }, (_, n) => `v${n}`)
  const after = (view, acts) =>
    timed(
      ...first.map((id, n) => [0, "add", id, null, 2 * n, 2 * n + 1]),
      ...acts.toSorted().map((id, n) => [n, "add", id, null, 310 + n, 320 + n]),
      ...acts.map((_, n) => [n, "count", null, 100 + acts.length, 330, 331]),
      [0, view, null, views[view]([...first, ...acts].reduce(added, {})), 340, 341]
    )
  const limits = sized([1, 200, Infinity], [1, 20, 50, 100, 150, 200, 250, 300, 400, 500, 600, 700, 800, Infinity])

  test.for(Object.keys(checks))("in the test of a listing, in %s", (entry) => {
    expect(verdictsOf(checks[entry], after("keys", ["b", "a", "c"]), limits)).toEqual(new Set(["unknown", "ok"]))
  })

  test.for(["checkLinearizable", "OnlineChecker"])("in the exact search, in %s", long, (entry) => {
    const history = after("latePage", ["d", "b", "e", "a", "c"])
    expect(verdictsOf(checks[entry], history, [...limits, 700])).toEqual(
      new Set(["unknown", "ok"])
    )
  })
})
