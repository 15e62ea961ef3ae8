// Goal: a model with choices gets the verdicts of a brute force, and a failure that a reader can follow.
import { readFileSync } from "node:fs"
import { pathToFileURL } from "node:url"
import { gunzipSync } from "node:zlib"
import * as fc from "fast-check"
import { describe, expect, onTestFinished, test } from "vitest"
import { Threads } from "../../../../../check/tools/linearizability/check/parallel.ts"
import { History } from "../../../../../check/tools/linearizability/history/History.ts"
import { objectsIn, partMaker } from "../../../../../check/tools/linearizability/history/parts.ts"
import { withKeyOrder } from "../../../../../check/tools/linearizability/models/KeyOrderWatch.ts"
import { shortSearch } from "../../../../../check/tools/linearizability/procedures/shortSearch.ts"
import { linearizable } from "../../../../../check/tools/linearizability/testing/concurrently.ts"
import { workDone } from "../../../../../check/tools/linearizability/procedures/work.ts"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import {
  assertLinearizable,
  checkLinearizable,
  checkSequential,
  oneOf,
  OnlineChecker,
  sequential
} from "../../../../../entries/linearizability.ts"
import { long } from "../../../../support/long.ts"
import { seed } from "../../../../support/seed.ts"
import { feed, fileWith, modelFrom, saved, verify } from "../entrances.ts"
import { asItWas, historyOf, isLinearizable, modelOf, poolOf, services } from "./choices.ts"
import { entries, serial, timed } from "./entries.ts"

const unlimited = { timeoutMs: Infinity }
const keyOf = (history, model, options = unlimited) => checkLinearizable(history, model, options).keys[0]
const messageOf = (history, model) => {
  try {
    assertLinearizable(history, model, unlimited)
  } catch (error) {
    return error.message
  }
}
/** The head start and the guesses would hide a wrong shortcut of the depth-first search. */
const byDepth = (operations, model) => {
  const history = History.of(operations)
  const part = partMaker(history, objectsIn(history, model))(0)
  return shortSearch(history, model.hash ? model : withKeyOrder(model), part, { deadline: Infinity, bytes: 2 ** 30 })
    .verdict
}
const lost = (x) => ({ ...x, return: null, output: null })

test.for(Object.keys(services))("%s agrees with a brute force on verdicts, blamed calls and cores", long, (name) => {
  const [service, random, verdicts] = [services[name], new Random(seed), new Set()]
  for (let n = 0; n < 100; n++) {
    const history = historyOf(service, random, { calls: 8, clients: 3, loss: n % 3 * 0.15 })
    const other = historyOf(service, random, { calls: 8, clients: 3, loss: 0 })
    const changed = history.findLast((x) => x.output !== null)
    if (changed && n % 4 > 0) changed.output = other.findLast((x) => x.op === changed.op)?.output ?? null
    const [text, truth] = [JSON.stringify(history), isLinearizable(service, history) ? "ok" : "illegal"]
    const { explanation, verdict } = keyOf(history, modelOf(service))
    expect([verdict, feed(history, modelOf(service)).keys[0].verdict, byDepth(history, modelOf(service))], text)
      .toEqual([truth, truth, truth])
    verdicts.add(truth)
    if (truth === "ok") {
      expect(checkSequential(history, modelOf(service), unlimited).verdict, text).not.toBe("illegal")
      continue
    }
    const now = history[explanation.blocked].return
    const weaker = [asItWas(history, now - 1), asItWas(history, now, (row) => explanation.core.includes(row))]
    expect(weaker.map((each) => isLinearizable(service, each)), text).toEqual([true, false])
  }
  expect(verdicts.size).toBe(2)
})

