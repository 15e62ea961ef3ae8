// Goal: keyspace notifications have the shapes that Redis 7.0 gives them, and no subscriber misses an event unnoticed.
// Method: conversations without sockets, at a server whose watches the test drives.
import * as Effect from "effect/Effect"
import { afterEach, describe, expect, test, vi } from "vitest"
import type { Answer, Servers } from "../../../../src/client/Servers.ts"
import type { KeyChange, Watch, WatchRequest, WatchSink } from "../../../../src/client/WatchEvents.ts"
import { ByteBudget } from "../../../../src/shell/Budget.ts"
import type { Surroundings } from "../../../../src/shell/resp/Command.ts"
import { maxPatternBytes, maxSubscriptions } from "../../../../src/shell/resp/NotificationCommands.ts"
import { Pushes } from "../../../../src/wire/Pushes.ts"
import { PushPool } from "../../../../src/wire/PushPool.ts"
import { type Dialogue, runDialogue } from "./dialogue.ts"
import { Terminal, testClient, testServer } from "./fakes.ts"

const [space, event] = ["__keyspace@0__:", "__keyevent@0__:"]
const words = (...all: ReadonlyArray<string>): string => all.map((word) => `$${word.length} | ${word}`).join(" | ")
const confirmed = (command: string, name: string, count: number, type = "*"): string =>
  `${type}3 | ${words(command, name)} | :${count}`
const lines = (...all: ReadonlyArray<string>): string => `${all.join(" | ").replaceAll(" | ", "\r\n")}\r\n`

interface Opened extends WatchRequest {
  readonly at: string
  readonly sink: WatchSink
}

const maxBacklogBytes = 32 * 2 ** 20

const terminals: Array<Terminal> = []
afterEach(() => {
  for (const { conversation } of terminals.splice(0)) conversation.abandon()
})

/** The server s1. `first` is how a server begins a watch: with the first view, with an end, or with silence. */
const start = (
  first: (at: string, request: WatchRequest) => "view" | "silence" | Answer<never> = () => "view",
  more: { readonly shards?: number; readonly commandTimeout?: number } = {}
) => {
  const watches = new Set<Opened>()
  const watchAt = (at: string): Watch => (request, sink) => {
    const [watch, begins] = [{ ...request, at, sink }, first(at, request)]
    if (typeof begins === "object") sink.end(begins)
    else watches.add(watch)
    if (begins === "view") sink.send({ changes: [], isLast: true, epoch: 0 })
    return { resume() {}, close: () => watches.delete(watch) }
  }
  const servers: Servers["Service"] = {
    ids: ["s1", "s2"],
    ask: () => Effect.never,
    watch: (at, { mode, prefix, shard }, _, onPart) =>
      Effect.callback((resume) => {
        const handle = watchAt(at)(
          { prefix, shard, lists: mode !== "changes" },
          { send: (part) => (onPart(part), true), end: (answer) => resume(Effect.succeed(answer)) }
        )
        return Effect.sync(handle.close)
      })
  }
  const { commandTimeout = 600_000, ...sharding } = more
  const usual = testServer()
  const front = { ...usual.front, ...sharding, watch: watchAt("s1") }
  const now = () => Number(process.hrtime.bigint()) / 1e6
  const server: Surroundings = { ...usual, front, servers, commandTimeout, now }
  const pool = new PushPool(new ByteBudget(4 * maxBacklogBytes))
  const connect = (): Terminal =>
    terminals[terminals.push(new Terminal(server, { ...testClient(), pushes: new Pushes(pool, () => {}) })) - 1]!
  const change = (...changes: ReadonlyArray<KeyChange>) =>
    [...watches].map(({ sink }) => sink.send({ changes, isLast: true, epoch: 0 }))
  return { watches, server, connect, change, terminal: connect() }
}

const onlyInRESP2 = "only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
const onlyChannels = `is not supported: the only channels are ${space}KEY and ${event}set, del, expired and evicted`
const otherParameter = "-ERR CONFIG is not supported, except for GET and SET of notify-keyspace-events"

