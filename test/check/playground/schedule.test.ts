import { describe, expect, it } from "vitest"
import type { RaftMoment } from "../../../check/models/scenarios/story/Moment.ts"
import { freshValue } from "../../../check/playground/page/cluster/freshValue.ts"
import { placesOf, radiusFor } from "../../../check/playground/page/cluster/geometry.ts"
import { PageBuffer } from "../../../check/playground/page/cluster/nodeGlobals.ts"
import { scheduleOf } from "../../../check/playground/page/cluster/schedule.ts"
import { judge } from "../../../check/playground/page/cluster/verdict.ts"
import * as engine from "../../../check/playground/page/engine/api.ts"
import type { Server } from "../../../src/raft/Server.ts"

const begin = (...setup: Array<string>): RaftMoment => engine.begin(setup) as RaftMoment

const after = (from: RaftMoment, ...commands: Array<string>): RaftMoment =>
  commands.reduce((m, command) => engine.step(m, command).at(-1) as RaftMoment, from)

/** Lets the cluster run by itself for some seconds of virtual time. */
const play = (from: RaftMoment, seconds: number): RaftMoment => {
  const end = scheduleOf(engine, from).now + 1000 * seconds
  for (let m = from;;) {
    const { next, now } = scheduleOf(engine, m)
    if (next === undefined || next.at > end) return m
    expect(next.at).toBeGreaterThanOrEqual(now)
    m = after(m, next.command)
    expect(scheduleOf(engine, m).now).toBe(next.at)
  }
}

const live = (m: RaftMoment): Array<Server> => [...m.servers.values()].filter((s) => !m.down.has(s.id))
const leaders = (m: RaftMoment): Array<string> => live(m).filter((s) => s.role === "leader").map((s) => s.id)
const lines = (m: RaftMoment): Array<string> => engine.pathTo(m).map(({ line }) => line)

describe("play on virtual time", () => {
  const settings = [[], ["pre-vote", "check-quorum"], ["apply-alone"]]
  const clusters = [1, 2, 3, 4, 5, 7, 9].flatMap((n) => settings.map((more) => [`servers ${n}`, ...more].join(", ")))

  it.each(clusters)("elects one leader, keeps it, and applies a write everywhere: %s", (setup) => {
    const elected = play(begin(...setup.split(", ")), 30)
    const [leader] = leaders(elected)
    const end = play(after(elected, `propose ${leader} x`), 15)
    expect(leaders(end)).toEqual([leader])
    const { currentTerm, log } = elected.servers.get(leader!)!
    for (const s of live(end)) expect([s.currentTerm, s.lastApplied]).toEqual([currentTerm, engine.lastIndex(log) + 1])
    expect(end.violated).toEqual([])
  })

  it("continues in the same way after the run is reopened from its text", () => {
    const half = play(after(play(begin("servers 5"), 10), "partition s1 s2"), 10)
    let tree = engine.openScenario(engine.scenarioOf(half))
    while (tree.children.length > 0) tree = tree.children[0]!
    expect(lines(play(tree.moment as RaftMoment, 20))).toEqual(lines(play(half, 20)))
  })

  it("replaces a crashed leader, and sends it a snapshot after its restart", () => {
    const replaced = play(after(begin("servers 3"), "elect s1 by s2", "crash s1"), 40)
    const [leader] = leaders(replaced)
    const end = play(after(replaced, `snapshot ${leader}`, "drop all", "restart s1"), 20)
    expect(end.servers.get("s1")!.log.lastIncludedIndex).toBe(replaced.servers.get(leader!)!.commitIndex)
    expect(end.servers.get("s1")!.log.lastIncludedIndex).toBeGreaterThan(0)
  })

  it("finishes a change to wholly new members, who elect a leader of their own", () => {
    // Without CheckQuorum, the removed s2 would depose each new leader (diss. 4.2.3).
    const first = after(begin("servers 5", "first s1 s2", "check-quorum"), "elect s1 by s2", "replicate s1 to s2")
    const end = play(after(first, "change s1 to s3 s4 s5"), 60)
    const [leader] = leaders(end)
    expect(["s3", "s4", "s5"]).toContain(leader)
    expect(engine.InForce(end.servers.get(leader!)!).voters).toEqual([["s3", "s4", "s5"]])
  })

  it.each([[[], 2], [["check-quorum"], 1]])("an isolated leader with %j leaves %i leaders", (more, count) => {
    const end = play(after(begin("servers 3", ...more), "elect s1 by s2", "replicate s1 to s2 s3", "partition s1"), 50)
    expect(leaders(end)).toHaveLength(count)
    expect(leaders(end).includes("s1")).toBe(count === 2)
  })

  it.each([[[], false], [["pre-vote"], true]])("with %j, a leader outlives s3's isolation: %s", (more, stays) => {
    const cut = after(begin("servers 3", ...more), "elect s1 by s2", "replicate s1 to s2 s3", "partition s3")
    expect(play(after(play(cut, 30), "heal"), 20).servers.get("s1")!.currentTerm === 1).toBe(stays)
  })

  it("confirms a read with a new round of heartbeats", () => {
    const written = play(after(begin("servers 3"), "elect s1 by s2", "propose s1 x"), 8)
    expect(play(after(written, "read s1"), 8).reads.map(({ value }) => value)).toEqual(["x"])
  })

  it("syncs a record that is not yet durable", () => {
    expect(scheduleOf(engine, after(begin("servers 3"), "timeout s1 unsynced")).next?.command).toBe("sync s1")
  })

  it("offers the event of an edited rule that throws, so that the error appears at its step", () => {
    const FinishChange = (): never => {
      throw new Error("edited")
    }
    const m = after(begin("servers 1"), "timeout s1")
    expect(scheduleOf({ ...engine, FinishChange }, m).next?.command).toBe("finish-change s1")
  })

  it("has nothing to do when all servers are down", () => {
    expect(scheduleOf(engine, after(begin("servers 2"), "crash s1", "crash s2")).next).toBeUndefined()
  })
})