describe.for(Object.entries(entries))("%s", ([, verdictOf]) => {
  const seats = sequential([1, 2], {
    take: (free) => oneOf(free, (seat) => free.filter((other) => other !== seat)),
    list: (free) => [free, free]
  })

  test("a lost call took either seat, but not both", () => {
    const [take] = serial(["take", null, null])
    const after = (list) => verdictOf([lost(take), ...serial(["list", null, list], ["list", null, list])], seats)
    expect([[1], [2], []].map(after)).toEqual(["ok", "ok", "illegal"])
  })

  test("a lost call may have to go before an equal one that returns", () => {
    const history = timed([1, "take", null, null, 0, null], [2, "take", null, 1, 1, 90], [3, "list", null, [1], 5, 6])
    expect([verdictOf(history, seats), byDepth(history, seats)]).toEqual(["ok", "ok"])
  })

  test("an order of keys counts although the model sees it only in sets of states", () => {
    const { bump, get, shuffle } = services.shuffled.program((pairs) => pairs)
    const model = sequential(
      { coin: 0, counts: { a: 0, b: 0 } },
      {
        toss: (s) => oneOf([0, 1].map((coin) => [{ ...s, coin }, null])),
        shuffle: (s) => oneOf(shuffle(s.counts).map(([counts]) => [{ ...s, counts }, null])),
        bump: (s) => [{ ...s, counts: bump(s.counts)[0] }, null],
        get: (s, key) => [s, get(s.counts, key)[1]]
      }
    )
    const calls = ["toss", "shuffle", "bump"].map((op) => [op, null, null])
    expect([1, 2].map((count) => verdictOf(serial(...calls, ["get", "b", count]), model))).toEqual(["ok", "illegal"])
  })

  test("the methods of a derived model get no set of states", () => {
    const given = new Set()
    const noting = (method) => (...states) => (given.add(Array.isArray(states[0])), method(...states))
    const derived = { ...seats, hash: noting((free) => free.length), equal: noting((a, b) => `${a}` === `${b}`) }
    const history = [lost(serial(["take", null, null])[0]), ...serial(["list", null, [1, 2]], ["list", null, []])]
    expect([verdictOf(history, derived), ...given]).toEqual(["illegal", true])
  })

  test.for([
    ["in place", (s) => oneOf([1, 2], (n) => (s.push(n), s))],
    ["in place", (s) => oneOf([1, 2].map((n) => (s.push(n), [s, n])))],
    ["one oneOf as the whole result", (s) => [s, oneOf([1, 2], () => s)]],
    ["one oneOf as the whole result", (s) => oneOf([1], () => oneOf([[s, 1]]))],
    ["must return \\[state, output]", () => oneOf([1, 2])]
  ])("a misuse is refused with: %s", ([words, take]) => {
    expect(() => verdictOf(serial(["take", null, 1]), sequential([], { take }))).toThrow(new RegExp(`take .*${words}`))
  })
})

describe("a failure", () => {
  const model = modelOf(services.jobs)

  test("has the reply, and the replies that the model allows", () => {
    const history = serial(["add", "a", null], ["add", "b", null], ["claim", 1, null])
    expect(keyOf(history, model).explanation.reason)
      .toBe(`client 1's claim(1) returned null, but the model returns "a" or "b"`)
    expect(messageOf(history, model)).toContain("claim(1) -> null")
    expect(keyOf(serial(["take", null, 99]), modelOf(poolOf(9))).explanation.reason).toMatch(/0, 1, 2 or 6 others$/)
    expect(keyOf(serial(["wait", null, 0]), modelOf(services.dice)).explanation.reason).toMatch(/allows no reply$/)
  })

  test("of a custom step has the reply null", () => {
    const step = (state, x) => x.return === null || x.output === "a" ? state : undefined
    expect(keyOf(serial(["claim", 1, null]), { name: "jobs", init: 0, step }).explanation.reason)
      .toMatch(/claim\(1\) returned null/)
  })

  test("names each of several states", () => {
    const [first, second] = serial(["take", null, null], ["take", null, 9])
    const { prefixes } = keyOf([lost(first), second], modelOf(poolOf(2))).explanation
    expect(prefixes.flatMap(({ states }) => states)).toContainEqual(expect.stringMatching(/^\[[01]] or \[[01]]$/))
  })

  test("of 300 calls fits a screen, shows the calls about its value, and takes bounded work", () => {
    const service = { ...services.jobs, call: (below) => services.jobs.call(below, 40) }
    const history = historyOf(service, new Random(1), { calls: 300, clients: 6, loss: 0 })
    const [end] = serial(["claim", 1, "old"])
    const early = timed([7, "add", "old", null, -4, -3], [7, "claim", 0, "old", -2, -1])
    const before = workDone()
    const message = messageOf([...early, ...history, { ...end, call: 1e6, return: 1e6 + 1 }], model)
    expect(workDone() - before).toBeLessThan(12 * 2 ** 21)
    expect(message).toMatch(/returned "old", but[^]*add\("old"\)[^]*claim\(0\) -> "old"/)
    expect(message.split("\n").length).toBeLessThanOrEqual(45)
  })

  test("blames the wrong reply of a slow call, although the calls in flight have too many outcomes", () => {
    const slow = Array.from({ length: 7 }, (_, n) => [n, "take", null, n, 0, 100 + n])
    // The faulty call has taken a connection, as the correct `size` sees. It returns 99 instead.
    const history = timed(...slow, [7, "take", null, 99, 1, 50], [8, "size", null, 22, 10, 11])
    const { blocked, isUndetermined, reason } = keyOf(history, modelOf(poolOf(30))).explanation
    expect({ blocked, isUndetermined }, reason).toEqual({ blocked: 7, isUndetermined: undefined })
  })
})

