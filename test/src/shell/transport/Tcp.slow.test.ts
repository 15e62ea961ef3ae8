// Goal: over real sockets, messages get through, and nothing that comes in does harm. Method: transports of this
// machine, and raw sockets that say what no transport would.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as net from "node:net"
import { afterEach, describe, expect, test } from "vitest"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { frame, longestFrame } from "../../../../src/shell/transport/Frames.ts"
import { encodeHello, encodeWelcome } from "../../../../src/shell/transport/Handshake.ts"
import { protocolVersion } from "../../../../src/wire/protocolVersion.ts"
import { sendLimits } from "../../../../src/shell/transport/SendQueue.ts"
import { encodeParcels } from "../../../../src/shell/transport/Parcels.ts"
import { maxFragmentsInFlight } from "../../../../src/shell/transport/Fragments.ts"
import { layerTcp, type TcpOptions } from "../../../../src/shell/transport/Tcp.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { fine, Link } from "../../../../check/runs/nemesis/Proxy.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { append, optionsFor, Raw, type Running, start as startOne, vote } from "./transports.ts"
import { mockLookup } from "../../../support/mockLookup.ts"
import { layerTrusting } from "./layerTrusting.ts"

const running = new Set<Running>()
const raws = new Set<Raw>()
const listeners = new Set<net.Server>()

const start = async (options: TcpOptions, how?: Parameters<typeof startOne>[1]) => {
  const one = await startOne(options, how)
  running.add(one)
  return one
}
const stop = async (one: Running) => {
  running.delete(one)
  await one.close()
}
const raw = (port: number) => {
  const one = new Raw(port)
  raws.add(one)
  return one
}
afterEach(async () => {
  for (const { socket } of raws) socket.destroy()
  for (const one of running) await stop(one)
  for (const listener of listeners) listener.close()
  for (const all of [raws, running, listeners]) all.clear()
})

const options = async (count: number) => optionsFor(await freePorts(count)) as ReadonlyArray<TcpOptions> & {
  readonly 0: TcpOptions
  readonly 1: TcpOptions
  readonly 2: TcpOptions
}
const moment = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))
const lines = (one: Running, part: string) => one.log.filter((line) => line.includes(part))
/** But that a peer isn't there. */
const warnings = (one: Running) => lines(one, "Warn: ").filter((line) => !line.includes("ECONNREFUSED"))
const connected = (a: Running, b: Running) =>
  until(`${a.id} is connected to ${b.id}`, () => a.counts(b.id).out.connected)

/** Messages go from one to the other. */
const flows = async (from: Running, to: Running) => {
  const number = 10 ** 6 + to.received.length
  const before = to.received.length
  await connected(from, to)
  from.send(vote(from.id, to.id, number))
  await until(`a message from ${from.id} to ${to.id}`, () =>
    to.received.slice(before).some((parcel) => parcel.number === number && parcel.message.source === from.id))
}

const disk = { disk: "a1b2", starts: 1, blank: false }
const hello = (source: ServerId, dest: ServerId, incarnation = "one", version = protocolVersion) =>
  frame(encodeHello({ version, cluster: "test", id: source, agreement: {}, dest, incarnation, ...disk }))

const welcome = encodeWelcome(disk)
const isWelcome = (one: Raw) => until("the welcome", () => one.received.includes(welcome))

