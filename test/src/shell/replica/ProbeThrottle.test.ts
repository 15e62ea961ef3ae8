// Goal: a large batch is on its way once, and is sent again if it is lost. Method: heartbeats that repeat what was asked.
import { expect, test } from "vitest"
import type { Parcel } from "../../../../src/shell/Transport.ts"
import { ProbeThrottle } from "../../../../src/shell/replica/ProbeThrottle.ts"
import { append } from "../transport/transports.ts"

const megabyte = 2 ** 20
const ask = (questions: ProbeThrottle, parcel: Parcel, isHeartbeat = true) =>
  questions.leave([parcel], () => isHeartbeat).length
/** Of so many heartbeats in a row, those at which it leaves. */
const beats = (count: number, questions: ProbeThrottle, parcel: Parcel) =>
  Array.from({ length: count }, (_, n) => n).filter(() => ask(questions, parcel) === 1)

test("the more it has, the fewer heartbeats repeat it", () => {
  expect(beats(8, new ProbeThrottle(), append("s1", "s2", 1, 1000))).toEqual([0, 1, 2, 3, 4, 5, 6, 7])
  expect(beats(12, new ProbeThrottle(), append("s1", "s2", 1, megabyte))).toEqual([0, 5, 10])
  expect(beats(70, new ProbeThrottle(), append("s1", "s2", 1, 8 * megabyte))).toEqual([0, 33, 66])
})

test("whatever isn't a repetition leaves at once", () => {
  const questions = new ProbeThrottle()
  const first = append("s1", "s2", 1, megabyte)
  expect(ask(questions, first)).toBe(1)
  expect(ask(questions, first)).toBe(0)
  // The follower has said that it lacks it; another follower; another batch, and the first one again.
  expect(ask(questions, first, false)).toBe(1)
  expect(ask(questions, append("s1", "s3", 1, megabyte))).toBe(1)
  const other = { ...first, message: { ...first.message, prevLogIndex: 9 } as Parcel["message"] }
  expect(ask(questions, other)).toBe(1)
  expect(ask(questions, first)).toBe(1)
})
