// Goal: what servers send is let in as it was, and nothing else. Method: messages of random runs of the rules, as they
// are, and with one thing in them altered.
import { describe, expect, test } from "vitest"
import type { Message } from "../../../../src/raft/Message.ts"
import { pack } from "../../../../src/shell/Packed.ts"
import { decodeParcels, encodeParcels } from "../../../../src/shell/transport/Parcels.ts"
import { sentParcels } from "./messages.ts"

const members = ["s1", "s2", "s3"]
const way = { source: "s1", dest: "s2" }

const decode = (text: string) => decodeParcels(way, Buffer.from(text))
/** Whether a message with such a head is let in. The texts beside it are an entry's value, or two pieces of a snapshot. */
const letIn = (head: Record<string, unknown>) => {
  const texts = head["type"] === "AppendEntriesRequest" ? ["x"] : head["type"] === "InstallSnapshotRequest" ? ["a", "b"] : []
  return typeof decodeParcels(way, pack([[1, 1, head]], texts)) !== "string"
}

const envelope = { source: "s1", dest: "s2", term: 5 }
const entry = { term: 4, type: "command", value: "x" } as const
const append: Message = {
  type: "AppendEntriesRequest",
  ...envelope,
  prevLogIndex: 3,
  prevLogTerm: 2,
  entries: [entry],
  leaderCommit: 9
}
const appended: Message = {
  type: "AppendEntriesResponse",
  ...envelope,
  success: true,
  matchIndex: 4,
  rejectedIndex: 0,
  conflictTerm: 0,
  conflictIndex: 0
}
const conflict: Message = {
  ...appended,
  success: false,
  matchIndex: 0,
  rejectedIndex: 7,
  conflictTerm: 2,
  conflictIndex: 5
}
const vote: Message = { type: "RequestVoteRequest", ...envelope, lastLogIndex: 3, lastLogTerm: 4 }
const voted: Message = { type: "RequestVoteResponse", ...envelope, voteGranted: true }
const install: Message = {
  type: "InstallSnapshotRequest",
  ...envelope,
  lastIncludedIndex: 3,
  lastIncludedTerm: 2,
  members,
  offset: 0,
  data: ["a", "b"],
  done: true
}
const installed: Message = { type: "InstallSnapshotResponse", ...envelope, lastIncludedIndex: 3, offset: 0, done: true }

const joint = { voters: [["s1", "s2"], ["s2", "s4"]], learners: ["s3"] }
const learning = { voters: [["s1", "s2"]], learners: ["s3"], places: { s3: "there" } }

test("what the rules send comes through as it was", () => {
  const parcels = sentParcels(60, 1)
  const types = new Set<string>()
  for (const parcel of parcels) {
    const { dest, source, type } = parcel.message
    types.add(type)
    expect(decodeParcels({ source, dest }, encodeParcels([parcel]))).toEqual([parcel])
  }
  expect([...types].sort()).toEqual([
    "AppendEntriesRequest",
    "AppendEntriesResponse",
    "InstallSnapshotRequest",
    "InstallSnapshotResponse",
    "PreVoteRequest",
    "PreVoteResponse",
    "RequestVoteRequest",
    "RequestVoteResponse"
  ])
})

test("many in one frame, in their order", () => {
  const parcels = [vote, append, voted].map((message, n) => ({ number: n + 1, position: 1, message }))
  expect(decodeParcels(way, encodeParcels(parcels))).toEqual(parcels)
})

test("of several groups in one frame; the default one isn't named", () => {
  const parcels = [undefined, "orders", "g2", undefined].map((group) => ({
    ...group === undefined ? {} : { group },
    number: 1,
    position: 1,
    message: vote
  }))
  expect(decodeParcels(way, encodeParcels(parcels))).toEqual(parcels)
  for (const group of ["default", "", "Orders", "../x", null, 1, "g".repeat(64)]) {
    expect(decode(JSON.stringify([[1, 1, vote, group]]))).toBe("malformed frame: item 1 of 1 is not a valid message")
  }
})