test.each<readonly [string, Dialogue]>([
  ["each name is confirmed with the number of subscriptions", [
    ["UNSUBSCRIBE", `*3 | ${words("unsubscribe")} | $-1 | :0`],
    ["PUNSUBSCRIBE x y", `${confirmed("punsubscribe", "x", 0)} | ${confirmed("punsubscribe", "y", 0)}`],
    [
      `SUBSCRIBE ${space}a ${space}a ${space}b`,
      (["a", "a", "b"] as const).map((key) => confirmed("subscribe", space + key, key === "a" ? 1 : 2)).join(" | ")
    ],
    [`subscribe ${space}a`, confirmed("subscribe", `${space}a`, 2)],
    [`PSUBSCRIBE ${space}*`, confirmed("psubscribe", `${space}*`, 3)],
    ["UNSUBSCRIBE", `${confirmed("unsubscribe", `${space}a`, 2)} | ${confirmed("unsubscribe", `${space}b`, 1)}`],
    ["UNSUBSCRIBE", `*3 | ${words("unsubscribe")} | $-1 | :1`],
    ["PUNSUBSCRIBE", confirmed("punsubscribe", `${space}*`, 0)],
    ["PING", "+PONG"]
  ]],
  ["a subscribed connection takes few commands in RESP2, until RESET", [
    [`SUBSCRIBE ${space}a`, confirmed("subscribe", `${space}a`, 1)],
    ["PING", `*2 | ${words("pong", "")}`],
    ["PING x", `*2 | ${words("pong", "x")}`],
    ["GET a", `-ERR Can't execute 'get': ${onlyInRESP2}`],
    ["GET", "-ERR wrong number of arguments for 'get' command"],
    ["RESET", "+RESET"],
    ["GET a", "$-1"],
    [`SUBSCRIBE ${space}b`, confirmed("subscribe", `${space}b`, 1)],
    ["QUIT", "+OK"]
  ]],
  ["a channel without notifications is refused, and so are the others of its command", [
    [`SUBSCRIBE ${space}a news`, `-ERR channel 'news' ${onlyChannels}`],
    [`SUBSCRIBE ${event}expire`, `-ERR channel '${event}expire' ${onlyChannels}`],
    ["PSUBSCRIBE __keyspace@1__:*", `-ERR pattern '__keyspace@1__:*' ${onlyChannels}`],
    ["PUBLISH news x", "-ERR PUBLISH is not supported"],
    [`SUBSCRIBE ${space}${"k".repeat(65)}`, "-ERR key longer than 64 bytes"],
    ["PING", "+PONG"],
    ["MULTI", "+OK"],
    [`SUBSCRIBE ${space}a`, "-ERR SUBSCRIBE can't be part of a transaction"]
  ]],
  ["CONFIG knows one parameter, and changes nothing", [
    ["CONFIG SET notify-keyspace-events KEA", "+OK"],
    ['CONFIG SET notify-keyspace-events ""', "+OK"],
    ["config get NOTIFY-*", `*2 | ${words("notify-keyspace-events", "g$xKE")}`],
    [
      "CONFIG SET notify-keyspace-events Q",
      "-ERR CONFIG SET failed (possibly related to argument 'notify-keyspace-events') - "
      + "Invalid event class character. Use 'Ag$lshzxeKEtmdn'."
    ],
    ["CONFIG SET notify-keyspace-events", "-ERR wrong number of arguments for 'config|set' command"],
    ["CONFIG SET notify-keyspace-events KEA save 1", otherParameter],
    ["CONFIG GET save", otherParameter],
    ["CONFIG REWRITE", otherParameter]
  ]]
])("%s", async (_, dialogue) => {
  const { server, terminal, watches } = start()
  await runDialogue(dialogue, server, terminal)
  expect(watches.size).toBe(0)
})

test("a change reaches each subscription that matches, once and in the order of the changes", async () => {
  const { change, terminal, watches } = start()
  await terminal.hear(`SUBSCRIBE ${event}del ${event}evicted ${event}expired\r\nPSUBSCRIBE __keyspace*:a*\r\n`)
  expect([...watches]).toMatchObject([{ prefix: "", lists: false }])
  change(["a", "1"], ["b", "1"], ["ab", null], ["c", null, true])
  expect(await terminal.hear("")).toBe(lines(
    `*4 | ${words("pmessage", "__keyspace*:a*", `${space}a`, "set")}`,
    `*4 | ${words("pmessage", "__keyspace*:a*", `${space}ab`, "del")}`,
    `*3 | ${words("message", `${event}del`, "ab")}`,
    `*3 | ${words("message", `${event}expired`, "c")}`
  ))
  await terminal.hear(`PUNSUBSCRIBE\r\nUNSUBSCRIBE ${event}del\r\n`)
  change(["a", null], ["b", null, true])
  expect(await terminal.hear("")).toBe(lines(`*3 | ${words("message", `${event}expired`, "b")}`))
})

test("in RESP3 the messages are pushes, and all commands work", async () => {
  const { change, terminal } = start()
  await terminal.hear("HELLO 3\r\n")
  expect(await terminal.hear(`SUBSCRIBE ${space}a\r\n`)).toBe(lines(confirmed("subscribe", `${space}a`, 1, ">")))
  change(["ab", "1"], ["a", "1"])
  expect(await terminal.hear("PING\r\nGET b\r\n"))
    .toBe(lines(`>3 | ${words("message", `${space}a`, "set")}`, "+PONG", "_"))
})

test("a connection has a limited number of channels and of patterns, and patterns are short", async () => {
  const { server } = start()
  const terminal = new Terminal({ ...server, limits: { key: 1000, value: 1000 } })
  for (const [kind, command] of [["channel", "SUBSCRIBE"], ["pattern", "PSUBSCRIBE"]] as const) {
    const most = maxSubscriptions[kind]
    const names = Array.from({ length: most }, (_, n) => space + n).join(" ")
    expect(await terminal.hear(`${command} ${names}\r\n`, 100)).not.toContain("-ERR")
    expect(await terminal.hear(`${command} ${space}x\r\n`)).toBe(
      `-ERR more than ${most} ${kind}s on one connection\r\n`
    )
  }
  expect(await terminal.hear(`PSUBSCRIBE ${"*".repeat(maxPatternBytes + 1)}\r\n`)).toMatch(/^-ERR pattern longer than/)
})

