// Goal: a function that was pure in many calls gets the state itself, and a later change in place still does no harm.
import { describe, expect, test } from "vitest"
import { sequential } from "../../../../../entries/linearizability.ts"
import { entries, serial, timed } from "./entries.ts"

/** Only `poke(true)` changes the state. The search tries the second of the overlapping calls first, and has to take it back. */
const historyWith = (before, after) => [
  ...serial(...Array.from({ length: 100 }, (_, n) => ["poke", n, null])),
  ...timed(
    [1, "poke", true, null, 2000, 2003],
    [3, "get", null, before, 2001, 2002],
    [3, "get", null, after, 2004, 2005]
  )
]

const freeze = (value) => {
  if (typeof value === "object") Object.values(Object.freeze(value)).forEach(freeze)
  return value
}

const start = () => ({ a: 1, b: 2, items: [{ n: 0 }, { n: 1 }] })
// `Function` compiles its text outside strict mode, where an assignment to a frozen object does nothing.
const changes = [
  "s.items[1].n++",
  "s.items.push({ n: 2 })",
  "s.items.reverse()",
  "s.items.length = 0",
  "delete s.a",
  "delete s.a; s.a = 1",
  "s.c = 3",
  "s.items.pop(); if (s.items.length === 1) s.b = 0"
]

describe.for(Object.entries(entries))("%s", ([, verdictOf]) => {
  test.for(changes.flatMap((text) => [[text, "writable"], [text, "frozen"]]))("%s, on a %s state", ([text, kind]) => {
    const change = new Function("s", text)
    const [init, changed] = [kind === "frozen" ? freeze(start()) : start(), start()]
    change(changed)
    const model = () =>
      sequential(init, {
        poke: (s, isDue) => (isDue === true && change(s), [s, null]),
        get: (s) => [s, JSON.stringify(s)]
      })
    const [before, after] = [start(), changed].map((state) => JSON.stringify(state))
    expect([verdictOf(historyWith(before, after), model()), verdictOf(historyWith(after, before), model())])
      .toEqual(["ok", "illegal"])
    expect(JSON.stringify(init)).toBe(before)
  })

  test("a function that changes the state and then throws leaves no change", () => {
    const init = start()
    const poke = (s, isDue) => isDue === true ? s.items.pop().missing.field : [s, null]
    expect(() => verdictOf(historyWith(0, 0), sequential(init, { poke, get: (s) => [s, 0] }))).toThrow(TypeError)
    expect(init).toEqual(start())
  })

  test("a change that cannot be undone is refused", () => {
    const poke = (s, isDue) => [isDue === true ? Object.freeze(Object.assign(s, { a: 5 })) : s, null]
    expect(() => verdictOf(historyWith(1, 5), sequential(start(), { poke, get: (s) => [s, s.a] })))
      .toThrow("poke of model sequential changes its state in place and freezes it")
  })

  test("a late change of a Map or of an array with holes gets a copy", () => {
    const options = { hash: (s) => `${[...s.of.values()]}`, equal: (a, b) => `${[...a.of]}` === `${[...b.of]}` }
    for (const  of of[new Map(), Array(2)]) {
      const poke = (s, isDue) => (isDue === true && (s.of.set?.(0, 1) ?? s.of.fill(1, 0, 1)), [s, null])
      const get = (s) => [s, s.of.size ?? Object.keys(s.of).length]
      expect(verdictOf(historyWith(0, 1), sequential({ of }, { poke, get }, options))).toBe("ok")
      expect(of.size ?? Object.keys(of).length).toBe(0)
    }
  })
})
