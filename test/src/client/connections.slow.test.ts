// Goal: each kind of connection of the client library and of forwarding refuses another protocol or cluster, replaces
// a connection that has fallen silent, and takes `UNKNOWN` for what it is. Method: a stand-in server on the loopback.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { once } from "node:events"
import * as net from "node:net"
import { describe, expect, onTestFinished, test } from "vitest"
import { layerClerks } from "../../../src/client/Clerks.ts"
import { Front } from "../../../src/client/Frontend.ts"
import { Gateway } from "../../../src/client/Gateway.ts"
import { connect } from "../../../entries/client.ts"
import { layer } from "../../../src/client/RemoteServers.ts"
import { overdue, protocolMismatch, Servers } from "../../../src/client/Servers.ts"
import { layerLocalRouting } from "../../../src/shell/startup/LocalRouting.ts"

const bulk = (text) => `$${text.length}\r\n${text}`

/** `replies` has the reply to each command by its name, or a function of the connection's number that gives one. */
const standIn = async (cluster, replies = {}) => {
  const [commands, sockets] = [[], []]
  const usual = {
    INFO: bulk(`lockstep_cluster:${cluster}\r\n`),
    "LOCKSTEP.SERVERS": "*0",
    "LOCKSTEP.OPEN": ":7",
    "LOCKSTEP.DO": "+OK",
    "LOCKSTEP.READ": `*1\r\n${bulk("v")}`
  }
  const server = net.createServer((socket) => {
    const number = sockets.push(socket.on("error", () => {}))
    let isSilent = false
    socket.on("data", (bytes) => {
      for (const [, name] of `${bytes}`.matchAll(/\*\d+\r\n\$\d+\r\n([A-Z.]+)\r\n/g)) {
        commands.push(name)
        const given = { ...usual, ...replies }[name] ?? "-ERR unknown command"
        const reply = typeof given === "function" ? given(number, socket) : given
        isSilent ||= reply === undefined
        if (!isSilent) socket.write(`${reply}\r\n`)
      }
    })
  })
  await once(server.listen(0, "127.0.0.1"), "listening")
  onTestFinished(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  return { commands, sockets, address: { host: "127.0.0.1", port: server.address().port } }
}

const clientOf = ({ address }, patience) => {
  const client = connect({ servers: [`127.0.0.1:${address.port}`], cluster: "ours", patience })
  onTestFinished(() => client.close())
  return client
}

/** A client that names no cluster. */
const plainClient = ({ address }, patience) => {
  const client = connect({ servers: [`127.0.0.1:${address.port}`], patience })
  onTestFinished(() => client.close())
  return client
}

/** A server s1, which is no leader, forwards to the stand-in. */
const forwarded = ({ address }, patience, work, sharding = {}) => {
  const notLeader = Effect.succeed({ type: "notLeader", leader: "s2" })
  const routing = layerLocalRouting({ servers: new Map([["s1", address], ["s2", address]]), cluster: "ours" })
  return Effect.runPromise(Effect.provide(
    Gateway.use(work),
    layerClerks("s1", { patience }).pipe(
      Layer.provide(routing),
      Layer.provide(Layer.succeed(Front, { id: "s1", ask: () => notLeader, ...sharding }))
    )
  ))
}

const put = { op: "put", key: "k", value: "v" }

/** The replies to `LOCKSTEP.OPEN`: this refusal, and then sessions. */
const openings = (refusal) => {
  let isFirst = true
  return () => isFirst ? (isFirst = false, refusal) : ":7"
}

const kinds = {
  "a write": (server, patience) => clientOf(server, patience).put("k", "v"),
  "a read": (server, patience) => clientOf(server, patience).get("k"),
  "a forwarded write": (server, patience) => forwarded(server, patience, (gateway) => gateway.execute(put))
}

const allKinds = {
  ...kinds,
  "a lock": (server, patience) => clientOf(server, patience).lock("report", { patience }),
  "a watch": (server, patience) => clientOf(server, patience).watch("k")[Symbol.asyncIterator]().next()
}

describe.each([
  ["a protocol whose refusal has other words", "-ERR any words", "any words"],
  ["a later protocol", `-ERR ${protocolMismatch("99", "3")}`, "the server has version 99"]
])("a server of %s", (_, refusal, detail) => {
  const start = () => standIn("ours", { "LOCKSTEP.SERVERS": refusal })
  const cause = `the protocol differs: ${detail}`
  const { "a forwarded write": forward, ...ofLibrary } = allKinds
  /** Longer than the test may take, so no call ends by a timeout. */
  const patience = 3_600_000

  test.each(Object.entries(ofLibrary))("makes %s fail at once, with the cause", async (_, call) => {
    const server = await start()
    await expect(call(server, patience)).rejects.toThrow(cause)
    expect(new Set(server.commands)).toEqual(new Set(["LOCKSTEP.SERVERS", "INFO"]))
  })

  test("is refused by a client that names no cluster", async () => {
    const server = await start()
    const client = connect({ servers: [`127.0.0.1:${server.address.port}`], patience })
    onTestFinished(client.close)
    await expect(client.put("k", "v")).rejects.toMatchObject({
      _tag: "Unavailable",
      message: expect.stringContaining(cause)
    })
    expect(new Set(server.commands)).toEqual(new Set(["LOCKSTEP.SERVERS", "INFO"]))
  })

  test("gets no forwarded request", async () => {
    const server = await start()
    // A slow machine may end a call before the check.
    await expect.poll(() => forward(server, 300).catch(({ message }) => message), { timeout: 60_000 }).toContain(cause)
    expect(new Set(server.commands)).toEqual(new Set(["LOCKSTEP.SERVERS", "INFO"]))
  })

  test("is skipped if another server has the client's protocol", async () => {
    const servers = [await start(), await standIn("ours", { "LOCKSTEP.OPEN": openings("-NOTLEADER") })]
    const client = connect({ servers: servers.map(({ address }) => `127.0.0.1:${address.port}`), patience })
    onTestFinished(client.close)
    await client.put("k", "v")
    expect(servers.map(({ commands }) => commands.at(-1))).toEqual(["INFO", "LOCKSTEP.DO"])
  })
})

test.each([
  ["OVERDUE any words", true],
  [overdue.reason, false]
])("whether a read goes through the log after the error `%s`: %s", async (error, usesLog) => {
  const server = await standIn("ours", { "LOCKSTEP.READ": `-${error}`, "LOCKSTEP.DO": "$-1" })
  await clientOf(server, 60_000).get("k", { read: "follower" }).catch(() => {})
  expect(server.commands.at(-1)).toBe(usesLog ? "LOCKSTEP.DO" : "LOCKSTEP.READ")
})

test("a server without room is tried again", async () => {
  const full = (connection, socket) => connection === 1 ? void socket.end("-ERR any words\r\n") : "*0"
  const server = await standIn("ours", { "LOCKSTEP.SERVERS": full })
  await clientOf(server, 60_000).put("k", "v")
  expect(server.sockets.length).toBeGreaterThan(1)
})

test.each(Object.entries(allKinds))("%s sends nothing to a server of another cluster", async (_, call) => {
  const server = await standIn("theirs")
  await expect(call(server, 500)).rejects.toBeDefined()
  expect(new Set(server.commands)).toEqual(new Set(["LOCKSTEP.SERVERS", "INFO"]))
})

describe("a client that names no cluster", () => {
  const advice = /belongs to cluster "theirs", not to "ours".*connect again/
  const named = (cluster) => bulk(`lockstep_cluster:${cluster}\r\n`)

  test.each([
    ["a write", (client) => client.put("k", "v")],
    ["a read", (client) => client.get("k")],
    ["a lock", (client) => client.lock("report", { patience: 1000 })],
    ["a listing", (client) => client.list("k")]
  ])("sends %s only to the cluster that it reached first", async (_, call) => {
    let cluster = "ours"
    const server = await standIn(cluster, { INFO: () => named(cluster), PING: "+PONG" })
    const client = plainClient(server, 1000)
    const outcomeOf = (promise) => promise.then(() => "done", ({ message }) => message)
    // A slow machine may end a call before the check.
    const eventually = (work) => expect.poll(() => outcomeOf(work()), { timeout: 20_000 })
    await eventually(() => client.put("k", "v")).toBe("done")

    cluster = "theirs"
    for (const socket of server.sockets) socket.destroy()
    server.commands.length = 0
    await eventually(() => call(client)).toMatch(advice)
    expect(server.commands.filter((name) => !["PING", "LOCKSTEP.SERVERS", "INFO"].includes(name))).toEqual([])
    await plainClient(server, 60_000).put("k", "v")

    cluster = "ours"
    await eventually(() => client.put("k", "v")).toBe("done")
  })

  test("fails at once if its certificate has no role", async () => {
    const denied = "-NOPERM the caller's role is none"
    const server = await standIn("ours", { "LOCKSTEP.SERVERS": denied, INFO: denied, "LOCKSTEP.OPEN": denied })
    await expect(plainClient(server, 3_600_000).put("k", "v")).rejects.toThrow("NOPERM")
  })
})

describe("the sharding of a server", () => {
  const info = (shards, hashTags = 0) => bulk(`lockstep_shards:${shards}\r\nlockstep_hash_tags:${hashTags}\r\n`)
  const count = ({ commands }, name) => commands.filter((one) => one === name).length
  const forward = (server, patience, work = (gateway) => gateway.execute(put)) =>
    forwarded(server, patience, work, { shards: 8 })

  test.each([
    ["10 shards", { INFO: info(10) }],
    ["8 shards with hash tags", { INFO: info(8, 1) }],
    ["no shards", { INFO: info(0) }]
  ])("a server with 8 shards forwards nothing to one with %s", async (theirs, replies) => {
    const server = await standIn("ours", replies)
    // A slow machine may end a call before the check.
    await expect.poll(() => forward(server, 300).then(() => "done", ({ message }) => message), { timeout: 60_000 })
      .toContain(`the server has ${theirs}, but the sender has 8 shards`)
    expect(count(server, "LOCKSTEP.DO")).toBe(0)
  })

  test("concurrent requests share one question", async () => {
    const server = await standIn("ours", { INFO: info(8) })
    await forward(server, 60_000, (gateway) => Effect.all(Array(20).fill(gateway.execute(put)), { concurrency: 20 }))
    expect([count(server, "INFO"), count(server, "LOCKSTEP.OPEN")]).toEqual([server.sockets.length, 20])
  })

  test("a client checks the connection on which it has learnt the sharding, once", async () => {
    const server = await standIn("ours", { INFO: info(8), "LOCKSTEP.OPEN": openings("-SHARDED 8 shards: say which") })
    const client = plainClient(server, 60_000)
    await Promise.all(Array.from({ length: 20 }, (_, n) => client.put(`k${n}`, "v")))
    expect(count(server, "INFO")).toBe(server.sockets.length + 1)
    expect(server.commands.lastIndexOf("INFO")).toBeLessThan(server.commands.indexOf("LOCKSTEP.DO"))
  })

  test("a client checks a connection only once without shards", async () => {
    const server = await standIn("ours")
    await plainClient(server, 60_000).put("k", "v")
    expect([count(server, "INFO"), count(server, "LOCKSTEP.OPEN")]).toEqual([server.sockets.length, 1])
  })
})

describe("a connection that falls silent", () => {
  const silentOnFirst = (reply) => (connection) => connection === 1 ? undefined : reply
  const replies = { "LOCKSTEP.OPEN": silentOnFirst(":7"), "LOCKSTEP.READ": silentOnFirst(`*1\r\n${bulk("v")}`) }

  test.each(Object.entries(kinds))("is replaced, so that %s succeeds", async (_, call) => {
    const server = await standIn("ours", replies)
    await call(server, 60_000)
    expect(server.sockets.length).toBeGreaterThan(1)
  })

  test("is replaced for a lock", async () => {
    const server = await standIn("ours", replies)
    void clientOf(server, 60_000).lock("report", { patience: 60_000 }).catch(() => {})
    await expect.poll(() => server.sockets.length, { timeout: 60_000 }).toBeGreaterThan(1)
  })
})

describe("an error reply", () => {
  const unknown = "-UNKNOWN outcome unknown: internal error"
  const ask = ({ address }, work) =>
    Effect.runPromise(Effect.provide(Servers.use(work), layer({ servers: new Map([["s1", address]]) })))

  test("`UNKNOWN` to a write is retried, and the outcome is unknown in the end", async () => {
    const server = await standIn("ours", { "LOCKSTEP.DO": unknown })
    await expect(clientOf(server, 2000).put("k", "v")).rejects.toMatchObject({ _tag: "OutcomeUnknown" })
    expect(server.commands.filter((name) => name === "LOCKSTEP.DO").length).toBeGreaterThan(1)
  })

  test.each([[unknown, "unreachable"], ["-a refusal without a code", "refused"]])(
    "%s to a `decide` counts as %s",
    async (reply, type) => {
      const decide = { type: "decide", id: "1:7:1", swap: { op: "swap", from: [], to: [] }, participants: [2] }
      const server = await standIn("ours", { "LOCKSTEP.TXN": reply })
      expect(await ask(server, (servers) => servers.transact("s1", decide, 60_000, 1))).toMatchObject({ type })
    }
  )

  test("`UNKNOWN` to a read makes it fall back to the log", async () => {
    const server = await standIn("ours", { "LOCKSTEP.READ": unknown, "LOCKSTEP.DO": bulk("logged") })
    expect(await clientOf(server, 60_000).get("k")).toBe("logged")
  })
})