describe("in a sharded cluster whose second shard is at another server", () => {
  const subscribe = "PSUBSCRIBE *\r\n"
  const sharded = (remote: "view" | "silence" | Answer<never>, commandTimeout = 600_000) =>
    start((at, { shard }) => shard === 1 ? "view" : at === "s1" ? { type: "elsewhere", server: "s2" } : remote, {
      shards: 2,
      commandTimeout
    })

  test("the confirmation waits for all shards, and precedes the messages", async () => {
    const { terminal, watches } = sharded("silence")
    expect(await terminal.hear(`PSUBSCRIBE ${space}*\r\n`)).toBe("")
    expect([...watches]).toMatchObject([{ at: "s1", shard: 1 }, { at: "s2", shard: 2, lists: false }])
    const [own, remote] = watches
    own!.sink.send({ changes: [["a", "1"]], isLast: true, epoch: 0 })
    expect(await terminal.hear("")).toBe("")
    remote!.sink.send({ changes: [], isLast: true, epoch: 0 })
    await terminal.hear("")
    expect(terminal.output).toBe(
      lines(confirmed("psubscribe", `${space}*`, 1), `*4 | ${words("pmessage", `${space}*`, `${space}a`, "set")}`)
    )
  })

  test.each([["view", 0], ["view", 1], ["silence", 0]] as const)(
    "the end of a watch closes the connection without an error (remote: %s, watch %d)",
    async (remote, ending) => {
      const { terminal, watches } = sharded(remote)
      const before = await terminal.hear(subscribe)
      expect(terminal.ended).toBe(false)
      const watch = [...watches][ending]!
      watches.delete(watch)
      watch.sink.end({ type: "notLeader", leader: null })
      await terminal.hear("")
      expect([terminal.ended, terminal.output, watches.size]).toEqual([true, before, 0])
    }
  )

  test("a shard that does not answer in time closes the connection", async () => {
    const { terminal, watches } = sharded("silence", 20)
    terminal.send(subscribe)
    await vi.waitUntil(() => terminal.ended, { timeout: 60_000 })
    expect([terminal.output, watches.size]).toEqual(["", 0])
  })

  test("a refusal is an error, and leaves no subscription", async () => {
    const { terminal, watches } = sharded({ type: "refused", reason: "too old" })
    expect(await terminal.hear(`${subscribe}PING\r\n`)).toBe(lines("-ERR cannot subscribe: s2: too old", "+PONG"))
    expect([terminal.ended, watches.size]).toEqual([false, 0])
  })

  test("a refusal after a message closes the connection", async () => {
    const { terminal, watches } = sharded("silence")
    await terminal.hear(subscribe)
    const [own, remote] = watches
    own!.sink.send({ changes: [["a", "1"]], isLast: true, epoch: 0 })
    remote!.sink.end({ type: "refused", reason: "too old" })
    await terminal.hear("")
    expect(terminal.ended).toBe(true)
  })

  test("a client that leaves before the confirmation leaves no watch", async () => {
    const { terminal, watches } = sharded("silence")
    await terminal.hear(subscribe)
    terminal.conversation.abandon()
    await terminal.hear("")
    expect(watches.size).toBe(0)
  })
})

describe("a subscriber that does not read", () => {
  const long: KeyChange = ["k".repeat(2 ** 16), "1"]
  const stall = async (terminal: Terminal): Promise<void> => {
    terminal.takes = false
    await terminal.hear(`SUBSCRIBE ${event}set\r\n`)
  }

  test("gets every message when it reads again, before the next reply", async () => {
    const { change, terminal } = start()
    await stall(terminal)
    expect([change(long), change(long), change(long)]).toEqual([[true], [true], [true]])
    terminal.conversation.drained()
    await terminal.hear("PING\r\n")
    terminal.takes = true
    terminal.conversation.drained()
    expect(terminal.output.replaceAll(long[0], "LONG").match(/LONG|pong/g)).toEqual(["LONG", "LONG", "LONG", "pong"])
  })

  test("is disconnected when all backlogs together exceed the limit, the oldest first", async () => {
    const { change, connect, terminal: older } = start()
    const [newer, eighth] = [connect(), Array<KeyChange>(maxBacklogBytes / 8 / long[0].length).fill(long)]
    await stall(older)
    change(...eighth)
    await stall(newer)
    const ended = []
    for (let round = 0; round < 9; round++) {
      change(...eighth)
      await newer.hear("")
      ended.push([older, newer].map((terminal) => terminal.ended ? "x" : "-").join(""))
    }
    expect(ended.join(" ")).toBe("-- -- -- x- x- x- x- xx xx")
  })
})