describe("the cluster's panels", () => {
  it("leave room for a message between any two of up to nine servers", () => {
    for (let n = 2; n <= 9; n++) {
      const places = [...placesOf(begin(`servers ${n}`).ids, 280).values()]
      const distances = places.flatMap((a, i) => places.slice(i + 1).map((b) => Math.hypot(a.x - b.x, a.y - b.y)))
      expect(Math.min(...distances)).toBeGreaterThan(2 * radiusFor(n) + 20)
    }
  })

  it("never offer a value for a write twice", () => {
    let m = after(begin("servers 1"), "timeout s1", "propose s1 y")
    const values = ["y"]
    for (let n = 0; n < 30; n++) {
      values.push(freshValue(m))
      m = after(m, `propose s1 ${values.at(-1)}`)
    }
    expect(new Set(values).size).toBe(31)
  })

  it("give the checker a Buffer that encodes and compares as Node's does", () => {
    const texts = ["", "a", "ab", "b", "é€😀"]
    for (const a of texts) {
      const [own, node] = [PageBuffer.alloc(16), Buffer.alloc(16)]
      const length = node.write(a)
      expect(own.write(a)).toBe(length)
      for (const encoding of ["utf8", "latin1"] as const) {
        expect(own.toString(encoding, 0, length)).toBe(node.toString(encoding, 0, length))
      }
      for (const b of texts.map(PageBuffer.from)) {
        expect(own.compare(b, 0, b.length, 0, length)).toBe(node.compare(b, 0, b.length, 0, length))
      }
    }
  })

  it("name the read that makes a history non-linearizable", () => {
    const put = { client: 1, op: "put", key: "k", value: "x", call: 1, return: 2, output: null }
    const get = { client: 2, op: "get", key: "k", value: null, call: 3, return: 4 }
    expect(judge([put, { ...get, output: "x" }]).verdict).toBe("ok")
    expect(judge([put, { ...get, output: null }])).toEqual({ verdict: "illegal", core: [0, 1], orders: [] })
  })
})