describe("delivery", () => {
  test("both ways between three", async () => {
    const all: Array<Running> = []
    for (const one of await options(3)) all.push(await start(one))
    for (const from of all) {
      for (const to of all) if (from !== to) for (let n = 1; n <= 50; n++) from.send(vote(from.id, to.id, n))
    }
    await until("all messages", () => all.every(({ received }) => received.length === 100))
    for (const to of all) {
      for (const from of all) {
        if (from === to) continue
        // In the order in which they were sent.
        const expected = Array.from({ length: 50 }, (_, n) => vote(from.id, to.id, n + 1))
        expect(to.received.filter(({ message }) => message.source === from.id)).toEqual(expected)
        expect(from.counts(to.id).out).toMatchObject({ connected: true, messages: 50, dropped: 0, waiting: 0 })
        expect(to.counts(from.id).in.messages).toBe(50)
      }
      expect(warnings(to)).toEqual([])
    }
  })

  test("of a message of many megabytes, which those after it overtake", async () => {
    const [o1, o2] = await options(2)
    const [s1, s2] = [await start(o1), await start(o2)]
    await connected(s1, s2)
    const parcels = [vote("s1", "s2", 1), append("s1", "s2", 2, 20 * 2 ** 20), vote("s1", "s2", 3)]
    s1.send(...parcels)
    await until("all of them", () => s2.received.length === 3)
    expect(s2.received.map(({ number }) => number)).toEqual([1, 3, 2])
    expect(s2.received[2]!.message).toEqual(parcels[1]!.message)
  })

  test("of a large message after one whose parts were lost", async () => {
    const [o1, o2] = await options(2)
    const s2 = await start(o2)
    const link = await Link.open(s2.port, new Random(1))
    try {
      const s1 = await start({ ...o1, peers: new Map([["s2", { host: "127.0.0.1", port: link.port }]]) })
      await connected(s1, s2)
      link.conditions = { ...fine, lost: 100 }
      s1.send(append("s1", "s2", 1, 2 ** 22))
      await until("all parts that may be on their way", () => link.toll.lost === maxFragmentsInFlight)
      link.conditions = fine
      s1.send(append("s1", "s2", 2, 2 ** 22))
      await until("the second", () => s2.received.length > 0)
      expect(s2.received.map(({ number }) => number)).toEqual([2])
    } finally {
      await link.close()
    }
  })

  // A character beyond Latin-1 takes two bytes.
  test.each([["€", longestFrame / 2], ["v", longestFrame]])("a message of %s that no frame can hold is dropped, and logged", async (character, count) => {
    const [o1, o2] = await options(2)
    const [s1, s2] = [await start(o1), await start(o2)]
    await connected(s1, s2)
    const long = append("s1", "s2", 1, 1)
    const entries = [{ term: 3, type: "command", value: character.repeat(count) } as const]
    s1.send({ ...long, message: { ...long.message, entries } as typeof long.message })
    await flows(s1, s2)
    expect(s2.received).toHaveLength(1)
    expect(s1.counts("s2").out.dropped).toBe(1)
    expect(lines(s1, "exceeds the frame limit")).toHaveLength(1)
  })
})

describe("mail", () => {
  test("comes through, whatever its text, also to oneself", async () => {
    const [o1, o2] = await options(2)
    const [s1, s2] = [await start(o1), await start(o2)]
    await connected(s1, s2)
    const texts = ["", "one\ntwo", "{[\0\xff", "é€😀\ud800", "v".repeat(3 * 2 ** 20)]
    for (const text of texts) for (const dest of ["s1", "s2", "s9"]) s1.post(dest, text)
    await until("all letters", () => [s1, s2].every(({ letters }) => letters.length === texts.length))
    for (const { letters } of [s1, s2]) expect(letters).toEqual(texts.map((text) => ({ source: "s1", text })))
    await flows(s1, s2)
  })
})

