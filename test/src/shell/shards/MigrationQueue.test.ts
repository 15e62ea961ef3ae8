// Goal: a migration finds the target's leader, keeps within its windows, and recovers from every kind of reply.
// Method: a source's queue and a target's buffer, to which the test passes the time and the replies.
import { describe, expect, test } from "vitest"
import { tableOf } from "../../../../src/kv/Table.ts"
import { InitShard } from "../../../../src/shards/Group.ts"
import type { Departure, Piece } from "../../../../src/shards/Group.ts"
import { IncomingChunks } from "../../../../src/shell/shards/IncomingChunks.ts"
import { MigrationQueue } from "../../../../src/shell/shards/MigrationQueue.ts"
import type { OutgoingMessage } from "../../../../src/shell/shards/MigrationQueue.ts"
import { Pacer } from "../../../../src/shell/shards/Pacer.ts"
import { decodeShardMessage } from "../../../../src/shell/shards/ShardMessages.ts"
import type { MigrationReply } from "../../../../src/shell/shards/ShardMessages.ts"

const term = 5
const readiness = { num: 2 }
const expects = (offset: number, more: object = {}): MigrationReply => ({
  type: "expects",
  copy: term,
  offset,
  readiness,
  ...more
})
const notLeader = (leader: string | null): MigrationReply => ({ type: "notLeader", leader })

/** Each key makes one chunk. */
const departure = (shard: number, keys: number, frozen = true, valueLength = 1): Departure => {
  const data = tableOf(Array.from({ length: keys }, (_, n) => [`k${n}`, "v".repeat(valueLength)] as const))
  return { shard, num: 2, dest: 2, frozen, content: { ...InitShard, kv: { ...InitShard.kv, data } } }
}

/** Messages as `SERVER offer SHARD`, or `SERVER SHARD.OFFSET` for a chunk. */
const describeAll = (letters: ReadonlyArray<OutgoingMessage>): ReadonlyArray<string> =>
  letters.map(({ dest, text }) => {
    const word = decodeShardMessage(text)
    if (word?.type === "piece") return `${dest} ${word.piece.shard}.${word.piece.offset}`
    return `${dest} offer ${word?.type === "offer" && word.arrival.shard}`
  })

const queueOf = (...departures: ReadonlyArray<Departure>) => {
  const pacer = new Pacer({ idleSinceNow: () => () => true })
  const queue = new MigrationQueue({ from: 1, to: 2, servers: ["a", "b", "c"], pacer, pieceSize: 1 }, 0)
  queue.follow(departures, term)
  return {
    queue,
    tick: (now: number) => describeAll(queue.tick(now)),
    hear: (now: number, opinion: MigrationReply, source = "a", shard = 1) =>
      describeAll(queue.hear(now, source, { shard, num: 2 }, opinion))
  }
}