describe("when members change,", () => {
  const configure = (value: string): Message => ({ ...append, entries: [{ term: 4, type: "configuration", value }] })
  const read = (message: Message) => decodeParcels(way, encodeParcels([{ number: 1, position: 1, message }]))
  const all: ReadonlyArray<Message> = [
    configure(JSON.stringify(joint)),
    { ...install, members: ["s1", "s2", "s3"], configuration: learning },
    { type: "TimeoutNowRequest", ...envelope },
    { ...append, round: 3 },
    { ...appended, round: 3 },
    { ...installed, round: 3 },
    { ...vote, transfer: true }
  ]

  test("all that is said of it comes through", () => {
    for (const message of all) expect(read(message)).toEqual([{ number: 1, position: 1, message }])
  })

  test.each(["", "null", "{}", `{"voters":[],"learners":[]}`, `{"voters":[[]],"learners":[]}`, `{"voters":[["s2","s1"]],"learners":[]}`,
    `{"voters":[["s1"],["s2"],["s3"]],"learners":[]}`, `{"voters":[["s1"]]}`])("an entry isn't a configuration with %j", (value) =>
    expect(read(configure(value))).toBe("malformed frame: item 1 of 1 is not a valid message"))
})

test("any text in an entry or in a piece of a snapshot", () => {
  const text = Array.from({ length: 256 }, (_, code) => String.fromCharCode(code)).join("") + "€😀\ud800"
  for (const message of [{ ...append, entries: [{ ...entry, value: text }] }, { ...install, data: [text, ""] }]) {
    const parcel = { number: 1, position: 1, message }
    expect(decodeParcels(way, encodeParcels([parcel]))).toEqual([parcel])
  }
})

test("fields that no message has are left out", () => {
  const more = { ...voted, also: 1 }
  expect(decode(JSON.stringify([[1, 1, more]]))).toEqual([{ number: 1, position: 1, message: voted }])
})

describe("let in as it is, and refused with", () => {
  const cases: ReadonlyArray<readonly [head: Record<string, unknown>, Record<string, ReadonlyArray<unknown>>]> = [
    [{ ...append, entries: [[4, 1]] }, {
      type: ["AppendEntries", "toString", 1],
      source: ["s3", "s2", undefined],
      dest: ["s1", "s4"],
      term: [3, 0, -1, 5.5, "5", null, 2 ** 53],
      prevLogIndex: [0, -1, "3", 2 ** 53],
      prevLogTerm: [0, 6, 5],
      leaderCommit: [-1, null, 0.5],
      entries: [
        null,
        {},
        "",
        [null],
        [],
        [[1, 1]],
        [[6, 1]],
        [[0, 1]],
        [[4, 1], [3, 0, "noop"]],
        [[4, 1, "noop"]],
        [[4, 1], [4, 0, "config"]],
        [[4, 0]],
        [[4, 2]],
        [[4, 1, 0]],
        [[4, "1"]],
        [[4, -1]],
        [[4]],
        [entry]
      ]
    }],
    [{ ...append, entries: [[4, 1]], round: 7 }, { round: [0, -1, 0.5, "7", null] }],
    [{ ...appended, round: 7 }, { round: [0, null] }],
    [{ ...vote, transfer: true }, { transfer: [false, 1, null] }],
    [{ type: "TimeoutNowRequest", ...envelope }, { term: [0, null], source: ["s3"] }],
    [{ ...appended }, { success: [false, 1], matchIndex: [-1], rejectedIndex: [1], conflictTerm: [1], conflictIndex: [1] }],
    [{ ...conflict }, { success: [true], matchIndex: [1], rejectedIndex: [4, "7"], conflictTerm: [-1], conflictIndex: [8] }],
    [{ ...vote }, { term: [0, 3], lastLogIndex: [0, -1], lastLogTerm: [0, 6, null] }],
    [{ ...vote, type: "PreVoteRequest" }, { term: [0, 3], lastLogIndex: [0], lastLogTerm: [6] }],
    [{ ...voted }, { voteGranted: [1, "true", null, undefined], term: [0] }],
    [{ ...voted, type: "PreVoteResponse" }, { voteGranted: [undefined], term: [-1] }],
    [{ ...install, data: [1, 1] }, {
      lastIncludedIndex: [0, -3],
      lastIncludedTerm: [0, 6],
      members: [[], ["s2", "s1", "s3"], ["s1", "s1"], ["s1", "S2"], ["s1", "s2.x"], "s1", null],
      configuration: [null, {}, joint, { ...learning, learners: ["s3", "s2"] }, { ...learning, places: { s4: "" } }, { ...learning, places: { s1: 1 } }],
      offset: [-1, "0"],
      data: [null, 2, "ab", [1], [1, 2], [1, 1, 1], ["a", "b"], [1, null], [1, -1]],
      done: [0]
    }],
    [{ ...installed }, { lastIncludedIndex: [-1], offset: [0.5], done: [null], term: [0] }]
  ]
  for (const [message, fields] of cases) {
    for (const [field, values] of Object.entries(fields)) {
      test(`${String(message["type"])}.${field}: ${values.map((value) => JSON.stringify(value)).join(" or ").slice(0, 80)}`, () => {
        expect(letIn({ ...message })).toBe(true)
        for (const value of values) expect(letIn({ ...message, [field]: value }), JSON.stringify(value)).toBe(false)
      })
    }
  }

  test("a term 0, where there is one before the first campaign", () => {
    expect(letIn({ ...vote, type: "PreVoteRequest", term: 0, lastLogIndex: 0, lastLogTerm: 0 })).toBe(true)
    expect(letIn({ ...vote, term: 0, lastLogIndex: 0, lastLogTerm: 0 })).toBe(false)
  })
})

