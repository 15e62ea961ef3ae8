/** The reader of src/kv/Sessions.ts, against the running code. */
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { Contents, sessionRulesOf } from "../../../../../check/models/proof/code/kv/index.ts"
import {
  eq,
  FALSE,
  number,
  symbol,
  textOf,
  TRUE,
  valueOf,
  word
} from "../../../../../check/models/proof/logic/index.ts"
import { field, merge, record, setOf } from "../../../../../check/models/proof/symbolic/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { BeginEpoch } from "../../../../../src/kv/Epochs.ts"
import { apply, InitKV } from "../../../../../src/kv/Sessions.ts"
import * as Table from "../../../../../src/kv/Table.ts"
import { long } from "../../../../support/long.ts"

const read = (path) => readFileSync(new URL(`../../../../../${path}`, import.meta.url), "utf8")

const symbolic = (x) =>
  typeof x === "number" ? number(x) : typeof x === "string"
    ? word(x)
    : "sort" in x || "kind" in x
    ? x
    : record(Object.fromEntries(Object.entries(x).map(([name, part]) => [name, () => symbolic(part)])))

const tableOf = (table, row, otherwise) => ({
  kind: "function",
  domain: [setOf(Table.keys(table).map(number))],
  at: (n) => Table.entries(table).reduce((rest, [key, value]) => merge(eq(n, number(key)), row(value), rest), otherwise)
})
const response = (value) => symbol(`response.${value}`, [], "Id")
const sessionOf = (session) => symbolic({ ...session, replies: tableOf(session.replies, response, response("none")) })
const noSession = sessionOf({ timeout: 0, used: 0, first: 0, replies: Table.empty })
const stateOf = (kv) =>
  symbolic({
    time: kv.time,
    hasEpoch: kv.restored === undefined ? FALSE : TRUE,
    offset: kv.restored?.offset ?? 0,
    data: symbol("someData", [], Contents),
    ends: symbol("someEnds", [], Contents),
    sessions: tableOf(kv.sessions, sessionOf, noSession)
  })

const keysOf = (table, most) =>
  Array.from({ length: most }, (_, n) => n + 1).filter((n) => {
    const has = table.domain[0].has(number(n))
    expect([TRUE, FALSE]).toContain(has)
    return has === TRUE
  })

test("the translated apply yields the status, the time and the sessions that the running code yields", long, () => {
  const rules = sessionRulesOf({ read })
  const random = new Random(1)
  const statuses = new Set()
  let kv = InitKV
  for (let index = 1; index <= 60; index++) {
    if (index === 30) kv = BeginEpoch(kv, 29, 34)
    const live = Table.keys(kv.sessions)
    const operation = { op: "add", key: "k", value: "1" }
    const request = live.length === 0 || random.below(8) === 0 ? { type: "open", timeout: 2 + random.below(6) } : {
      type: "command",
      session: random.below(8) === 0 ? 1 : random.of(live),
      seq: 1 + random.below(4),
      first: 1 + random.below(3),
      operation
    }
    const entry = { time: kv.time + random.below(4) - 1, request }
    const translated = rules.apply(...[stateOf(kv), number(index), symbolic(entry)].map((x) => () => x))
    const real = apply(kv, index, entry)
    const sessions = field(field(translated, "kv"), "sessions")
    expect(textOf(field(field(translated, "reply"), "status"))).toBe(real.reply.status)
    expect(valueOf(field(field(translated, "kv"), "time"))).toBe(real.kv.time)
    expect(keysOf(sessions, index + 5)).toEqual(Table.keys(real.kv.sessions))
    for (const [id, session] of Table.entries(real.kv.sessions)) {
      const row = sessions.at(number(id))
      for (const name of ["timeout", "used", "first"]) expect(valueOf(field(row, name))).toBe(session[name])
      expect(keysOf(field(row, "replies"), 4)).toEqual(Table.keys(session.replies))
    }
    statuses.add(real.reply.status)
    kv = real.kv
  }
  expect([...statuses].toSorted()).toEqual(["OK", "OPENED", "SESSION_EXPIRED", "STALE"])
})

