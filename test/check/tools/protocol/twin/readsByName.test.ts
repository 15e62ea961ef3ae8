// Goal: the names that a function reads are checked in each call, unless its source shows that they are variables.
import { expect, test } from "vitest"
import { explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { readsByName } from "../../../../../check/tools/protocol/twin/readsByName.ts"
import { Source } from "../../../../../check/tools/protocol/twin/Source.ts"

/** The functions are outside strict mode. */
const compiled = (text: string) =>
  new Function(`
    const second = (_, t) => t.n, copy = (t) => ({ ...t }), rest = (...all) => all, bound = second.bind(null)
    const down = (t, k) => k > 0 ? down(t, k - 1) : t.n
    const swapped = (t, u, k) => k > 0 ? swapped(u, t, k - 1) : u
    return ${text}`)()
const accepts = (text: string, position = 0, variables = ["n", "log"]) =>
  readsByName(Source.of(compiled(text), new Map()).code, position, variables)

test.each([
  "() => true",
  "(s) => ({ ...s })",
  "(s) => delete s.n",
  "(s) => delete s?.n",
  "(s) => structuredClone(s)",
  "(s) => copy(s)",
  "(s) => s.log.some((k) => k > s.n)",
  "({ n, log: [first] }) => n + first",
  "(s) => { const { n } = s; return n }",
  "(s) => second(0, s)",
  "(s) => down(s, 3)",
  "({ Up(s) { return s.n } }).Up"
])("the source shows that only variables are read: %s", (text) => expect(accepts(text)).toBe(true))

test.each([
  "(s) => s",
  "(s) => ({ s })",
  "(s) => s.lgo",
  "(s, n) => s[n]",
  "(s) => 'n' in s",
  "(s) => Object.keys(s)",
  "(s) => { const t = s; return t.n }",
  "(s, t = s) => t",
  "({ lgo }) => lgo",
  "({ n, ...others }) => others",
  "(...all) => all",
  "(s) => rest(0, s)",
  "(s) => bound(0, s)",
  "(s) => copy(...[], s)",
  "(s) => swapped(s, 0, 1)",
  "(s, second) => second(0, s)",
  "(s) => { with ({ second: rest }) return second(0, s) }",
  "(s) => eval('s')",
  "function () { return arguments[0] }",
  "({ [(() => 'Up')()](s) { return s } }).Up",
  "bound"
])("the source does not show that only variables are read: %s", (text) => expect(accepts(text)).toBe(false))

test("each parameter is judged by itself", () => {
  expect([0, 1].map((position) => accepts("(s, t) => [s.n, t]", position))).toEqual([true, false])
})

test.each(["constructor", `a"b\n\${c}`, "#read", "0"])("a variable may have the name %j", async (name) => {
  const twin: any = {
    init: [{ n: 0, [name]: 0 }],
    actions: { Up: (s) => s.n < 3 && { n: s.n + 1 } },
    always: { Small: (s) => s.n < 4 }
  }
  expect(await explore(twin)).toMatchObject({ verdict: "holds", counts: { states: 4 } })
})

test.each([["s.n = 0", "n is"], ["s.log[0] = 1", "log[0] is"]])("a late write is refused: %s", async (write, path) => {
  const text = `(s) => { if (s.log.length === 1 && s.n === 300) ${write}; return { n: s.n + 1 } }`
  expect(accepts(text)).toBe(true)
  const finding = explore({ init: [{ n: 0, log: [0] }], actions: { Up: compiled(text) } }, { maxStates: 400 })
  await expect(finding).rejects.toThrow(`${path} changed in place`)
})

test.each(["({ ...t })", "t.lgo"])("a helper that is replaced during the search is noticed: %s", async (use) => {
  const Up = compiled(`(() => {
    let read = (t) => t.n
    return (s) => { if (s.n === 300) read = (t) => ${use}?.n; return s.n < 400 && { n: (read(s) ?? 0) + 1 } }
  })()`)
  const finding = explore({ init: [{ n: 0 }], actions: { Up }, always: { Small: (s) => s.n < 400 } })
  expect(await finding.then(({ verdict }) => verdict, String)).toMatch(/violated|"lgo" is not a variable/)
})

test.each([0, 150])("a closure that outlives call %i still reads that call's state", async (first) => {
  const cache = new Map()
  const isAt = (s) => {
    if (!cache.has(s.n)) cache.set(s.n, (n) => s.copy === n)
    return cache.get(s.n)
  }
  const finding = await explore<any>({
    init: Array.from({ length: 200 }, (_, n) => ({ n, copy: n, bad: false })),
    actions: { Break: (s) => isAt(s)(first) && { bad: true } },
    always: { Cached: (s) => isAt(s) !== undefined, Safe: (s) => !s.bad }
  }).catch(String)
  expect(finding).toMatchObject({ verdict: "violated", property: "Safe" })
})

test("a function that reads through the closure of an earlier call counts as pure", async () => {
  const cache = new Map()
  const Up = (s) => {
    if (!cache.has(s.key)) cache.set(s.key, () => s.limit)
    return cache.get(s.key)() > s.n && { n: s.n + 1 }
  }
  const finding = await explore({ init: [{ key: 0, limit: 3, n: 0 }], actions: { Up }, always: { Any: () => true } })
  expect(finding).toMatchObject({ verdict: "holds", counts: { states: 4 } })
})