describe("a peer that is away", () => {
  const keptVotes = Math.floor(sendLimits.disconnected / 200)

  test("is found again after its next start", async () => {
    const [o1, o2] = await options(2)
    const s1 = await start(o1)
    const first = await start(o2)
    await flows(s1, first)
    await stop(first)
    await until("it is missed", () => !s1.counts("s2").out.connected)
    for (let n = 1; n <= 1000; n++) s1.send(vote("s1", "s2", n))
    expect(s1.counts("s2").out.waiting).toBe(keptVotes)
    const second = await start(o2)
    await flows(s1, second)
    await flows(second, s1)
    expect(s1.counts("s2").out.connections).toBe(2)
    // One line for all attempts in between.
    expect(lines(s1, "s1 has no connection to s2").length).toBeLessThanOrEqual(2)
  })

  test("is told only the latest of what it missed", async () => {
    const [o1, o2] = await options(2)
    const s1 = await start(o1)
    for (let n = 1; n <= 5000; n++) s1.send(vote("s1", "s2", n))
    const { dropped, waiting } = s1.counts("s2").out
    expect({ dropped, waiting }).toEqual({ dropped: 5000 - keptVotes, waiting: keptVotes })
    const s2 = await start(o2)
    await until("the latest", () => s2.received.length === keptVotes)
    expect(s2.received.at(-1)!.number).toBe(5000)
  })

  test("and silent, though it takes connections, is given up, and harms nobody", async () => {
    const [o1, o2, o3] = await options(3)
    let taken = 0
    // As a process that was stopped: the system takes the connection, and bytes for a while.
    listeners.add(net.createServer((socket) => {
      taken++
      socket.on("error", () => {})
    }).listen(o2.listen))
    const [s1, s3] = [await start(o1), await start(o3)]
    for (let n = 1; n <= 100; n++) s1.send(append("s1", "s2", n, 10_000))
    await flows(s1, s3)
    await until("another attempt", () => taken >= 4)
    await flows(s3, s1)
    expect(lines(s1, "s1 has no connection to s2")).toEqual([expect.stringContaining("no response for 3000 ms")])
    expect(s1.counts("s2").out.waiting).toBe(1)
  })

  test("whose name is not resolved in time, is reported with the lookup", async () => {
    const [o1, o2] = await options(2)
    mockLookup()
    const s1 = await start({ ...o1, peers: new Map([["s2", { ...o2.listen, host: "s2.test" }]]) })
    await until("a warning", () => warnings(s1).length > 0)
    expect(warnings(s1)[0]).toContain("the DNS lookup of s2.test has not finished within 3000 ms")
  })

  test("that falls silent after its welcome, is dialled anew", async () => {
    const [o1, o2] = await options(2)
    let taken = 0
    listeners.add(net.createServer((socket) => {
      taken++
      socket.on("error", () => {})
      socket.once("data", () => socket.write(frame(welcome)))
    }).listen(o2.listen))
    const s1 = await start(o1)
    await until("a connection", () => s1.counts("s2").out.connected)
    await until("another one", () => s1.counts("s2").out.connections === 2)
    expect(taken).toBe(2)
    expect(warnings(s1).at(-1)).toContain("no response for 3000 ms")
  })
})

describe("one line for a refusal on each side, however often it is tried:", () => {
  /** `s1` as it should be, and a dialler that it refuses. */
  const refused = async (change: (all: ReadonlyArray<TcpOptions>) => TcpOptions, reason: string) => {
    const all = await options(3)
    const s1 = await start(all[0])
    const other = await start(change(all))
    const said = () => [
      lines(s1, `s1 refused a connection from "${other.id}" (127.0.0.1): ${reason}`),
      lines(other, `${other.id} has no connection to`).filter((line) => line.includes(`refused: ${reason}`))
    ]
    await until("a line on each side", () => said().every(({ length }) => length > 0))
    // Time for more attempts.
    await moment(700)
    expect(said().map(({ length }) => length)).toEqual([1, 1])
    return { all, s1, other }
  }

  test("another cluster", async () => {
    await refused((all) => ({ ...all[1]!, cluster: "prod" }), `configuration mismatch: the caller has cluster "prod", s1 has cluster "test"`)
  })

  test("an unknown server", async () => {
    await refused((all) => ({ ...all[1]!, id: "s9" }), `"s9" is not a member of this cluster`)
  })

  test("one that looks for another server", async () => {
    const wrong = (all: ReadonlyArray<TcpOptions>) => new Map([["s3", all[0]!.listen]])
    await refused((all) => ({ ...all[1]!, peers: wrong(all) }), `the connection is meant for "s3", but reached s1`)
  })

  test("itself", async () => {
    const [o1] = await options(1)
    const s1 = await start({ ...o1, peers: new Map([["s2", o1.listen]]) })
    await until("both lines", () => lines(s1, "s1 refused").length > 0 && lines(s1, "s1 has no connection").length > 0)
    await moment(700)
    expect(lines(s1, `s1 refused a connection from "s1"`)).toHaveLength(1)
    expect(lines(s1, "s1 has no connection to s2")).toEqual([
      expect.stringContaining("both servers have the id s1")
    ])
  })

  test("another configuration; and when a person has mended it, it is let in", async () => {
    const { all, other, s1 } = await refused((all) => ({ ...all[1]!, agreement: { shards: 2 } }), "configuration mismatch: the caller has shards 2")
    await stop(other)
    const mended = await start(all[1]!)
    await flows(mended, s1)
  })

  test("another protocol version", async () => {
    const [o1] = await options(2)
    const s1 = await start(o1)
    for (let n = 0; n < 2; n++) {
      const one = raw(s1.port).say(hello("s2", "s1", "one", 7))
      await until("the end", () => one.closed)
      expect(one.received.toString()).toContain(`the protocol differs: the caller has version 7, s1 has version ${protocolVersion}`)
    }
    expect(warnings(s1)).toEqual([
      expect.stringContaining(`s1 refused a connection from "s2" (127.0.0.1): the protocol differs: the caller has version 7`)
    ])
  })
})

