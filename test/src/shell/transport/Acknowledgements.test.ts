// Goal: a welcome reports only what a follower had saved before its present start, and always fits its frame.
import { expect, test } from "vitest"
import type { AppendEntriesResponse } from "../../../../src/raft/Message.ts"
import type { Acknowledged } from "../../../../src/shell/identity/IdentityService.ts"
import type { Parcel } from "../../../../src/shell/Transport.ts"
import { Acknowledgements } from "../../../../src/shell/transport/Acknowledgements.ts"
import { decodeAnswer, encodeWelcome, longestHello } from "../../../../src/shell/transport/Handshake.ts"

const reply = (term: number, matchIndex: number, success = true): Parcel => {
  const rest = { rejectedIndex: 0, conflictTerm: 0, conflictIndex: 0 }
  const message = { type: "AppendEntriesResponse", source: "s2", dest: "s1", term, success, matchIndex, ...rest }
  return { number: 1, position: 1, message: message as AppendEntriesResponse }
}

test("a follower is told its latest acknowledgement in each group, as of its start", () => {
  const known = new Acknowledgements()
  expect(known.welcome("s2", 1)).toEqual([])
  for (const parcel of [reply(1, 9), reply(2, 5), reply(2, 4), reply(1, 10), reply(3, 0, false)]) known.record(parcel)
  known.record({ ...reply(1, 7), group: "1" })
  expect(known.welcome("s2", 1)).toEqual([])
  const earlier = [["default", { term: 2, index: 5 }], ["1", { term: 1, index: 7 }]]
  expect(known.welcome("s2", 2)).toEqual(earlier)
  known.record(reply(2, 6))
  expect(known.welcome("s2", 2)).toEqual(earlier)
  expect(known.welcome("s2.2", 3)).toEqual([])
})

const disk = { disk: "A".repeat(800), starts: 200, blank: false }

test("a welcome has as many groups as fit", () => {
  const all: Acknowledged = Array.from({ length: 500 }, (_, n) => [String(n), { term: 12, index: 2 ** 40 + n }])
  const text = encodeWelcome(disk, all)
  expect(text.length).toBeLessThanOrEqual(longestHello)
  const { acknowledged = [] } = decodeAnswer(Buffer.from(text)) as { acknowledged?: Acknowledged }
  expect(acknowledged.length).toBeGreaterThan(100)
  expect(acknowledged).toEqual(all.slice(0, acknowledged.length))
})

test("malformed acknowledgements are ignored", () => {
  const rows = [["1", 2, 3], ["1", "2", 3], ["1", 2], [1, 2, 3], null, ["1", 2, 0.5]]
  const answer = (acknowledged: unknown): unknown =>
    decodeAnswer(Buffer.from(JSON.stringify({ ...JSON.parse(encodeWelcome(disk)), acknowledged })))
  expect(answer(rows)).toHaveProperty("acknowledged", [["1", { term: 2, index: 3 }]])
  expect(answer("all")).not.toHaveProperty("acknowledged")
})