describe("not parcels", () => {
  const nested = `${"[".repeat(100_000)}${"]".repeat(100_000)}`
  test.each([
    ["not JSON", "[[1,1,"],
    ["not JSON", ""],
    ["malformed frame: no messages", "{}"],
    ["malformed frame: no messages", "[]"],
    ["malformed frame: item 1 of 1 is not a valid message", "[1]"],
    ["malformed frame: item 1 of 1 is not a valid message", JSON.stringify([[0, 1, voted]])],
    ["malformed frame: item 1 of 1 is not a valid message", JSON.stringify([[1, 0, voted]])],
    ["malformed frame: item 1 of 1 is not a valid message", JSON.stringify([[1, 1, voted, 1]])],
    ["malformed frame: item 2 of 2 is not a valid message", JSON.stringify([[1, 1, voted], [1, 2, null]])],
    ["malformed frame: item 1 of 1 is not a valid message", nested]
  ])("%s: %.40s", (reason, text) => expect(decode(text)).toBe(reason))

  test("a damaged name, which would come through as another one", () => {
    const bytes = encodeParcels([{ number: 1, position: 1, message: append }])
    bytes[bytes.indexOf(`"s1"`) + 1] = 0xff
    expect(decodeParcels(way, bytes)).toBe("not UTF-8")
  })

  test("texts that are cut short, of no known width, or belong to nothing", () => {
    const bytes = encodeParcels([{ number: 1, position: 1, message: append }])
    expect(decodeParcels(way, bytes.subarray(0, -1))).toBe("malformed frame: item 1 of 1 is not a valid message")
    expect(decodeParcels(way, Buffer.concat([bytes, Buffer.from("x")]))).toBe("malformed frame: extra bytes after the messages")
    bytes[bytes.indexOf("\n") + 1] = 3
    expect(decodeParcels(way, bytes)).toBe("unknown character width")
  })
})

describe("the origin of a request", () => {
  test.each([append, vote, install])("arrives with its $type, also in a group", (message) => {
    const parcel = { number: 1, position: 1, message, origin: members }
    for (const sent of [parcel, { ...parcel, group: "7" }]) expect(decodeParcels(way, encodeParcels([sent]))).toEqual([sent])
  })

  test.each([["s1"], [["s2", "s1"]], [["s1\nx"]], [null]])("is refused if it is %j", (origin) => {
    expect(letIn({ ...vote, origin: members })).toBe(true)
    expect(letIn({ ...vote, origin })).toBe(false)
  })
})
