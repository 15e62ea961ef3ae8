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

/** The limits of a lane whose messages the peer's version does not support. */
const dropAll: OutboxLimits = { messages: 0, bytes: 0 }

class Lane<A> extends Outbox<A> {
  /** The latest message, if that is large. */
  latestLarge: Message | undefined
  readonly #encode: (batch: ReadonlyArray<A>) => Buffer
  readonly #toOlder: (batch: ReadonlyArray<A>, extensions: ReadonlySet<Extension>) => ReadonlyArray<A>

  /** `toOlder` selects the messages for a peer of an older version, which lacks the extension `groups`. */
  constructor(
    weigh: (item: A) => number,
    encode: (batch: ReadonlyArray<A>) => Buffer,
    toOlder: (batch: ReadonlyArray<A>, extensions: ReadonlySet<Extension>) => ReadonlyArray<A> = (batch) => batch
  ) {
    super(weigh)
    this.#encode = encode
    this.#toOlder = toOlder
  }

  get isLarge(): boolean {
    return this.nextWeight > large
  }

  /**
   * The body of the next frame, and its number of messages. A large message has a frame of its own, and small ones
   * share a frame up to that size. The result is `undefined` if the peer supports none of the messages.
   */
  takeFrame(extensions: ReadonlySet<Extension>): { readonly body: Buffer; readonly count: number } | undefined {
    const batch: Array<A> = []
    let room = large
    do {
      room -= this.nextWeight
      batch.push(this.take()!)
    } while (this.length > 0 && this.nextWeight <= room)
    const supported = extensions.has("groups") ? batch : this.#toOlder(batch, extensions)
    this.dropped += batch.length - supported.length
    return supported.length === 0 ? undefined : { body: this.#encode(supported), count: supported.length }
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
  /** The number of messages sent. */
  messages = 0
  readonly #tooLong: (bytes: number) => void
  #tooLongCount = 0
  readonly #small = parcelLane()
  readonly #leaders = new Map<GroupId, Lane<Parcel>>()
  readonly #control = new Lane<string>((text) => 2 * text.length, encodeControlFrame)
  /** The first lane has priority, and the others are served round-robin. */
  readonly #lanes: Array<Lane<Parcel> | Lane<string>> = [this.#small, this.#control]
  #limits = whileAway
  #extensions: ReadonlySet<Extension> = new Set()
  #fragmenter = new Fragmenter()
  /** The lane of the message that is being fragmented. */
  #fragmenting: Lane<Parcel> | Lane<string> | undefined
  /** The lane of the latest fragmented message. */
  #fragmented: Lane<Parcel> | Lane<string> | undefined
  #fragmentsInFlight = 0

  /** `tooLong` is called for each message that is dropped because no frame can hold it. */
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
    const isFromLeader = type === "AppendEntriesRequest" || type === "InstallSnapshotRequest"
    const lane = isFromLeader && !again ? this.#leaders.get(group) ?? this.#open(group) : this.#small
    const bytes = weight(parcel.message)
    // The lane would drop such a message without a report.
    if (bytes > longestFrame) return this.#dropTooLong(bytes)
    // On a slow link, the copies of a probe would pile up ahead of the next one.
    const isInFlight = lane.length > 0 || lane === this.#fragmenting
      || (lane === this.#fragmented && this.#fragmentsInFlight > 0)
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
    this.#control.add(text)
  }

  /** Starts a new connection, to a peer that supports these extensions. */
  connected(extensions: ReadonlySet<Extension>): void {
    this.#extensions = extensions
    this.#reset(whileConnected)
    if (!extensions.has("mail")) this.#control.limits = dropAll
  }

  /** Records the loss of the connection, and of the data in flight. */
  away(): void {
    this.#reset(whileAway)
  }

  #reset(limits: OutboxLimits): void {
    this.#limits = limits
    for (const lane of this.#lanes) lane.limits = limits
    this.#fragmenter = new Fragmenter()
    this.#fragmenting = undefined
    this.#fragmentsInFlight = 0
  }

  /** Records that the peer has acknowledged a fragment, which makes room for another. */
  taken(): void {
    this.#fragmentsInFlight = Math.max(0, this.#fragmentsInFlight - 1)
  }

  /** Treats the fragments in flight as lost, because the peer has received none for a while. */
  idle(): void {
    this.#fragmentsInFlight = 0
  }

  /** The buffers of the next frame, if one may be sent now. */
  next(): ReadonlyArray<Buffer> | undefined {
    for (const [n, lane] of this.#lanes.entries()) {
      const buffers = this.#nextFrom(lane)
      if (buffers === undefined) continue
      if (n > 0) this.#lanes.push(...this.#lanes.splice(n, 1))
      return buffers
    }
    return undefined
  }

  #nextFrom(lane: Lane<Parcel> | Lane<string>): ReadonlyArray<Buffer> | undefined {
    if (lane === this.#fragmenting) return this.#nextFragment()
    while (lane.length > 0) {
      const needsFragments = lane.isLarge && this.#extensions.has("parts")
      if (needsFragments && this.#fragmenting !== undefined) return undefined
      const next = lane.takeFrame(this.#extensions)
      if (next === undefined) continue
      const { body, count } = next
      if (body.length > longestFrame) {
        this.#dropTooLong(body.length)
        continue
      }
      this.messages += count
      if (!needsFragments) return [frame(body)]
      this.#fragmenting = this.#fragmented = lane
      this.#fragmenter.begin(body)
      return this.#nextFragment()
    }
    return undefined
  }

  #nextFragment(): ReadonlyArray<Buffer> | undefined {
    if (this.#fragmentsInFlight >= maxFragmentsInFlight) return undefined
    this.#fragmentsInFlight++
    const fragment = this.#fragmenter.next()
    if (this.#fragmenter.done) this.#fragmenting = undefined
    return fragment
  }
}