describe("The target's leader", () => {
  const notReady = { readiness: { num: 1 } }
  const allAsked = ["a offer 1", "b offer 1", "c offer 1"]

  /** The shard is copied to `a` by the time 2, and only the target's readiness is missing. */
  const afterCopy = () => {
    const source = queueOf(departure(1, 1, false))
    source.tick(0)
    expect(source.hear(1, expects(0, notReady))).toEqual(["a 1.0"])
    source.hear(2, expects(1, notReady))
    return source
  }

  test("is sought at all servers if it dies after the copy", () => {
    const { hear, tick } = afterCopy()
    expect([tick(1502), tick(1503)]).toEqual([["a offer 1"], allAsked])
    expect([hear(1504, notLeader("a"), "b"), tick(1600)]).toEqual([[], allAsked])
    hear(1601, expects(1, notReady), "c")
    expect(tick(1700)).toEqual(["c offer 1"])
    // A late reply of the former leader.
    hear(1701, expects(1, notReady), "a")
    expect(tick(1800)).toEqual(["c offer 1"])
  })

  test("gets the frozen shard after a pause, because the next server may be dead", () => {
    const { hear, queue, tick } = afterCopy()
    expect(tick(2000)).toContain("a offer 1")
    hear(2001, expects(1))
    queue.follow([departure(1, 1)], term)
    expect(tick(2002)).toEqual(["a 1.1"])
  })

  test("is probed at once where a server names it, for every shard", () => {
    const { hear, tick } = queueOf(departure(1, 1), departure(2, 1))
    expect(tick(0)).toEqual(["a offer 1", "a offer 2"])
    expect(hear(1, notLeader("c"))).toEqual(["c offer 1", "c offer 2"])
    // A late reply of the server that was asked before.
    expect(hear(2, notLeader("b"), "a", 2)).toEqual([])
    expect(hear(3, expects(0), "c")).toEqual(["c 1.0"])
  })

  test("gets the chunks that went to another server, also if its probe left in the same instant", () => {
    const { hear, tick } = queueOf(departure(1, 1))
    tick(0)
    expect([hear(1, expects(0)), hear(1, notLeader("b"))]).toEqual([["a 1.0"], ["b offer 1"]])
    expect([hear(2, expects(0, { echo: 0 }), "b"), hear(2, expects(0, { echo: 1 }), "b")]).toEqual([[], ["b 1.0"]])
  })

  test.each([null, "a", "stranger"])("is sought at the next server after 100 ms if a reply names %s", (leader) => {
    const { hear, queue, tick } = queueOf(departure(1, 1))
    tick(0)
    expect([hear(10, notLeader(leader)), queue.dueAfter(10), tick(109)]).toEqual([[], 110, []])
    expect([tick(110), queue.dueAfter(110)]).toEqual([["b offer 1"], 170])
    expect([hear(111, notLeader(null), "b"), tick(211)]).toEqual([[], ["c offer 1"]])
    expect([hear(212, notLeader(null), "c"), tick(312)]).toEqual([[], ["a offer 1"]])
  })

  test("is looked for elsewhere only after half a second of silence, with probes that back off", () => {
    const { queue, tick } = queueOf(departure(1, 1))
    const probes: Array<string> = []
    for (let now = 0; now < 2_500 && probes.length < 20; now = queue.dueAfter(now)) {
      probes.push(...tick(now).map((probe) => `${Math.round(now)} ${probe[0]}`))
    }
    expect(probes).toEqual(["0 a", "60 a", "150 a", "285 a", "488 a", "791 b", "1247 b", "1930 c"])
  })

  test("is ready once it has said so, and until 1.5 s after its leader's latest reply", () => {
    const { hear, queue, tick } = queueOf(departure(1, 1))
    tick(0)
    expect(queue.isReadyFor(2, 0)).toBe(false)
    hear(1_000, expects(0))
    hear(1_100, { type: "notYet" })
    hear(1_200, notLeader("b"))
    expect([queue.isReadyFor(2, 2_600), queue.isReadyFor(3, 2_600), queue.isReadyFor(2, 2_601)])
      .toEqual([true, false, false])
  })
})

describe("The window of chunks in flight", () => {
  const large = 200_000

  test("is one chunk for a served shard while clients may be active, and a megabyte once both sides are idle", () => {
    const { hear, tick } = queueOf(departure(1, 20, false, large))
    tick(0)
    expect(hear(1, expects(0))).toEqual(["a 1.0"])
    expect(hear(1, expects(1))).toEqual(["a 1.1"])
    expect(hear(1, expects(2, { idle: true }))).toHaveLength(6)
    expect(hear(1, expects(3, { idle: true }))).toEqual(["a 1.8"])
  })

  test("is two megabytes for all frozen shards together, and served shards do not count in it", () => {
    const { hear, tick } = queueOf(
      departure(1, 20, true, large),
      departure(2, 20, true, large),
      departure(3, 20, false, large)
    )
    tick(0)
    expect(hear(1, expects(0), "a", 3)).toEqual(["a 3.0"])
    expect(hear(1, expects(0), "a", 1)).toHaveLength(11)
    expect(hear(1, expects(0), "a", 2)).toEqual([])
    expect(hear(1, expects(2), "a", 1)).toEqual(["a 1.11", "a 1.12"])
  })

  test("also bounds the number of chunks, however small they are", () => {
    const { hear, tick } = queueOf(departure(1, 20, false))
    tick(0)
    expect(hear(1, expects(0))).toHaveLength(8)
  })
})

