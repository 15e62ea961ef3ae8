/**
 * The TypeScript that the proof reads. Each example is the body of a function of a server `s`. The reader must agree
 * with Node on the accepted ones, and refuse the others. An import may be named, renamed or `* as`.
 */
import { describe, expect, it } from "vitest"
import { solver, withoutSolver } from "../solver.ts"
import { formulaOf, verdicts, withBody } from "./compared.ts"
import { refusalOf } from "./edited.ts"

const page = "docs/internals/changing-a-rule.md"

const accepted = [
  [
    "`function`, arrow functions",
    "{ function next(n) { return n + 1 } const one = function () { return 1 }; return next(one()) === 2 }"
  ],
  [
    "default and missing arguments",
    "{ const f = (a, b = a + 1, c) => b + (c ?? 0); return f(1) === 2 && f(1, 5, 1) === 6 }"
  ],
  ["object patterns", "{ const { currentTerm: now, log: { lastIncludedIndex } } = s; return now < lastIncludedIndex }"],
  [
    "patterns in parameters",
    "{ const f = ({ term, step = 1 }) => term + step; return f({ term: s.currentTerm }) === 4 }"
  ],
  [
    "array patterns",
    '{ const [a, , c, d = "z"] = s.data; const [, ...rest] = s.data; return c === rest[1] && d !== a }'
  ],
  ["the rest of an object", '{ const { role, ...rest } = s; return { role: "follower", ...rest }.role !== role }'],
  ["`+`, `-`, `*` with a constant", "s.currentTerm * 2 + -3 * s.currentTerm === -s.currentTerm"],
  ["`Math.min`, `Math.max`", "Math.max(s.currentTerm, Math.min(9, 5)) === 5"],
  [
    "`&&`, `||`, `!`, `?:`, truthiness",
    "!!s.currentTerm && !(s.currentTerm - 3) && (s.matchIndex[s.votedFor] || 7) === 7"
  ],
  [
    "`null`, `undefined`, `??`, `== null`",
    "{ const n = s.currentTerm > 3 ? 1 : null; return n == null && n !== undefined && (n ?? 2) === 2 }"
  ],
  [
    "`?.` on fields",
    "{ const step = s.currentTerm > 3 ? { server: s } : undefined; return step?.server.role === undefined }"
  ],
  [
    "object spread, also of a step",
    '{ const step = s.currentTerm > 0 ? { server: s, sends: [] } : undefined; return !step || { ...step, server: { ...step.server, role: "follower" } }.server.role === "leader" }'
  ],
  [
    "conditional spread",
    '({ ...s, ...(s.currentTerm > 3 ? { role: "a" } : {}), ...(s.currentTerm > 0 && { currentTerm: 0 }) }).currentTerm === 0'
  ],
  [
    "`if`, `else`, early `return`, `let`",
    "{ let n; if (s.currentTerm > 5) return false; else if (s.currentTerm > 2) n = 1; else n = 2; n += 3; return n === 4 }"
  ],
  [
    "`switch`",
    "{ let n = 0; switch (s.currentTerm) { case 2: case 3: n++; case 4: n++; break; default: n = 9 } return n === 2 }"
  ],
  ["`throw`", '{ if (s.currentTerm < 0) throw new Error("no term"); return s.currentTerm === 3 }'],
  [
    "tables: rows, `in`, `Object.keys`",
    "s.id in s.matchIndex && !Object.keys({ ...s.matchIndex, [s.id]: 2 }).includes(s.votedFor)"
  ],
  [
    "filling a new object or array",
    "{ const t = { ...s.matchIndex }; const ids = []; t[s.id] += 1; if (s.currentTerm > 0) ids.push(s.id); return t[s.id] === 2 && ids.includes(s.id) }"
  ],
  [
    "`includes`, `filter`, `every`, `some`",
    's.members.filter((j) => j !== s.id).some((j) => j === s.votedFor) && ["leader"].includes(s.role)'
  ],
  [
    "`map`, `sort`, `toSorted`, `find` of a number",
    "s.members.map((j) => s.currentTerm).sort().find((n) => n > 0) === 3"
  ],
  [
    "a callback that gets records, such as messages",
    "[{ n: 1 }, { n: 2 }].map((m) => ({ ...m, n: m.n + s.currentTerm })).some((m) => m.n === 5)"
  ],
  [
    "array spread, `concat`, `new Set`",
    "[...new Set([...s.members, s.id])].toSorted().concat([]).length * 2 > s.members.length"
  ],
  [
    "a majority",
    "{ const n = s.members.filter((j) => j === s.id).length; return n > s.members.length / 2 || n >= Math.floor(s.members.length / 2) + 1 }"
  ],
  ["an empty list", "s.members.length > 0 && s.members.length !== 0 && !s.members.filter((j) => false).length"],
  [
    "entries and chunks: index, `length`, `slice`",
    "s.data.slice(1, -1).length === 1 && s.data[s.currentTerm] === undefined"
  ],
  ["`while` that counts to a bound", "{ let k = 0; while (k < 9 && k < s.currentTerm) k++; return k === 3 }"],
  [
    "`for … of` servers, to set row `j` or to push",
    "{ const t = {}; for (const j of s.members) { if (j === s.id) continue; t[j] = 1 } return s.id in t }"
  ]
]

const refused = [
  ["a change of a value that the function did not create", "{ s.members.push(s.id); return true }"],
  [
    "a change of a new value after its first use",
    "{ const ids = []; const same = ids; ids.push(s.id); return same.length === 0 }"
  ],
  [
    "an assignment to a parameter, or to a `let` that an inner function uses",
    "{ let n = 0; const f = () => n; n++; return f() === 0 }"
  ],
  ["`var`, `try`, `async`, generators, classes, getters, recursion", "{ try { return true } finally {} }"],
  [
    "`this`, `arguments`, rest parameters, spread arguments",
    "{ function f() { return arguments.length } return f(1) === 1 }"
  ],
  ["a local function before its declaration", "{ return f(); function f() { return true } }"],
  ["other loops, `forEach`, `reduce`", "{ for (let k = 0; k < 1; k++) return true; return false }"],
  ["the index in a callback", "s.members.every((j, n) => n >= 0)"],
  ["`find`, or `===` on objects, in a callback that gets records", "[{ log: s.data }].every((m) => m.log === s.data)"],
  ["the order of a list of servers", "s.members[0] === s.id"],
  ["any other count of servers", "s.members.length > 1"],
  ["`/`, `%`, fractions, a product of two variables", "s.currentTerm / 2 > 1"],
  ["operations on strings, other than `===`", 's.role + "s" === "leaders"'],
  ["the id of a server as a condition", "!s.votedFor"],
  ["a call after `?.`", "s.members?.includes(s.id)"],
  ["an optional field without its usual default", "s.settings.lease > 0"],
  ["a field that the specification lacks, such as `pages` or `places`", "s.log.pages.length === 0"],
  ["a default before the spread of an object that may have such a field", "({ eager: false, ...s.settings }).eager"],
  ["other globals", "Date.now() > 0"]
]

describe.skipIf(!solver)(`the reader${withoutSolver}`, () => {
  it.each(accepted)("accepts %s", async (_, body) => {
    expect(await verdicts(body)).toEqual({ same: "sat", other: "unsat" })
  })
})

it.each(refused)("a refusal names its line and the page: %s", (_, body) => {
  const { file, lines, sources } = withBody(body)
  expect(refusalOf(() => formulaOf(sources)))
    .toMatchObject({ file, line: lines[0], reason: expect.stringContaining(page) })
})