describe("a choice that grows too large", () => {
  const burst = Array.from({ length: 5 }, (_, n) => [n, "take", null, n, n, 10 + n])

  test("is undecided online, with advice, and passes offline", () => {
    const checker = new OnlineChecker(modelOf(poolOf(200)), unlimited)
    for (const [ticket, x] of timed(...burst).map((each) => [checker.invoke(each, each.call), each]).reverse())
      checker.complete(ticket, x.return, x.output)
    checker.complete(checker.invoke({ client: 9, op: "give", key: "k", value: 7 }, 30), 31, true)
    for (const x of timed(...burst)) checker.invoke(x, 40)
    checker.complete(checker.invoke({ client: 9, op: "give", key: "k", value: 7 }, 50), 51, false)
    expect(checker.result().keys[0])
      .toMatchObject({ verdict: "unknown", reason: "memory", note: expect.stringContaining("offline") })
    expect(keyOf(timed(...burst), modelOf(poolOf(200))).verdict).toBe("ok")
  })

  test("ends at the limit of memory, within one step", () => {
    const history = [...timed(...burst).map(lost), ...timed([9, "give", 0, "never", 20, 21])]
    expect(keyOf(history, modelOf(poolOf(500)), { ...unlimited, memoryBytes: 2 ** 24 }))
      .toMatchObject({ verdict: "unknown", reason: "memory" })
  })
})

describe("a model in a module", () => {
  const url = (path) => pathToFileURL(`${import.meta.dirname}/${path}`).href
  const source = `(await import("${url("choices.ts")}")).modelOf((await import("${url("choices.ts")}")).poolOf(3))`
  const [first, second, third] = serial(["take", null, 2], ["take", null, 0], ["take", null, 0])

  test("works with verify, whose page has no trace of the sets", long, async () => {
    const [model, html] = [await modelFrom(source), fileWith("", "html")]
    expect((await verify([lost(first), second], model)).verdict).toBe("ok")
    const args = ["verify", "--model", model.path, "--html", html, saved([lost(first), { ...second, output: 9 }])]
    const { status } = spawnSync(process.execPath, [`${import.meta.dirname}/../../../../../cli/main.ts`, ...args])
    const data = gunzipSync(Buffer.from(/H4sI[\w+/]+=*/.exec(readFileSync(html, "utf8"))[0], "base64")).toString()
    expect([status, data.includes("$lockstep")]).toEqual([1, false])
    expect(data).toMatch(/\[\d,\d] or \[\d,\d]/)
  })

  test("works with several keys on threads", async () => {
    const [model, threads] = [await modelFrom(source), new Threads(2)]
    onTestFinished(() => threads.close())
    const history = ["good", "bad", "bad too"].flatMap((key) =>
      [lost(first), second, ...key === "good" ? [] : [third]].map((x) => ({ ...x, key }))
    )
    const { keys } = await threads.check(history, model, { ...unlimited, module: pathToFileURL(model.path) })
    expect(keys.map(({ explanation, verdict }) => explanation?.reason ?? verdict))
      .toEqual(["ok", expect.stringContaining("returned 0, but"), expect.stringContaining("returned 0, but")])
  })
})

test("the property finds a connection that is taken twice", async () => {
  const property = (hasRace) =>
    linearizable(modelOf(poolOf(3)), {
      system: (schedule) => ({ idle: [1, 2, 0], schedule }),
      commands: fc.constant({
        op: "take",
        key: "k",
        run: async (pool) => {
          await pool.schedule.step("ask")
          const [taken = null] = pool.idle
          if (hasRace) await pool.schedule.step("mark")
          pool.idle = pool.idle.filter((other) => other !== taken)
          return taken
        }
      })
    })
  await fc.assert(property(false))
  await expect(fc.assert(property(true))).rejects.toMatchObject({ cause: { name: "NotLinearizable" } })
})