describe("A transfer", () => {
  const started = (frozen = true) => {
    const q = queueOf(departure(1, 2, frozen))
    q.tick(0)
    expect(q.hear(0, expects(0))).toEqual(["a 1.0", "a 1.1"])
    return q
  }

  test("resends the last chunk to a target that is not ready, after pauses that double up to 80 ms", () => {
    const { hear, queue, tick } = started()
    hear(0, expects(1))
    let now = 0
    for (const pauseMs of [10, 20, 40, 80, 80]) {
      expect([hear(now, { type: "notYet" }), queue.dueAfter(now), tick(now + pauseMs - 1)])
        .toEqual([[], now + pauseMs, []])
      expect(tick(now += pauseMs)).toEqual(["a 1.1"])
    }
  })

  test.each<MigrationReply>([{ type: "arrived" }, expects(1, { copy: term + 1 })])(
    "waits 1 s after the reply %j",
    (opinion) => {
      const { hear, tick } = started()
      expect([hear(5, opinion), tick(1_004), tick(1_005)]).toEqual([[], [], ["a offer 1"]])
    }
  )

  test("does not treat the offset of another copy or shard as an acknowledgement", () => {
    const { hear, tick } = started()
    expect([hear(1, expects(2, { copy: term - 1 })), hear(1, expects(2), "a", 9), tick(60)])
      .toEqual([[], [], ["a offer 1"]])
    expect([hear(61, expects(0, { copy: term - 1 })), hear(61, expects(0, { echo: 60 }))])
      .toEqual([[], ["a 1.0", "a 1.1"]])
  })

  test("keeps its progress when the shard is frozen, and begins anew in a new term", () => {
    const { hear, queue, tick } = started(false)
    expect(queue.isNear).toBe(false)
    hear(1, expects(2))
    // The offer asks for the target's readiness.
    expect([tick(2), queue.isNear]).toEqual([["a offer 1"], true])
    queue.follow([departure(1, 3)], term)
    expect(tick(3)).toEqual(["a 1.2"])
    queue.follow([departure(1, 3)], term + 1)
    expect([tick(4), hear(5, expects(0, { copy: term + 1 }))]).toEqual([["a offer 1"], ["a 1.0", "a 1.1", "a 1.2"]])
  })
})

describe("The target", () => {
  const chunk = (offset: number, more: Partial<Piece> = {}) =>
    ({ shard: 1, num: 2, copy: term, offset, ...more }) as Piece

  test("knows which migrations have a chunk in its log", () => {
    const incoming = new IncomingChunks()
    const [first, other] = [chunk(0), chunk(0, { shard: 7 })]
    for (const one of [first, other]) incoming.proposed(one)
    expect([[1, 2], [1, 3], [2, 2]].map(([shard, num]) => incoming.isPending({ shard: shard!, num: num! })))
      .toEqual([true, false, false])
    incoming.replied(first, expects(1))
    expect([incoming.isPending(first), incoming.isPending(other)]).toEqual([false, true])
  })

  test("proposes early chunks in their turn, each once", () => {
    const incoming = new IncomingChunks()
    for (const offset of [2, 1, 2, 4]) expect(incoming.replied(chunk(offset), expects(0))).toBeUndefined()
    expect([0, 1, 2, 3].map((offset) => incoming.replied(chunk(offset), expects(offset + 1))?.offset))
      .toEqual([1, 2, undefined, 4])
    expect(incoming.replied(chunk(3), expects(4))).toBeUndefined()
    // A chunk that the log has refused in its turn would be proposed for ever.
    expect(incoming.replied(chunk(4), expects(4))).toBeUndefined()
  })

  test("drops early chunks of another copy or configuration, after a refusal, and when it steps down", () => {
    const nextAfter = (early: Piece, between: (incoming: IncomingChunks) => unknown = () => {}) => {
      const incoming = new IncomingChunks()
      incoming.replied(early, expects(0, { copy: early.copy }))
      between(incoming)
      return incoming.replied(chunk(0), expects(1))
    }
    expect(nextAfter(chunk(1))).toEqual(chunk(1))
    for (const other of [{ copy: term - 1 }, { num: 1 }, { shard: 2 }]) {
      expect(nextAfter(chunk(1, other))).toBeUndefined()
    }
    expect(nextAfter(chunk(1), (incoming) => incoming.replied(chunk(0), { type: "notYet" }))).toBeUndefined()
    expect(nextAfter(chunk(1), (incoming) => incoming.dropEarly())).toBeUndefined()
  })
})
