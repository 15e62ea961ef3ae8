// LOCKSTEP.WATCH at the server: the order of pushes and replies, flow control, and the end of a watch. The tests play
// the replica's part by hand, on a connection without a socket.
import { describe, expect, test } from "vitest"
import type { Front } from "../../../../src/client/Frontend.ts"
import type { Client } from "../../../../src/shell/resp/Command.ts"
import { FakeWatches, view } from "./FakeWatches.ts"
import { memoryReplica, MemoryGateway, Terminal, testClient, testServer } from "./fakes.ts"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"

const setUp = (
  front: Partial<Front["Service"]> = {},
  gateway = new MemoryGateway(),
  client: Client = testClient()
) => {
  const [source, replica] = [new FakeWatches(), memoryReplica()]
  const server = testServer(gateway.service, replica, { ...replica, watch: source.watch, ...front })
  return { source, client, terminal: new Terminal(server, client) }
}

const emptyView = (id: number): string => `*4\r\n$4\r\nview\r\n:${id}\r\n:0\r\n*0\r\n`
const large = view([["k", "x".repeat(70_000)]])

describe("LOCKSTEP.WATCH", () => {
  test("pushes parts, views and the end in the documented form, in RESP2 and RESP3", async () => {
    const { source, terminal } = setUp()
    expect(await terminal.hear("LOCKSTEP.WATCH 7 a/\r\n")).toBe("+OK\r\n")
    const { request, sink } = source.all[0]!
    expect(request).toEqual({ prefix: "a/", shard: undefined, lists: true })
    sink.send({ changes: [["a/\xff", ""], ["b", null], ["c", null, true]], isLast: false, epoch: 2 })
    expect(await terminal.hear("")).toBe(
      "*4\r\n$4\r\npart\r\n:7\r\n:2\r\n*6\r\n$3\r\na/\xff\r\n$0\r\n\r\n$1\r\nb\r\n:0\r\n$1\r\nc\r\n:1\r\n"
    )
    await terminal.hear("HELLO 3\r\n")
    sink.send(view([]))
    sink.end({ type: "elsewhere", server: "s2" })
    expect(await terminal.hear("")).toBe(
      `>${emptyView(7).slice(1)}>3\r\n$3\r\nend\r\n:7\r\n$28\r\nWRONGGROUP s2 127.0.0.1:7002\r\n`
    )
    expect(await terminal.hear("LOCKSTEP.UNWATCH 7\r\n")).toBe(":0\r\n")
  })

  test("does not redirect a watcher to the leader", async () => {
    const { source, terminal } = setUp()
    source.onOpen = ({ sink }) => sink.end({ type: "notLeader", leader: "s2", reason: "why" })
    expect(await terminal.hear("LOCKSTEP.WATCH 1 a\r\n")).toBe(
      "+OK\r\n*3\r\n$3\r\nend\r\n:1\r\n$13\r\nNOTLEADER why\r\n"
    )
  })

  test.each([
    [undefined, "x a", "ERR id is not a whole number"],
    [undefined, "1 a 1", "ERR there are no shards here"],
    [undefined, "1 a TWICE", "ERR syntax error"],
    [undefined, "1 a ONCE NOLIST", "ERR syntax error"],
    [undefined, `1 ${"a".repeat(65)}`, "ERR key longer than 64 bytes"],
    [4, "1 a once", "SHARDED 4 shards: say which one to watch"],
    [4, "1 a 0", "ERR shard is not a number from 1 to 4"],
    [4, "1 a 5", "ERR shard is not a number from 1 to 4"],
    [4, "1 a 1 2", "ERR syntax error"]
  ])("with %s shards refuses the arguments %s", async (shards, words, reason) => {
    const { source, terminal } = setUp(shards === undefined ? {} : { shards })
    expect(await terminal.hear(`LOCKSTEP.WATCH ${words}\r\n`)).toBe(`-${reason}\r\n`)
    expect(source.all).toEqual([])
  })

  test("takes a shard and NOLIST, and refuses an id that is in use", async () => {
    const { source, terminal } = setUp({ shards: 4 })
    expect(await terminal.hear("LOCKSTEP.WATCH 1 ONCE 4 nolist\r\nLOCKSTEP.WATCH 1 b 4\r\n")).toMatch(
      /^\+OK\r\n-ERR this conn/
    )
    expect(source.all.map(({ request }) => request)).toEqual([{ prefix: "ONCE", shard: 4, lists: false }])
  })

  test("with ONCE ends after the first view, also if that comes at once", async () => {
    const { source, terminal } = setUp()
    source.onOpen = ({ sink }) => sink.send(view([]))
    expect(await terminal.hear("LOCKSTEP.WATCH 1 a ONCE\r\n".repeat(2))).toBe(`+OK\r\n${emptyView(1)}`.repeat(2))
    expect(source.open).toEqual([])
  })

  test("is refused inside MULTI, and an earlier watch goes on there", async () => {
    const { source, terminal } = setUp()
    expect(await terminal.hear("LOCKSTEP.WATCH 1 a\r\nMULTI\r\nLOCKSTEP.WATCH 2 a\r\n")).toMatch(
      /can't be part of a trans/
    )
    source.all[0]!.sink.send(view([]))
    expect(await terminal.hear("EXEC\r\n")).toMatch(`${emptyView(1)}-EXECABORT`)
    expect(source.all).toHaveLength(1)
  })

  test("keeps its pushes between the replies of earlier and later commands", async () => {
    const latch = Latch.makeUnsafe(false)
    const { source, terminal } = setUp({}, new MemoryGateway(() => latch.await))
    await terminal.hear("LOCKSTEP.WATCH 1 a\r\nSET k v\r\nLOCKSTEP.UNWATCH 1\r\nPING\r\n")
    source.all[0]!.sink.send(view([]))
    expect(await terminal.hear("")).toBe("")
    Effect.runSync(latch.open)
    expect(await terminal.hear("")).toBe(`+OK\r\n${emptyView(1)}:1\r\n+PONG\r\n`)
    expect(source.open).toEqual([])
  })

  test.each<[string, (terminal: Terminal) => void, boolean]>([
    ["RESET", (terminal) => terminal.send("RESET\r\n"), false],
    ["QUIT", (terminal) => terminal.send("QUIT\r\n"), true],
    ["the end of the input", ({ conversation }) => conversation.heardAll(), true],
    ["a shutdown", ({ conversation }) => conversation.stop(), true],
    ["a lost connection", ({ conversation }) => conversation.abandon(), false]
  ])("ends with %s", async (_, act, closes) => {
    const { source, terminal } = setUp()
    await terminal.hear("LOCKSTEP.WATCH 1 a\r\nLOCKSTEP.WATCH 2 b\r\n")
    act(terminal)
    expect([source.all.length, source.open.length, terminal.ended]).toEqual([2, 0, closes])
  })

  test("works again after RESET, until the next RESET", async () => {
    const { source, terminal } = setUp()
    expect(await terminal.hear("LOCKSTEP.WATCH 1 a\r\nRESET\r\n".repeat(2))).toBe("+OK\r\n+RESET\r\n".repeat(2))
    expect(source.open).toEqual([])
  })
})

