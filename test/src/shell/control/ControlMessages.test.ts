// Goal: an unknown or malformed control message is dropped singly, and the messages of later releases are understood.
// Method: literal texts of each protocol, every damage to one of their fields, and a batch for a running dispatcher.
import * as Effect from "effect/Effect"
import { readFileSync } from "node:fs"
import { describe, expect, test } from "vitest"
import { controlMessages } from "../../../../src/shell/control/ControlMessages.ts"
import { GroupMembership } from "../../../../src/shell/GroupMembership.ts"
import { serveShards } from "../../../../src/shell/shards/Shards.ts"
import { DeadTasks, withOwnDeadTasks } from "../../../../src/wire/Tasks.ts"
import { Mail } from "../../../../src/shell/Transport.ts"
import { Inbox } from "../../../../src/shell/transport/Inboxes.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"

type Row = keyof typeof controlMessages

/** The rows that accept the text. */
const readersOf = (text: string): ReadonlyArray<string> =>
  Object.entries(controlMessages).flatMap(([name, { decode }]) => decode(text) === undefined ? [] : [name])

const migration = { from: 1, to: 2, arrival: { shard: 3, num: 4 } }
const opinion = (reply: object): object => ({ type: "opinion", ...migration, opinion: reply })
const expects = { type: "expects", copy: 1, offset: 0, readiness: { num: 1 } }
const call = { life: "a", call: 1 }
const request = (asked: object): object => ({ ...call, type: "request", channel: "c", patience: 5, request: asked })

/** The messages in JSON, each with its required fields only. */
const minimal: ReadonlyArray<readonly [Row, object]> = [
  ["readIndex", { question: "s2 0.1 7", term: 3 }],
  ["readIndex", { answers: "s2 0.1 7", index: 9 }],
  ["digests", { index: 1, format: "f", life: "a" }],
  ["sharding", { type: "configsAfter", num: 0, witnessed: 0 }],
  ["sharding", { type: "configs", configs: [{ num: 1, groups: [1], holder: [1, null] }] }],
  ["sharding", { type: "membersAfter", indices: {} }],
  ["sharding", { type: "members", groups: [["1", { configuration: { voters: [["s1"]], learners: [] }, index: 2 }]] }],
  ["sharding", { type: "claim", group: 1, num: 1, identity: 2 ** 47, inherited: false }],
  ["sharding", { type: "owner", group: 1, num: 1, owner: "unlisted" }],
  ["sharding", { type: "offer", ...migration, copy: 1 }],
  ["sharding", opinion({ type: "arrived" })],
  ["sharding", opinion(expects)],
  ["sharding", opinion({ type: "notYet" })],
  ["sharding", opinion({ type: "notLeader", leader: null })],
  ["forwarding", { ...call, type: "hello" }],
  ["forwarding", { ...call, type: "unknown" }],
  ["forwarding", { ...call, type: "welcome", channel: "c" }],
  ["forwarding", request({ type: "open", timeout: 0 })],
  ["forwarding", request({ type: "command", session: 1, seq: 1, first: 1, operation: "x" })],
  ["forwarding", { ...call, type: "answer", answer: { type: "replied", reply: { status: "STALE" } } }],
  ["forwarding", { ...call, type: "answer", answer: { type: "notLeader", leader: "s1" } }],
  ["forwarding", { ...call, type: "answer", answer: { type: "refused", reason: "full" } }]
]

const textOf = (row: Row, message: unknown): string =>
  controlMessages[row].prefix.replace("{", "") + JSON.stringify(message)

/** Each copy of the value in which one field, at any depth, is missing or has another type. */
const damaged = (value: unknown): ReadonlyArray<unknown> => {
  if (typeof value !== "object" || value === null) return [[[{}]]]
  if (Array.isArray(value))
    return [
      null,
      1,
      ...value.flatMap((item, n) => damaged(item).map((bad) => value.with(n, bad)))
    ]
  const fields = Object.entries(value)
  return [
    null,
    1,
    ...fields.flatMap(([key, field]) => [undefined, ...damaged(field)].map((bad) => ({ ...value, [key]: bad })))
  ]
}

describe.each(minimal)("the message of %s %j", (row, message) => {
  test("is read by its row alone, also with a field of a later release", () => {
    expect(readersOf(textOf(row, message))).toEqual([row])
    expect(readersOf(textOf(row, { ...message, later: [1] }))).toEqual([row])
  })

  test("is dropped if a field is missing or has another type, or if the text is cut off", () => {
    const text = textOf(row, message)
    const texts = [...damaged(message).map((bad) => textOf(row, bad)), ...Array.from(text, (_, n) => text.slice(0, n))]
    expect(texts.filter((bad) => readersOf(bad).length > 0)).toEqual([])
  })
})

