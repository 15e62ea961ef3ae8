/**
 * The send queue for one peer. Ordered traffic has separate lanes: one per group for a leader's messages to a follower;
 * one for control messages; and one for replies, votes and repeated heartbeats, which are small and wait for nothing
 * else. Lanes are served round-robin, one frame each. A large message is sent in fragments, so that other lanes can
 * overtake it. Only one message is fragmented at a time, so the peer buffers only one.
 */
import type { Message } from "../../raft/Message.ts"
import { defaultGroup, large, weight } from "../Transport.ts"
import type { Extension, GroupId, Parcel } from "../Transport.ts"
import { frame, longestFrame } from "./Frames.ts"
import { encodeControlFrame } from "./ControlFrames.ts"
import { Outbox, whileAway, whileConnected } from "./Outbox.ts"
import type { OutboxLimits } from "./Outbox.ts"
import { encodeParcels, parcelsToOlder } from "./Parcels.ts"
import { Fragmenter, maxFragmentsInFlight } from "./Fragments.ts"

/** For a peer that doesn't know what waits. */
const nothing: OutboxLimits = { messages: 0, bytes: 0 }

class Lane<A> extends Outbox<A> {
  /** The latest message, if that is large. */
  latestLarge: Message | undefined
  readonly #encode: (some: ReadonlyArray<A>) => Buffer
  readonly #toOlder: (some: ReadonlyArray<A>, takes: ReadonlySet<Extension>) => ReadonlyArray<A>

  /** `toOlder`: what of it goes to programs that don't know all members to change. */
  constructor(
    weigh: (one: A) => number,
    encode: (some: ReadonlyArray<A>) => Buffer,
    toOlder: (some: ReadonlyArray<A>, takes: ReadonlySet<Extension>) => ReadonlyArray<A> = (some) => some
  ) {
    super(weigh)
    this.#encode = encode
    this.#toOlder = toOlder
  }

  get isLarge(): boolean {
    return this.nextWeight > large
  }

  /**
   * The body of the next frame, and how many messages it has: a large one is alone, and others aren't large together. `undefined`:
   * none of them was for this peer.
   */
  takeFrame(takes: ReadonlySet<Extension>): { readonly body: Buffer; readonly count: number } | undefined {
    const some: Array<A> = []
    let left = large
    do {
      left -= this.nextWeight
      some.push(this.take()!)
    } while (this.length > 0 && this.nextWeight <= left)
    const told = takes.has("groups") ? some : this.#toOlder(some, takes)
    this.dropped += some.length - told.length
    return told.length === 0 ? undefined : { body: this.#encode(told), count: told.length }
  }
}

/** Whether a leader's message carries the same batch or snapshot chunk as an earlier one. */
const repeats = (m: Message, earlier: Message): boolean => {
  if (m.term !== earlier.term) return false
  if (m.type === "AppendEntriesRequest" && earlier.type === m.type) {
    return m.prevLogIndex === earlier.prevLogIndex && m.entries.at(-1) === earlier.entries.at(-1)
  }
  return m.type === "InstallSnapshotRequest" && earlier.type === m.type
    && m.lastIncludedIndex === earlier.lastIncludedIndex && m.offset === earlier.offset
}

const parcelLane = (): Lane<Parcel> => new Lane(({ message }) => weight(message), encodeParcels, parcelsToOlder)

export class SendQueue {
  /** Messages that have left. */
  messages = 0
  readonly #tooLong: (bytes: number) => void
  #tooLongCount = 0
  readonly #small = parcelLane()
  readonly #leaders = new Map<GroupId, Lane<Parcel>>()
  readonly #mail = new Lane<string>((text) => 2 * text.length, encodeControlFrame)
  /** All but the first take turns. */
  readonly #lanes: Array<Lane<Parcel> | Lane<string>> = [this.#small, this.#mail]
  #limits = whileAway
  #takes: ReadonlySet<Extension> = new Set()
  #cutter = new Fragmenter()
  /** Where the message comes from that is being cut. */
  #inParts: Lane<Parcel> | Lane<string> | undefined
  /** The lane of the latest fragmented message. */
  #fragmented: Lane<Parcel> | Lane<string> | undefined
  #partsOnTheirWay = 0

