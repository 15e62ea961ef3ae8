// Goal: a model that reads a field of an argument that arrives as its JSON is refused, and all other uses keep working.
import { mkdirSync, writeFileSync } from "node:fs"
import { createRequire } from "node:module"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { checkLinearizable, OnlineChecker, Recorder, sequential } from "../../../../../entries/linearizability.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { entries, serial } from "./entries.ts"

class Money {
  constructor(cents) {
    this.cents = cents
  }
  toJSON() {
    return `$${this.cents / 100}`
  }
}
const instant = (day) => Temporal.Instant.from(`2027-01-${day}T00:00Z`)
const link = new URL("https://shop.example/cart")
const day = Temporal.PlainDate.from("2027-01-08")

/** The history of `calls`, each of which is `[op, output, ...arguments]`, as a saved file has it. */
const recorded = async (model, calls, recorder = new Recorder()) => {
  for (const [op, output, ...args] of calls) {
    const service = Object.fromEntries(Object.keys(model.program).map((name) => [name, async () => output]))
    await recorder.client(model, service)[op](...args)
  }
  return JSON.parse(JSON.stringify(recorder.history().operations())).map((x) => ({ ...x, client: 1 }))
}
const verdictOn = async (model, ...calls) => checkLinearizable(await recorded(model, calls), model).verdict

const rooms = (ms) =>
  sequential([], {
    book: (all, from, to) =>
      all.some(([a, b]) => ms(from) < ms(b) && ms(a) < ms(to)) ? [all, false] : [[...all, [from, to]], true]
  })
const bookings = (second, timeOf = instant) => [
  ["book", true, timeOf(10), timeOf(12)],
  ["book", second, timeOf(11), timeOf(13)]
]

describe("a model is refused if it reads a field", () => {
  test.for(Object.keys(entries))("of a Temporal.Instant, in %s", async (entry) => {
    for (const second of [true, false]) {
      const history = await recorded(rooms(Number), bookings(second))
      expect(() => entries[entry](history, rooms((time) => time.epochMilliseconds))).toThrow(
        'book of model sequential reads epochMilliseconds of "2027-01-11T00:00:00Z"'
      )
    }
  })

  test("while the history is recorded", async () => {
    const model = rooms((time) => time.epochMilliseconds)
    const checker = new OnlineChecker(model, { timeoutMs: Infinity })
    const recorder = new Recorder({ online: { checker, onViolation: () => {} } })
    await expect(recorded(model, bookings(true), recorder)).rejects.toThrow(TypeError)
    expect(() => checker.result()).toThrow("reads epochMilliseconds")
  })

  class Order {
    price = new Money(900)
    due = new Date(0)
  }

  test.each([
    ["of an own class", new Money(900), ({ cents }) => cents, 'cents of "$9"'],
    ["of a URL", link, (url) => url.hostname, "hostname"],
    ["of a number", { toJSON: () => 9 }, (price) => price.cents, "cents of 9"],
    ["that is a method", day, (date) => date.add({ days: 1 }), "add"],
    ["inside a plain object", { prices: [new Money(900)] }, ({ prices }) => prices[0].cents, "cents"],
    ["inside an instance", new Order(), ({ price }) => price.cents, "cents"],
    ["of a date inside an instance", new Order(), ({ due }) => due.getTime(), "getTime"],
    ["inside the result of toJSON", { toJSON: () => [link] }, ([url]) => url.hostname, "hostname"],
    ["after a structuredClone", link, (url) => structuredClone(url) && url.hostname, "hostname"]
  ])("%s", async (_, argument, read, field) => {
    const model = sequential(0, { pay: (n, given) => [n, !(read(given) > 500)] })
    await expect(verdictOn(model, ["pay", true, argument])).rejects.toThrow(`reads ${field}`)
  })

  test.each([
    ["an array", [], (all, price) => [...all, price]],
    ["a Map", new Map(), (all, price) => all.set(all.size, price)],
    ["a Set", new Set(), (all, price) => all.add(price)]
  ])("of an earlier argument in %s, also after many other calls", async (_, init, add) => {
    const model = sequential(
      init,
      {
        add: (all, price) => [add(all, price), null],
        ping: (all, n) => [all, n],
        prices: (all) => [all, [...all.values()].map(({ cents }) => cents)]
      },
      { hash: (all) => JSON.stringify([...all]), equal: () => true }
    )
    const pings = Array.from({ length: 1100 }, (_, n) => ["ping", n, n])
    await expect(verdictOn(model, ["add", null, new Money(250)], ...pings, ["prices", [250]])).rejects.toThrow(
      "prices of model sequential reads cents"
    )
  })

  test("and strings and numbers have no new fields afterwards", async () => {
    await expect(verdictOn(rooms((time) => time.epochMilliseconds), ...bookings(true))).rejects.toThrow(TypeError)
    expect([String, Number].map(({ prototype }) => "epochMilliseconds" in prototype)).toEqual([false, false])
  })
})

