// Goal: a send queue is bounded in bytes, and sends nothing useless. Method: a peer that reads and acknowledges on demand.
import { Writable } from "node:stream"
import { setImmediate as turn } from "node:timers/promises"
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import { expect, test } from "vitest"
import { Replicate } from "../../../../src/raft/Replication.ts"
import { InitServer, replaceAfter } from "../../../../src/raft/Server.ts"
import { ByteBudget } from "../../../../src/shell/Budget.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { largestWindow } from "../../../../src/shell/Configuration.ts"
import type { Parcel } from "../../../../src/shell/Transport.ts"
import { usualSliceSizes } from "../../../../src/shell/SliceSizes.ts"
import { isFragment, Reassembler } from "../../../../src/shell/transport/Fragments.ts"
import { FrameSplitter, longestFrame } from "../../../../src/shell/transport/Frames.ts"
import { decodeParcels } from "../../../../src/shell/transport/Parcels.ts"
import { sendLimits, SendQueue } from "../../../../src/shell/transport/SendQueue.ts"
import { long } from "../../../support/long.ts"
import { append, vote } from "./transports.ts"

const { fragmentBytes } = usualSliceSizes

const mebibyte = 2 ** 20
const range = (length: number): ReadonlyArray<number> => Array.from({ length }, (_, n) => n + 1)

const connected = (budget?: ByteBudget): SendQueue => {
  const queue = new SendQueue(() => {}, budget)
  queue.connected()
  return queue
}

const numbersIn = (body: Buffer): ReadonlyArray<number> =>
  (decodeParcels({ source: "s1", dest: "s2" }, body) as ReadonlyArray<Parcel>).map(({ number }) => number)

/** The numbers of all messages that leave, for a peer that acknowledges each fragment at once. */
const drain = (queue: SendQueue): ReadonlyArray<number> => {
  const [splitter, reassembler] = [new FrameSplitter(longestFrame), new Reassembler()]
  const numbers: Array<number> = []
  for (let buffers; (buffers = queue.next()) !== undefined; queue.taken()) {
    const bodies = buffers.flatMap((buffer) => splitter.push(buffer))
    numbers.push(...bodies.flatMap((body) => isFragment(body) ? reassembler.push(body) : body).flatMap(numbersIn))
  }
  return numbers
}

test.each([servedSettings.maxInflightBytes!, largestWindow])(
  "a window of %i bytes fits the queue",
  (maxInflightBytes) => {
    const start = InitServer("s1", ["s1", "s2"], { ...servedSettings, maxInflightBytes })
    const entry = { term: 1, type: "command", value: "x".repeat(100_000) } as const
    const { nextIndex, sends } = Replicate(
      { ...start, log: replaceAfter(start.log, 0, range(1000).map(() => entry)) },
      "s2"
    )
    const queue = connected()
    for (const message of sends) queue.add({ number: 1, position: 1, message })
    expect([queue.waiting, queue.dropped]).toEqual([sends.length, 0])
    expect(nextIndex * 100_000).toBeGreaterThan(maxInflightBytes - servedSettings.maxBatchBytes)
  }
)

test.each([
  ["entries", (n: number) => append("s1", "s2", n, mebibyte), sendLimits.lane / mebibyte],
  ["votes", (n: number) => vote("s1", "s2", n), Math.ceil(sendLimits.replies / 200)]
])("a full lane of %s keeps the oldest, and has room again once they are sent", long, (_, parcel, fit) => {
  const queue = connected()
  for (const round of [1, 2]) {
    for (const n of range(fit + 3)) queue.add(parcel(n))
    expect([drain(queue), queue.dropped, queue.waitingBytes]).toEqual([range(fit), 3 * round, 0])
  }
})

test("a lost connection leaves the latest messages, and frees the memory of the others", long, async () => {
  setFlagsFromString("--expose-gc")
  const queue = connected()
  const parcels = range(10).map((n) => new WeakRef(append("s1", "s2", n, 5000)))
  for (const parcel of parcels) queue.add(parcel.deref()!)
  queue.away()
  await turn()
  runInNewContext("gc")()
  expect(parcels.flatMap((parcel) => parcel.deref()?.number ?? [])).toEqual([8, 9, 10])
  expect(queue.waiting).toBe(3)
})