describe("a later start of a peer", () => {
  test("takes its place: what an earlier one still sends is lost, and it isn't let in again", async () => {
    const [o1] = await options(2)
    const s1 = await start(o1)
    const say = (number: number) => frame(encodeParcels([vote("s2", "s1", number)]))
    const first = raw(s1.port).say(hello("s2", "s1", "first"))
    await isWelcome(first)
    first.say(say(1))
    await until("its message", () => s1.received.length === 1)
    const second = raw(s1.port).say(hello("s2", "s1", "second"))
    await isWelcome(second)
    first.say(say(2))
    await until("the end of the first", () => first.closed)
    const again = raw(s1.port).say(hello("s2", "s1", "first"), say(3))
    await until("its refusal", () => again.closed)
    expect(again.received.toString()).toContain("a newer process of s2 has already connected")
    second.say(say(4))
    await until("the message of the second", () => s1.received.length === 2)
    expect(s1.received.map(({ number }) => number)).toEqual([1, 4])
  })
})

describe("what isn't a message", () => {
  const good = frame(encodeParcels([vote("s2", "s1", 1)]))
  test.each<[string, ReadonlyArray<Uint8Array>, string]>([
    ["no JSON", [frame("hello")], "not JSON"],
    ["of another server", [frame(encodeParcels([vote("s3", "s1", 1)]))], "item 1 of 1"],
    ["to another server", [frame(encodeParcels([vote("s2", "s3", 1)]))], "item 1 of 1"],
    ["a letter cut short", [frame(`{"mail":[2,3]}\n\x01four`)], "malformed frame: control message 2 of 2 is missing"],
    ["a letter and more", [frame(`{"mail":[4]}\n\x01fourth`)], "malformed frame: extra bytes after the control messages"],
    ["a part in a part", [frame(Buffer.from([0, 0, 0, 0, 0, 0, 0, 0, 1, 0]))], "not JSON"],
    ["too long", [Buffer.from([4, 0, 0, 1])], `a frame of ${longestFrame + 1} bytes`],
    ["a greeting once more", [hello("s2", "s1")], "malformed frame: no control messages"]
  ])("%s: ends its connection with one line", async (_, bytes, reason) => {
    const [o1, , o3] = await options(3)
    const [s1, s3] = [await start(o1), await start(o3)]
    await flows(s3, s1)
    const before = s1.received.length
    const one = raw(s1.port).say(hello("s2", "s1"))
    await isWelcome(one)
    // In one piece, twice, and something good after it.
    one.say(Buffer.concat([...bytes, ...bytes, good]))
    await until("its end", () => one.closed)
    expect(lines(s1, "s1 dropped a connection from s2")).toEqual([expect.stringContaining(reason)])
    expect(s1.received).toHaveLength(before)
    await flows(s3, s1)
    expect(s3.counts("s1").out.connections).toBe(1)
  })

  test("from a stranger: ends its connection, and takes no memory", async () => {
    const [o1] = await options(2)
    const s1 = await start(o1)
    for (const bytes of [Buffer.from("GET / HTTP/1.1\r\n\r\n"), frame("x".repeat(5000)), frame("{}")]) {
      const one = raw(s1.port).say(bytes)
      await until("its end", () => one.closed)
    }
    expect(warnings(s1)).toEqual([
      expect.stringContaining("a frame of 1195725856 bytes exceeds the limit of 4096"),
      expect.stringContaining("a frame of 5000 bytes exceeds the limit of 4096"),
      expect.stringContaining("does not use Lockstep's peer protocol")
    ])
  })

  test("silent connections replace each other, and neither keep a peer out nor replace it", async () => {
    const [o1, o2] = await options(2)
    const s1 = await start({ ...o1, maxPending: 2 })
    const flood = async () => {
      const silent = Array.from({ length: 10 }, () => raw(s1.port))
      await until("all but two are closed", () => silent.filter(({ closed }) => !closed).length <= 2)
    }
    await flood()
    const s2 = await start(o2)
    await connected(s1, s2)
    await flood()
    await flows(s2, s1)
    expect(s2.counts("s1").out.connections).toBe(1)
  })

  test("nothing at all: ends its connection after a while", async () => {
    const [o1] = await options(2)
    const s1 = await start(o1)
    const one = raw(s1.port)
    await until("its end", () => one.closed)
    expect(warnings(s1)).toEqual([expect.stringContaining("s1 dropped a connection from 127.0.0.1: no handshake within 3000 ms")])
  })
})