  /** `tooLong` hears of messages that no frame can hold: they are dropped. */
  constructor(tooLong: (bytes: number) => void) {
    this.#tooLong = tooLong
  }

  get waiting(): number {
    return this.#lanes.reduce((sum, { length }) => sum + length, 0)
  }

  get dropped(): number {
    return this.#lanes.reduce((sum, { dropped }) => sum + dropped, this.#tooLongCount)
  }

  add(parcel: Parcel): void {
    const { again, group = defaultGroup, message: { type } } = parcel
    const isLeaders = type === "AppendEntriesRequest" || type === "InstallSnapshotRequest"
    const lane = isLeaders && !again ? this.#leaders.get(group) ?? this.#open(group) : this.#small
    const bytes = weight(parcel.message)
    // The lane would drop such a message without a report.
    if (bytes > longestFrame) return this.#dropTooLong(bytes)
    // On a slow link, the copies of a probe would pile up ahead of the next one.
    const isInFlight = lane.length > 0 || lane === this.#inParts || (lane === this.#fragmented && this.#partsOnTheirWay > 0)
    if (isInFlight && lane.latestLarge !== undefined && repeats(parcel.message, lane.latestLarge)) return
    lane.latestLarge = bytes > large ? parcel.message : undefined
    lane.add(parcel)
  }

  #dropTooLong(bytes: number): void {
    this.#tooLongCount++
    this.#tooLong(bytes)
  }

  #open(group: GroupId): Lane<Parcel> {
    const lane = parcelLane()
    lane.limits = this.#limits
    this.#leaders.set(group, lane)
    this.#lanes.push(lane)
    return lane
  }

  post(text: string): void {
    this.#mail.add(text)
  }

  /** There is a new connection, to a peer that takes these. */
  connected(takes: ReadonlySet<Extension>): void {
    this.#takes = takes
    this.#begin(whileConnected)
    if (!takes.has("mail")) this.#mail.limits = nothing
  }

  /** The connection is lost, and what was on its way. */
  away(): void {
    this.#begin(whileAway)
  }

  #begin(limits: OutboxLimits): void {
    this.#limits = limits
    for (const lane of this.#lanes) lane.limits = limits
    this.#cutter = new Fragmenter()
    this.#inParts = undefined
    this.#partsOnTheirWay = 0
  }

  /** The peer has taken a part: one more may go. */
  taken(): void {
    this.#partsOnTheirWay = Math.max(0, this.#partsOnTheirWay - 1)
  }

  /** No part has come to the peer for a while: what was on its way is lost. */
  idle(): void {
    this.#partsOnTheirWay = 0
  }

  /** The pieces of the next frame, if one may go now. */
  next(): ReadonlyArray<Buffer> | undefined {
    for (const [n, lane] of this.#lanes.entries()) {
      const pieces = this.#from(lane)
      if (pieces === undefined) continue
      if (n > 0) this.#lanes.push(...this.#lanes.splice(n, 1))
      return pieces
    }
    return undefined
  }

  #from(lane: Lane<Parcel> | Lane<string>): ReadonlyArray<Buffer> | undefined {
    if (lane === this.#inParts) return this.#part()
    while (lane.length > 0) {
      const inParts = lane.isLarge && this.#takes.has("parts")
      if (inParts && this.#inParts !== undefined) return undefined
      const next = lane.takeFrame(this.#takes)
      if (next === undefined) continue
      const { body, count } = next
      if (body.length > longestFrame) {
        this.#dropTooLong(body.length)
        continue
      }
      this.messages += count
      if (!inParts) return [frame(body)]
      this.#inParts = this.#fragmented = lane
      this.#cutter.begin(body)
      return this.#part()
    }
    return undefined
  }

  #part(): ReadonlyArray<Buffer> | undefined {
    if (this.#partsOnTheirWay >= maxFragmentsInFlight) return undefined
    this.#partsOnTheirWay++
    const part = this.#cutter.next()
    if (this.#cutter.done) this.#inParts = undefined
    return part
  }
}