test("the small messages of all groups are one frame, and a flush is one write", () => {
  const queue = connected()
  for (const n of range(3)) queue.add({ ...append("s1", "s2", n, 10), group: `g${n}` })
  queue.add(vote("s1", "s2", 4))
  queue.post("text")
  const writes: Array<ReadonlyArray<Buffer>> = []
  queue.flush(new Writable({ writev: (chunks) => void writes.push(chunks.map(({ chunk }) => chunk)) }))
  expect(writes.map(({ length }) => length)).toEqual([2])
  expect(numbersIn(writes[0]![0]!.subarray(4))).toEqual([4, 1, 2, 3])
})

test("a full socket gets no more frames", () => {
  const queue = connected()
  for (const n of range(3)) queue.add(append("s1", "s2", n, 200_000))
  queue.flush(new Writable({ write: () => {} }))
  expect(queue.waiting).toBe(2)
})

test("hung peers take a quarter of the budget together, until their connections end", () => {
  const budget = new ByteBudget(8 * mebibyte)
  const queues = range(4).map(() => connected(budget))
  const held = queues.map((queue) => {
    queue.add(append("s1", "s2", 1, mebibyte))
    queue.flush(new Writable({ write: () => {} }))
    return Math.floor(budget.held / mebibyte)
  })
  expect(held).toEqual([1, 2, 2, 2])
  for (const queue of queues) queue.away()
  expect(budget.held).toBe(0)
})

test("a small budget bounds the control messages, and a full one refuses no Raft message", () => {
  const budget = new ByteBudget(4 * mebibyte)
  const queue = connected(budget)
  budget.take(budget.limit)
  for (const n of range(5)) queue.add(append("s1", "s2", n, mebibyte))
  expect(drain(queue)).toEqual(range(5))
  for (const _ of range(5)) queue.post("x".repeat(mebibyte))
  expect([queue.waiting, queue.dropped]).toEqual([2, 3])
})

test.each([
  [1000, 4, [1, 2, 3, 4]],
  [mebibyte, 12, [1, 6, 11]],
  [8 * mebibyte, 70, [1, 34, 67]]
])("a probe of %i bytes is repeated by fewer heartbeats the larger it is", (bytes, heartbeats, sent) => {
  const queue = connected()
  const probe = append("s1", "s2", 1, bytes)
  expect(
    range(heartbeats).flatMap((number) => {
      queue.add({ ...probe, number })
      return drain(queue)
    })
  ).toEqual(sent)
})

test("a probe is sent at once after another message, and in another group", long, () => {
  const queue = connected()
  const probe = append("s1", "s2", 1, mebibyte)
  for (const parcel of [probe, probe, append("s1", "s2", 2, 0), probe, { ...probe, group: "g2" }]) queue.add(parcel)
  expect(drain(queue).toSorted()).toEqual([1, 1, 1, 2])
})

test("a large probe is not queued while its copy waits or is unacknowledged, and is sent again afterwards", () => {
  const queue = new SendQueue(() => {})
  const probe = append("s1", "s2", 1, 8 * fragmentBytes)
  const repeat = () => queue.add(probe)
  const send = (frames = Infinity) => {
    let sent = 0
    while (sent < frames && queue.next() !== undefined) sent++
    return sent
  }
  queue.connected()
  repeat()
  repeat()
  const first = send(3)
  repeat()
  const fragments = first + send()
  repeat()
  expect([send(), queue.messages]).toEqual([0, 1])

  for (let n = 0; n < fragments; n++) queue.taken()
  // The follower has two heartbeats to save it.
  for (const _ of range(3)) repeat()
  expect([send(3), queue.messages]).toEqual([3, 2])

  // A new connection has lost the copy in flight.
  queue.connected()
  repeat()
  expect([send(), queue.messages]).toEqual([fragments, 3])
})