describe("a peer that doesn't keep up", () => {
  test("costs a bounded amount of memory, and nobody else waits", async () => {
    const [o1, o2, o3] = await options(3)
    const [s1, s3] = [await start(o1), await start(o3)]
    const s2 = await start(o2)
    await connected(s1, s2)
    const bytes = 100_000
    // The peer is in this process, so it reads nothing during the loop.
    for (let n = 1; n <= 3000; n++) s1.send(append("s1", "s2", n, bytes))
    const { dropped, messages, waiting } = s1.counts("s2").out
    expect(messages + dropped + waiting).toBe(3000)
    expect(waiting * bytes).toBeLessThanOrEqual(sendLimits.lane + bytes)
    expect(dropped).toBeGreaterThan(1000)
    await flows(s1, s3)
    expect(s1.counts("s2").out).toMatchObject({ connected: true, connections: 1 })
    await until("all that was not dropped", () => s2.received.length === 3000 - dropped)
    expect(s1.counts("s2").out.waiting).toBe(0)
  })
})

describe("a start fails", () => {
  const failure = (options: TcpOptions) => Effect.runPromise(Effect.flip(Effect.scoped(Layer.build(Layer.provide(layerTcp(options), layerTrusting)))))

  test("where another program listens", async () => {
    const [o1] = await options(2)
    await start(o1)
    expect(await failure(o1)).toMatchObject({
      _tag: "TransportError",
      kind: "inUse",
      message: `127.0.0.1:${o1.listen.port} is in use by another program`
    })
  })

  test("at an address that isn't ours", async () => {
    const [o1] = await options(2)
    // Kept for documentation: nobody has it.
    const error = await failure({ ...o1, listen: { host: "192.0.2.1", port: 0 }, insecure: true })
    expect(error).toMatchObject({ kind: "listen", message: expect.stringContaining("cannot listen on 192.0.2.1:0: ") })
  })

  test.each(["0.0.0.0", "::", "192.0.2.1", "example.org"])("without TLS at %s", async (host) => {
    const [o1] = await options(2)
    const error = await failure({ ...o1, listen: { host, port: 0 } })
    expect(error).toMatchObject({ kind: "insecure", message: expect.stringContaining(`${host}:0 can be reached`) })
  })

  test("with TLS files that aren't", async () => {
    const [o1] = await options(2)
    const error = await failure({ ...o1, tls: { ca: "ca", cert: "cert", key: "key" } })
    expect(error).toMatchObject({ kind: "certificate", message: expect.stringMatching(/^TLS files: [^\n]+$/) })
  })
})

test("a close is prompt, and the port is free then", async () => {
  const [o1, o2] = await options(2)
  for (let round = 0; round < 3; round++) {
    const s1 = await start(o1)
    const idle = raw(s1.port)
    if (round === 1) await flows(await start(o2), s1)
    await stop(s1)
    expect(lines(s1, "no handshake")).toEqual([])
    await until("the idle one is closed", () => idle.closed)
  }
})