test.each<[Row, string, unknown]>([
  ["group", `@controller {"vouch":[3,7]}`, { group: "controller", text: `{"vouch":[3,7]}` }],
  ["readIndex", `{"vouched":[3,7]}`, { type: "vouched", term: 3, round: 7 }],
  ["commitNotices", `{"commits":true}`, true],
  ["replayNotices", `{"replaying":false}`, false],
  ["surveys", "^?1:r ", { type: "question", round: "r", index: 0 }],
  ["surveys", "^?1:r 5 2:no later ", { type: "question", round: "r", index: 5, obstacle: "no" }],
  ["surveys", "^!1:r 2 1:c 0 ", { type: "report", round: "r", program: { version: 2, commands: "c" }, stored: 0 }],
  ["surveys", "^!1:r 2 1:c 1 later ", { type: "report", round: "r", program: { version: 2, commands: "c" }, stored: 1 }]
])("the row %s alone reads %s", (row, text, message) => {
  expect(readersOf(text)).toEqual([row])
  expect(controlMessages[row].decode(text)).toEqual(message)
})

test("the optional fields of a migration's reply reach the handler, also unknown ones", () => {
  const message = opinion({
    ...expects,
    readiness: { num: 1 },
    idle: true,
    echo: 0.5,
    later: { bytes: 1 }
  })
  expect(controlMessages.sharding.decode(JSON.stringify(message))).toEqual(message)
})

const junk: ReadonlyArray<string> = [
  "",
  "~load 3",
  "null",
  "[]",
  "3",
  "{}",
  "@",
  "@1",
  "#null",
  ">null",
  "^",
  "^?",
  "^!1:r ",
  "^%1:r ",
  "piece 1 2 x",
  `{"type":"load"}`,
  `{"type":"configs"}`,
  `{"type":"configsAfter","num":1,"witnessed":"x"}`,
  `{"question":"s2 0.1 7","term":"x"}`,
  `{"commits":1}`,
  JSON.stringify(opinion({ type: "later" }))
]

test.each(junk)("no row reads %j", (text) => {
  expect(readersOf(text)).toEqual([])
})

test("the manual lists each row with its prefix", () => {
  const page = readFileSync(new URL("../../../../docs/reference/formats.md", import.meta.url), "utf8")
  const section = page.split("### ").find((text) => text.startsWith("Control messages"))!
  expect(Array.from(section.matchAll(/^\| `(\w+)` \| `(.+?)` \|/gm), ([, name, prefix]) => [name, prefix]))
    .toEqual(Object.entries(controlMessages).map(([name, { prefix }]) => [name, prefix.trimEnd()]))
})

describe("a sharded server replies to the requests around and after", () => {
  const sharing = { shards: 2, groups: new Map([[1, ["s1"]]]), controller: ["s1"] }
  const poll = `{"type":"configsAfter","num":0,"witnessed":0}`

  /** The number of replies to three polls, two of them in one batch with `texts`, and the tasks that have died. */
  const outcomeOf = (texts: ReadonlyArray<string>, roster?: GroupMembership) =>
    runVirtually(withOwnDeadTasks(Effect.gen(function*() {
      const inbox = new Inbox()
      let replies = 0
      const mail = Mail.of({ post: (dest) => void (dest === "s2" && replies++), listen: inbox.listen })
      yield* Effect.provideService(serveShards({ sharing, ...roster && { roster } }), Mail, mail)
      for (const batch of [[poll, ...texts, poll], [poll]]) {
        for (const text of batch) inbox.put({ source: "s2", text })
        yield* Effect.sleep(100)
      }
      return { replies, dead: [...yield* DeadTasks] }
    })))

  test("unknown and malformed messages", () => {
    const malformed = minimal.flatMap(([row, message]) => damaged(message).map((bad) => textOf(row, bad)))
    expect(outcomeOf([...junk, ...malformed])).toEqual({ replies: 3, dead: [] })
  })

  test("a message whose handler throws", () => {
    const roster = Object.assign(new GroupMembership(sharing), {
      after: (): never => {
        throw new TypeError("a bug")
      }
    })
    expect(outcomeOf([`{"type":"membersAfter","indices":{}}`], roster))
      .toEqual({ replies: 3, dead: ["handling of a shard message"] })
  })
})
