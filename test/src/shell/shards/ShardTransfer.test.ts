// Goal: the sender of a shard retransmits in time, and begins no round while chunks are unacknowledged.
// Method: one transfer, with scripted replies and times.
import { expect, test } from "vitest"
import * as Table from "../../../../src/kv/Table.ts"
import { InitShard } from "../../../../src/shards/Group.ts"
import type { Departure } from "../../../../src/shards/Group.ts"
import { Pacer } from "../../../../src/shell/shards/Pacer.ts"
import { RetransmissionTimeout } from "../../../../src/shell/shards/RetransmissionTimeout.ts"
import { ShardTransfer } from "../../../../src/shell/shards/ShardTransfer.ts"

/** A shard of four keys, each of which fills a chunk. */
const departure = (frozen: boolean, letter = "x"): Departure => {
  const data = Table.tableOf(["a", "b", "c", "d"].map((key) => [key, letter.repeat(100)] as const))
  return { shard: 1, num: 2, dest: 2, content: { ...InitShard, kv: { ...InitShard.kv, data } }, frozen }
}

const expects = (offset: number, idle = true, copy = 2) => ({
  type: "expects" as const,
  copy,
  offset,
  readiness: { num: 2 },
  idle
})

/** A transfer whose target reported at time 0 that it has no chunk. */
const started = (frozen: boolean): ShardTransfer => {
  const transfer = new ShardTransfer(departure(frozen), 2, {
    encode: ({ offset }) => String(offset),
    pacer: new Pacer({ idleSinceNow: () => () => true }),
    timeout: new RetransmissionTimeout(),
    pieceSize: 100
  })
  expect(transfer.offer(0)).toBe(true)
  transfer.hear(0, expects(0))
  return transfer
}

/** The offsets of all chunks that are due. */
const sent = (transfer: ShardTransfer, now: number): ReadonlyArray<number> => {
  const text = transfer.next(now)
  return text === undefined ? [] : [Number(text), ...sent(transfer, now)]
}

test("a pause follows a chunk that delayed clients, in proportion to the chunk's time and up to a limit", () => {
  const transfer = started(false)
  expect(transfer.next(0)).toBe("0")
  transfer.hear(10, expects(1, false))
  expect([transfer.next(99), transfer.next(100)]).toEqual([undefined, "1"])
  transfer.hear(120, expects(2, true))
  expect(transfer.next(120)).toBe("2")
  transfer.hear(160, expects(3, false))
  expect([transfer.next(409), transfer.next(410)]).toEqual([undefined, "3"])
})

test("a frozen shard is copied without pauses", () => {
  const transfer = started(true)
  expect(transfer.next(0)).toBe("0")
  transfer.hear(10, expects(1, false))
  expect(sent(transfer, 10)).toEqual([1, 2, 3])
})

test("a round begins only when the previous round is acknowledged, except for the last round", () => {
  const transfer = started(false)
  expect(sent(transfer, 0)).toEqual([0, 1, 2, 3])
  transfer.departure = departure(false, "y")
  transfer.hear(5, expects(3))
  expect(sent(transfer, 5)).toEqual([])
  transfer.hear(6, expects(4))
  expect(sent(transfer, 6)).toEqual([4, 5, 6, 7])
  transfer.departure = departure(true, "z")
  expect(sent(transfer, 7)).toEqual([8, 9, 10, 11])
})

test("a transfer stays ready for the freeze while further rounds are copied", () => {
  const transfer = started(false)
  sent(transfer, 0)
  expect(transfer.isNear).toBe(false)
  for (const [round, letter] of ["y", "z", "w"].entries()) {
    transfer.departure = departure(false, letter)
    transfer.hear(1000 * round, expects(4 * (round + 1)))
    expect(sent(transfer, 1000 * round)).toHaveLength(4)
    expect(transfer.isNear).toBe(true)
  }
})

test("duplicate and stale replies do not delay the probe, and its reply triggers the retransmission", () => {
  const transfer = started(true)
  sent(transfer, 0)
  transfer.hear(20, expects(1))
  for (const reply of [expects(1), expects(0), expects(3, true, 1)]) transfer.hear(70, reply)
  expect([transfer.dueAfter(70), transfer.expire(79), sent(transfer, 79)]).toEqual([80, false, []])
  expect([transfer.expire(80), transfer.offer(80), transfer.offer(81)]).toEqual([true, true, false])
  // The probe is lost, too.
  expect([transfer.expire(169), transfer.expire(170), transfer.offer(170)]).toEqual([false, true, true])
  transfer.hear(172, expects(1))
  expect(sent(transfer, 172)).toEqual([1, 2, 3])
})

test("a late acknowledgement after a timeout triggers no retransmission", () => {
  const transfer = started(true)
  sent(transfer, 0)
  expect([transfer.expire(60), transfer.offer(60)]).toEqual([true, true])
  transfer.hear(65, expects(1))
  transfer.hear(66, expects(1))
  expect(sent(transfer, 66)).toEqual([])
})

test("the timeout follows the round trip, within bounds", () => {
  const timeout = new RetransmissionTimeout()
  const after = (roundTripMs: number): number => {
    for (let n = 0; n < 50; n++) timeout.sample(roundTripMs)
    return Math.round(timeout.after(0))
  }
  expect([after(1), after(200), after(5000), after(30)]).toEqual([40, 600, 1000, 90])
})
