import { expect, test } from "vitest"
import { parseOutcome, parseTraits } from "../../../../../check/tools/driver/adapter/parseReply.ts"

const state = { term: 1, leader: false, commit: 0, log: [] }
const traits = { electionTimeoutMs: 300, heartbeatMs: 50, transport: "calls", restart: false }

test.for(
  [
    ["the reply is null", null],
    ["state is missing", {}],
    ['state.term is "1"', { state: { ...state, term: "1" } }],
    ["state.vote is 4, and must be a server's number, 1 to 3", { state: { ...state, vote: 4 } }],
    ["state.leader is missing", { state: { ...state, leader: undefined } }],
    ["state.commit is -1", { state: { ...state, commit: -1 } }],
    ["state.log is missing", { state: { ...state, log: undefined } }],
    ["state.log[1] is [1,0]", { state: { ...state, log: [[1, 1], [1, 0]] } }],
    ["state.snapshot is [0,1]", { state: { ...state, snapshot: [0, 1] } }],
    ["(to) of a message is 0", { state, sent: [{ id: 1, to: 0 }] }],
    ["the id of a message is missing", { state, sent: [{ to: 1 }] }],
    ["applied[0] is [0,1]", { state, applied: [[0, 1]] }],
    ["acked is 5", { state, acked: 5 }]
  ] as const
)("a reply is refused because %s", ([text, reply]) => {
  expect(() => parseOutcome(reply, 3)).toThrow(text)
})

test("Go's zero values stand for absent fields", () => {
  const reply = { state: { ...state, vote: 0, log: null, snapshot: null }, sent: null, acked: null, error: "" }
  expect(parseOutcome(reply, 3))
    .toEqual({ state: { ...state, vote: null, snapshot: [0, 0] }, sent: [], applied: [], acked: [] })
})

test("an outcome keeps its log when the adapter reuses its arrays", () => {
  const entry = [1, 5]
  const outcome = parseOutcome({ state: { ...state, log: [entry] } }, 3)
  entry[1] = 6
  expect(outcome.state?.log).toEqual([[1, 5]])
})

test("traits have defaults, and wrong ones are named", () => {
  expect(parseTraits({ traits }))
    .toEqual({ ...traits, stickyMs: 0, compact: false, deterministic: true })
  expect(() => parseTraits({ state })).toThrow("traits is missing")
  expect(() => parseTraits({ error: "no disk" })).toThrow("no disk")
  expect(() => parseTraits({ traits: { ...traits, transport: "tcp" } })).toThrow("one of datagrams, connections, calls")
  expect(() => parseTraits({ traits: { ...traits, heartbeatMs: 0 } })).toThrow("traits.heartbeatMs is 0")
})

test.for<unknown>([
  { level: "info", msg: "became leader" },
  { level: "info", state: "leader" },
  { level: "warn", error: "timeout" },
  { msg: "flushed", sent: 3 },
  {},
  [["info"]],
  "leader",
  7
])("the line %j is quoted as no reply", (line) => {
  for (const parse of [() => parseOutcome(line, 3), () => parseTraits(line)]) {
    expect(parse).toThrow(JSON.stringify(line))
    expect(parse).toThrow(/logs belong on stderr$/)
  }
})

test("a quoted line is short, and has no control characters", () => {
  const line = { msg: `\u001B[2J\u009B\u202E\u2028${"x".repeat(10_000)}` }
  expect(() => parseOutcome(line, 3)).toThrow(/^[ -~…]{100,250}$/)
  expect(() => parseOutcome(JSON.parse("[".repeat(100_000) + "]".repeat(100_000)), 3)).toThrow("logs belong on stderr")
})

test("a reply that lacks a field is not taken for a log", () => {
  expect(() => parseOutcome({ sent: [] }, 3)).toThrow(/^state is missing, and must be a JSON object$/)
  expect(() => parseOutcome({ state: { ...state, leader: undefined }, debug: 1 }, 3))
    .toThrow(/^state.leader is missing, and must be true or false$/)
})