describe("a model gets its verdict", () => {
  test.each([
    ["gets a Date", (time) => time.getTime(), (n) => new Date(n)],
    ["parses the text", (time) => Temporal.Instant.from(time).epochMilliseconds, instant],
    ["parses only what is a string", (t) => (typeof t === "string" ? Date.parse(t) : t.epochMilliseconds), instant]
  ])("if it %s", async (_, ms, timeOf) => {
    const model = rooms(ms)
    expect(await verdictOn(model, ...bookings(false, timeOf))).toBe("ok")
    expect(await verdictOn(model, ...bookings(true, timeOf))).toBe("illegal")
  })

  describe.each([["a URL", link], ["an own class", new Money(5)], ["a PlainDate", day]])("with %s", (_, value) => {
    const text = value.toJSON()

    test.each([
      ["as key and value", {}, (all, v) => [{ ...all, [v]: v }, all[v] ?? null], [null, text]],
      ["that includes finds", [], (all, v) => [[...all, v], all.includes(v)], [false, true]],
      ["among texts", 0, (n, v) => [n + 1, [text].includes(v) && v >= text], [true, true]],
      ["in a cloned state", [], (all, v) => [[...structuredClone(all), v], all.length], [0, 1]],
      ["as a text", 0, (n, v) => [n + 1, v.slice(0, v.length) + (v[99] ?? "")], [text, text]]
    ])("%s", async (_, init, add, outputs) => {
      expect(await verdictOn(sequential(init, { add }), ...outputs.map((output) => ["add", output, value]))).toBe("ok")
    })
  })

  test.each([
    ["new URL", link, (url) => new URL(url).hostname, "shop.example"],
    ["PlainDate.from", day, (date) => Temporal.PlainDate.from(date).year, 2027]
  ])("if it parses the text with %s", async (_, value, parse, output) => {
    expect(await verdictOn(sequential(0, { add: (n, v) => [n + 1, parse(v)] }), ["add", output, value])).toBe("ok")
  })

  test("if a library probes the value that it parses", async () => {
    const directory = join(temporaryDirectory(), "node_modules")
    mkdirSync(directory)
    writeFileSync(join(directory, "days.cjs"), "exports.yearOf = (d) => d.isDay ? d.year : Number(d.slice(0, 4))")
    const { yearOf } = createRequire(import.meta.url)(join(directory, "days.cjs"))
    expect(await verdictOn(sequential(0, { add: (n, d) => [n + 1, yearOf(d)] }), ["add", 2027, day])).toBe("ok")
  })

  test("if it probes a string that was passed as one", async () => {
    const model = sequential(0, { visit: (n, url, user) => [n + 1, [url, user.id ?? user]] })
    expect(await verdictOn(model, ["visit", [link.href, "ann"], link, "ann"])).toBe("ok")
  })

  test("if it compares two equal arguments by identity", async () => {
    const model = sequential({ n: 0 }, { duel: ({ n }, a, b) => [{ n: n + 1 }, (a.power >= b.power ? a : b) === b] })
    expect(await verdictOn(model, ["duel", false, { power: 1 }, { power: 1 }])).toBe("ok")
  })

  test("from a history that does not mark such arguments", () => {
    const model = sequential(0, { visit: (n, url) => [n + 1, new URL(url).hostname] })
    const history = serial(["visit", link.href, link.hostname], ["visit", { $args: [link.href, 1] }, link.hostname])
    expect(checkLinearizable(history, model).verdict).toBe("ok")
  })
})