test.each([
  ["an assignment", "Math.max(s.first, command.first)", "(s.first = 0)", "assignment expression"],
  ["an unused clock", "const known =", "const now = Date.now()\n  const known =", "Date.now is not supported"],
  ["a field that may exist", 'operation.op === "get"', "operation.lives === undefined", "no field lives"],
  ["another measure", "seq, response, seq)", "seq, response, 0)", "a response by its number"],
  ["an early use of a constant", "const known =", "const x = before\n  const known =", "before its declaration"]
])("%s is refused with its line", (_, from, to, reason) => {
  const changed = read("src/kv/Sessions.ts").replace(from, to)
  const rules = sessionRulesOf({ read: (path) => path === "src/kv/Sessions.ts" ? changed : read(path) })
  const opened = apply(InitKV, 1, { time: 0, request: { type: "open", timeout: 5 } }).kv
  const first = { type: "command", session: 1, seq: 1, first: 1, operation: { op: "get", key: "k" } }
  const { kv } = apply(opened, 2, { time: 0, request: first })
  const request = { ...first, seq: symbol("anySeq", [], "Int") }
  expect(() => rules.apply(...[stateOf(kv), number(3), symbolic({ time: 0, request })].map((x) => () => x)))
    .toThrow(new RegExp(`^src/kv/Sessions.ts:1\\d\\d: .*${reason}`))
})

const editedSessions = (...pairs) => {
  const text = pairs.reduce((old, [from, to]) => {
    expect(old).toContain(from)
    return old.replace(from, to)
  }, read("src/kv/Sessions.ts"))
  return { read: (path) => path === "src/kv/Sessions.ts" ? text : read(path) }
}

const opening = (sources) =>
  sessionRulesOf(sources).apply(
    ...[stateOf(InitKV), number(7), symbolic({ time: 3, request: { type: "open", timeout: 5 } })].map((x) => () => x)
  )

test.each([
  ["an optional parameter", "entry: Stamped, again?: boolean)", "the TLA\\+ operator lacks"],
  ["a parameter with a default", "entry: Stamped, again = false)", "the TLA\\+ operator lacks"],
  ["a rest parameter", "entry: Stamped, ...more: boolean[])", "any number of arguments"],
  ["an entry that may be absent", "entry?: Stamped)", "may be absent"]
])("apply with %s is refused", (_, parameters, reason) => {
  expect(() => opening(editedSessions(["entry: Stamped)", parameters])))
    .toThrow(new RegExp(`^src/kv/Sessions.ts:1\\d\\d: .*${reason}`))
})

test.each([
  ["{ const { request: { timeout: t } } = entry; return t * 2 - 1 * t }"],
  ["{ function f(a, b = a + 1) { return b }; return f(1) + f(1, 5) }"],
  ["{ const { ends: e = 4, time = 9 } = { time: 0, sessions: 0 }; return e + time }"],
  ["{ if (!Table.get(kv.sessions, 1)) { return 1 } else { return 2 } }"],
  ["{ const n = 1; if (entry.time > 0) { const n = 2 } return n }"],
  ["{ if (entry.time > 5) return 1; else if (entry) return 2; return 3 }"]
])("the reader finds the result of %s", (body) => {
  const sources = editedSessions(
    ["entry.request.timeout)", "timeoutOf(now, entry))"],
    ["export const applyOn", `const timeoutOf = (kv, entry) => ${body}\nexport const applyOn`]
  )
  const timeoutOf = new Function("Table", `return (kv, entry) => ${body}`)(Table)
  const real = timeoutOf(InitKV, { time: 3, request: { timeout: 5 } })
  expect(valueOf(field(field(field(opening(sources), "kv"), "sessions").at(number(7)), "timeout"))).toBe(real)
})

test("a change of the trusted table is refused, and a change of its comments is not", () => {
  const edited = (from, to) => ({
    read: (path) => path === "src/kv/Table.ts" ? read(path).replace(from, to) : read(path)
  })
  expect(() => sessionRulesOf(edited(" < ", " <= ")).InitKV()).toThrow(/^src\/kv\/Table.ts:1: .*taken on trust/)
  expect(() => sessionRulesOf(edited("/**", "/** In other words:")).InitKV()).not.toThrow()
})