describe("a connection that is not read", () => {
  test("buffers one part for all its watches, which then take turns", async () => {
    const { client, source, terminal } = setUp()
    await terminal.hear([1, 2, 3].map((id) => `LOCKSTEP.WATCH ${id} a\r\n`).join(""))
    terminal.takes = false
    await terminal.hear("PING\r\n")
    for (const watch of source.all) {
      watch.onResume = () => watch.sink.send(large)
      expect(watch.sink.send(large)).toBe(false)
    }
    expect(await terminal.hear("")).toBe("")
    const turns = []
    for (let turn = 0; turn < 7; turn++) {
      const before = terminal.output.length
      terminal.conversation.drained()
      turns.push([...terminal.output.slice(before).matchAll(/view\r\n:(\d)/g)].map(([, id]) => id).join())
    }
    expect(turns).toEqual(["1", "1", "2", "3", "1", "2", "3"])
    expect(client.pushes.take().length).toBeLessThan(71_000)
  })

  test("queues every part of a watch without a listing", async () => {
    const { source, terminal } = setUp()
    await terminal.hear("LOCKSTEP.WATCH 1 a NOLIST\r\n")
    for (let n = 0; n < 4; n++) source.all[0]!.sink.send(large)
    expect((await terminal.hear("")).match(/view/g)).toHaveLength(4)
  })

  test("gets the held listing of ONCE, and no held part of a watch that has ended", async () => {
    const { source, terminal } = setUp()
    await terminal.hear("LOCKSTEP.WATCH 1 a\r\nLOCKSTEP.WATCH 2 a ONCE\r\nLOCKSTEP.WATCH 3 a\r\n")
    source.all.forEach(({ sink }, n) => sink.send(n === 0 ? large : view([])))
    source.all[2]!.sink.end({ type: "busy" })
    expect((await terminal.hear("")).split("x\r\n")[1]).toMatch(
      /^\*3\r\n\$3\r\nend\r\n:3\r\n.*\r\nBUSY .*\r\n\*4\r\n\$4\r\nview\r\n:2\r\n:0\r\n\*0\r\n$/
    )
    expect(source.open).toEqual([source.all[0]])
  })

  test.each([false, true])("is closed when its last watch ends for lag, unless it is read (%s)", async (takes) => {
    const { source, terminal } = setUp()
    terminal.takes = takes
    await terminal.hear("LOCKSTEP.WATCH 1 a\r\nLOCKSTEP.WATCH 2 b\r\n")
    for (const { sink } of source.all) {
      sink.send(large)
      await terminal.hear("")
      expect(terminal.ended).toBe(false)
      sink.end({ type: "busy" })
      await terminal.hear("")
    }
    expect(terminal.ended).toBe(!takes)
  })

  test("can be closed by a source of pushes", async () => {
    const { client, source, terminal } = setUp()
    terminal.takes = false
    await terminal.hear("LOCKSTEP.WATCH 1 a\r\n")
    client.pushes.send("+unread\r\n")
    client.pushes.close()
    await terminal.hear("")
    expect([terminal.ended, source.open]).toEqual([true, []])
  })
})
