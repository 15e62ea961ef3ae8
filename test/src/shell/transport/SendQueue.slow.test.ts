// Goal: no small message waits for a large one, and each lane keeps its order. Method: a peer that reads one frame at a
// time.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import type { Parcel } from "../../../../src/shell/Transport.ts"
import { sendLimits, SendQueue } from "../../../../src/shell/transport/SendQueue.ts"
import { FrameSplitter, longestFrame } from "../../../../src/shell/transport/Frames.ts"
import { isControlFrame, decodeControlFrame } from "../../../../src/shell/transport/ControlFrames.ts"
import { decodeParcels } from "../../../../src/shell/transport/Parcels.ts"
import { isFragment, Reassembler, maxFragmentsInFlight } from "../../../../src/shell/transport/Fragments.ts"
import { append, vote } from "./transports.ts"

const large = 8 * 2 ** 20
const of = (group: string, parcel: Parcel): Parcel => ({ ...parcel, group })

/** A peer, and the numbers of the messages that it has got: `g2:7` is of a group, and mail is its text. */
class Peer {
  readonly departures = new SendQueue(() => {})
  readonly got: Array<string> = []
  #splitter = new FrameSplitter(longestFrame)
  #joiner = new Reassembler()
  parts = 0

  constructor() {
    this.connect()
  }

  /** A new connection. What has come of a message in parts on the one before is lost. */
  connect(): void {
    this.departures.connected()
    this.#splitter = new FrameSplitter(longestFrame)
    this.#joiner = new Reassembler()
  }

  #read(body: Buffer): void {
    const found = isControlFrame(body) ? decodeControlFrame(body) : decodeParcels({ source: "s1", dest: "s2" }, body)
    if (typeof found === "string") throw new Error(found)
    for (const one of found) {
      this.got.push(typeof one === "string" ? one : `${one.group === undefined ? "" : `${one.group}:`}${one.number}`)
    }
  }

  #receive(body: Buffer): void {
    if (!isFragment(body)) return this.#read(body)
    this.parts++
    for (const whole of this.#joiner.push(body) as ReadonlyArray<Buffer>) this.#read(whole)
  }

  /** Takes so many rounds of frames, or all that may go. Each comes so many `times`: lost, as it was sent, or twice. */
  take(frames = Infinity, times = 1): this {
    for (let n = 0; n < frames; n++) {
      const pieces = this.departures.next()
      if (pieces === undefined) break
      for (const body of this.#splitter.push(Buffer.concat(pieces)) as ReadonlyArray<Buffer>)
        for (let k = 0; k < times; k++) this.#receive(body)
    }
    return this
  }

  /** Takes all, and says a word for each part. */
  takeAll(): this {
    for (let before = -1; before !== this.parts;) {
      before = this.parts
      this.take()
      for (let n = before; n < this.parts; n++) this.departures.taken()
    }
    return this
  }
}

test("replies, votes, repeated heartbeats, other groups and control messages overtake a large message", () => {
  const peer = new Peer()
  peer.departures.add(append("s1", "s2", 1, large))
  peer.take(3)
  expect(peer.parts).toBe(3)
  peer.departures.add(vote("s1", "s2", 2))
  peer.departures.add({ ...append("s1", "s2", 3, 1), again: true })
  peer.departures.add(of("g2", append("s1", "s2", 4, 1)))
  peer.departures.post("mail")
  expect(peer.take(5).got.toSorted()).toEqual(["2", "3", "g2:4", "mail"])
  expect(peer.takeAll().got.at(-1)).toBe("1")
})

test("a leader's messages to a follower keep their order", () => {
  const peer = new Peer()
  for (const [n, bytes] of [1, large, 1, 1, large, 1].entries()) peer.departures.add(append("s1", "s2", n + 1, bytes))
  expect(peer.takeAll().got).toEqual(["1", "2", "3", "4", "5", "6"])
})

test("only one large message is in flight at a time", () => {
  const peer = new Peer()
  for (const group of ["g1", "g2"]) peer.departures.add(of(group, append("s1", "s2", 1, large)))
  peer.departures.post("m".repeat(large))
  // Else the joiner would lose some.
  expect(peer.takeAll().got.map((one) => one.slice(0, 4)).toSorted()).toEqual(["g1:1", "g2:1", "mmmm"])
})

test("groups take turns", () => {
  const peer = new Peer()
  for (let n = 1; n <= 8; n++) {
    for (const group of ["g1", "g2"]) peer.departures.add(of(group, append("s1", "s2", n, 200_000)))
  }
  expect(peer.take(4).got.toSorted()).toEqual(["g1:1", "g1:2", "g2:1", "g2:2"])
})

test("the number of unacknowledged fragments is limited", () => {
  const peer = new Peer()
  peer.departures.add(append("s1", "s2", 1, large))
  expect(peer.take().parts).toBe(maxFragmentsInFlight)
  for (const _ of [1, 2]) peer.departures.taken()
  expect(peer.take().parts).toBe(maxFragmentsInFlight + 2)
  // They are lost.
  peer.departures.idle()
  // A part that comes twice gives no credit.
  peer.departures.taken()
  expect(peer.take().parts).toBe(2 * maxFragmentsInFlight + 2)
  peer.departures.idle()
  expect(peer.takeAll().parts).toBe(Math.ceil(large / sendLimits.fragment) + 1)
})

test("a new connection does not continue a partly sent message", () => {
  const peer = new Peer()
  for (const n of [1, 2]) peer.departures.add(append("s1", "s2", n, large))
  peer.take(4)
  peer.connect()
  expect(peer.takeAll().got).toEqual(["2"])
})

test("despite lost and duplicated frames, messages arrive intact and in the order of their lane", async () => {
  const size = fc.constantFrom(1, 300_000, 700_000)
  const event = fc.oneof(
    fc.record({ type: fc.constant("say" as const), lane: fc.constantFrom("g1", "g2", "mail"), size }),
    fc.record({
      type: fc.constant("take" as const),
      frames: fc.integer({ min: 1, max: 12 }),
      times: fc.constantFrom(1, 1, 0, 2)
    }),
    fc.record({ type: fc.constantFrom("heard" as const, "idle" as const, "connected" as const) })
  )
  let whole = 0
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 30, size: "max" }), fc.boolean(), (events, isReliable) => {
      const peer = new Peer()
      const sent: Array<string> = []
      for (const [n, one] of events.entries()) {
        if (one.type === "say") {
          const mail = `mail:${n}:${String.fromCharCode(97 + n % 26).repeat(one.size)}`
          if (one.lane === "mail") peer.departures.post(mail)
          else peer.departures.add(of(one.lane, append("s1", "s2", n + 1, one.size)))
          sent.push(one.lane === "mail" ? mail : `${one.lane}:${n + 1}`)
        } else if (one.type === "take") peer.take(one.frames, isReliable ? 1 : one.times)
        else if (one.type === "heard") peer.departures.taken()
        else if (one.type === "idle") peer.departures.idle()
        else if (!isReliable) peer.connect()
      }
      peer.departures.idle()
      peer.takeAll()
      expect(peer.departures.waiting).toBe(0)
      for (const lane of ["g1", "g2", "mail"]) {
        const said = sent.filter((text) => text.startsWith(`${lane}:`))
        // As each came first.
        const places = [...new Set(peer.got)].filter((text) => text.startsWith(`${lane}:`)).map((text) =>
          said.indexOf(text)
        )
        expect(places.every((at, n) => at > (places[n - 1] ?? -1)), `${lane}: ${places.join()}`).toBe(true)
        if (!isReliable) continue
        expect(places).toEqual(said.map((_, n) => n))
        whole += said.length
      }
    }),
    { numRuns: 300 }
  )
  expect(whole).toBeGreaterThan(100)
})
