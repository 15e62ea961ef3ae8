/**
 * The send queue for one peer. Ordered traffic has separate lanes: one per group for a leader's messages to a follower;
 * one for control messages; and one for replies, votes and repeated heartbeats, which are small and wait for nothing
 * else. Small Raft messages of all lanes share a frame. A large message is sent in fragments, so that other lanes can
 * overtake it. Only one message is fragmented at a time, so the peer buffers only one.
 *
 * For a slow peer, the queue holds 32 MiB per group, 1 MiB of replies, and control messages up to 32 MiB or half the
 * process's budget, and then drops new messages. For a disconnected peer, it holds the latest 16 KiB of each lane,
 * because outdated messages would delay the catch-up.
 */
import type { Writable } from "node:stream"
import type { Message } from "../../raft/Message.ts"
import { ByteBudget } from "../Budget.ts"
import { usualSliceSizes } from "../SliceSizes.ts"
import type { SliceSizes } from "../SliceSizes.ts"
import { defaultGroup, weight } from "../Transport.ts"
import type { GroupId, Parcel } from "../Transport.ts"
import { encodeControlFrame } from "./ControlFrames.ts"
import { Fragmenter, maxFragmentsInFlight } from "./Fragments.ts"
import { frame, longestFrame } from "./Frames.ts"
import { Lane } from "./Lane.ts"
import { encodeParcels } from "./Parcels.ts"
import { peerAccount } from "./peerAccount.ts"

/** In bytes. A simulation scales them down. */
export interface SendLimits {
  /** A lane of this size refuses new messages. A leader's window keeps its lane smaller. */
  readonly lane: number
  /** The same for the lane of replies and votes. */
  readonly replies: number
  /** Without a connection, a lane keeps only its latest messages, up to this size. */
  readonly disconnected: number
  /** Messages share a frame up to this size, and a larger message is fragmented. */
  readonly large: number
  readonly fragment: number
}

export const sendLimitsOf = ({ fragmentBytes, largeMessageBytes }: SliceSizes): SendLimits => ({
  lane: 32 * 2 ** 20,
  replies: 2 ** 20,
  disconnected: 2 ** 14,
  large: largeMessageBytes,
  fragment: fragmentBytes
})

export const sendLimits: SendLimits = sendLimitsOf(usualSliceSizes)

export type Sink = Pick<Writable, "cork" | "uncork" | "write" | "writableLength" | "writableNeedDrain">

/** Whether a leader's message begins with the same entry or snapshot chunk as an earlier one. */
const repeats = (m: Message, earlier: Message): boolean => {
  if (m.term !== earlier.term) return false
  if (m.type === "AppendEntriesRequest" && earlier.type === m.type)
    return m.entries[0] === earlier.entries[0] && m.prevLogIndex === earlier.prevLogIndex
  return m.type === "InstallSnapshotRequest" && earlier.type === m.type
    && m.lastIncludedIndex === earlier.lastIncludedIndex && m.offset === earlier.offset
}

class LeaderLane extends Lane<Parcel> {
  /** The latest message, unless a copy of it costs little, and the number of copies to drop after its arrival. */
  latest: { readonly message: Message; copies: number } | undefined
}

export class SendQueue {
  /** The totals of messages and bytes sent, and of messages dropped. */
  messages = 0
  bytes = 0
  dropped = 0
  readonly #tooLong: (bytes: number) => void
  readonly #limits: SendLimits
  readonly #controlLimit: number
  readonly #account: (held: number) => void
  readonly #replies = new Lane<Parcel>()
  readonly #control = new Lane<string>()
  readonly #byGroup = new Map<GroupId, LeaderLane>()
  /** In the order in which they fill the next shared frame. */
  readonly #leaders: Array<LeaderLane> = []
  /** In the order in which they may send a large message. The last lane has sent the latest one. */
  readonly #lanes: Array<Lane<Parcel> | Lane<string>> = [this.#replies, this.#control]
  #isConnected = false
  #fragmenter = new Fragmenter()
  #fragmentsInFlight = 0

  /** `tooLong` is called for each message that is dropped because no frame can hold it. */
  constructor(tooLong: (bytes: number) => void, budget = new ByteBudget(Infinity), limits: SendLimits = sendLimits) {
    this.#tooLong = tooLong
    this.#limits = limits
    this.#controlLimit = Math.min(limits.lane, budget.limit / 2)
    this.#account = peerAccount(budget)
  }

  get waiting(): number {
    return this.#lanes.reduce((sum, { length }) => sum + length, 0)
  }

  /** All bytes that wait, including the entries and snapshot chunks that a leader holds anyway. */
  get waitingBytes(): number {
    return this.#lanes.reduce((sum, { bytes }) => sum + bytes, this.#fragmenter.held)
  }

  add(parcel: Parcel): void {
    const { again, group = defaultGroup, message } = parcel
    const bytes = weight(message)
    if (again || (message.type !== "AppendEntriesRequest" && message.type !== "InstallSnapshotRequest"))
      return this.#put(this.#replies, parcel, bytes, this.#limits.replies)
    const lane = this.#byGroup.get(group) ?? this.#open(group)
    if (this.#isEarlyCopy(lane, message)) return
    // A snapshot makes the waiting messages obsolete. For a hung peer, a chunk of every snapshot would pile up.
    if (message.type === "InstallSnapshotRequest" && lane.bytes > this.#limits.large) this.#trim(lane, 0)
    const frames = bytes / this.#limits.large
    lane.latest = frames > 1 / 16 ? { message, copies: Math.floor(frames) } : undefined
    this.#put(lane, parcel, bytes, this.#limits.lane)
  }

  /**
   * Each heartbeat repeats a probe until the follower replies. The copies are dropped while the probe is in flight, and
   * then for one heartbeat per `large` bytes, in which the follower saves it.
   */
  #isEarlyCopy(lane: LeaderLane, message: Message): boolean {
    if (lane.latest === undefined || !repeats(message, lane.latest.message)) return false
    const isUnacknowledged = lane === this.#lanes.at(-1) && this.#fragmentsInFlight > 0
    return lane.length > 0 || this.#isFragmenting(lane) || isUnacknowledged || lane.latest.copies-- > 0
  }

  #open(group: GroupId): LeaderLane {
    const lane = new LeaderLane()
    this.#byGroup.set(group, lane)
    this.#leaders.push(lane)
    this.#lanes.unshift(lane)
    return lane
  }

  post(text: string): void {
    this.#put(this.#control, text, 200 + text.length, this.#controlLimit)
  }

  /** A full lane refuses the new message: a follower would reject all entries behind a dropped older one. */
  #put<A>(lane: Lane<A>, item: A, bytes: number, limit: number): void {
    if (bytes > longestFrame) this.#dropTooLong(bytes)
    else if (lane.bytes >= limit) this.dropped++
    else lane.add(item, bytes)
    if (!this.#isConnected) this.#trim(lane, this.#limits.disconnected)
  }

  #dropTooLong(bytes: number): void {
    this.dropped++
    this.#tooLong(bytes)
  }

  #trim(lane: Lane<unknown>, limit: number): void {
    for (; lane.bytes > limit; this.dropped++) lane.take()
  }

  /** Starts a new connection. */
  connected(): void {
    this.#reset(true)
  }

  /** Records the loss of the connection, and of the data in flight. The little that remains is not in the budget. */
  away(): void {
    this.#reset(false)
    for (const lane of this.#lanes) this.#trim(lane, this.#limits.disconnected)
    this.#account(0)
  }

  #reset(isConnected: boolean): void {
    this.#isConnected = isConnected
    this.#fragmenter = new Fragmenter(this.#limits.fragment)
    this.#fragmentsInFlight = 0
    for (const lane of this.#leaders) lane.latest = undefined
  }

  /** Records that the peer has acknowledged a fragment, which makes room for another. */
  taken(): void {
    this.#fragmentsInFlight = Math.max(0, this.#fragmentsInFlight - 1)
  }

  /** Treats the fragments in flight as lost, because the peer has received none for a while. */
  idle(): void {
    this.#fragmentsInFlight = 0
  }

  /** Sends what may go now in one write to the connection, and counts what remains in the budget. */
  flush(socket: Sink): void {
    socket.cork()
    while (!socket.writableNeedDrain) {
      const buffers = this.next()
      if (buffers === undefined) break
      for (const buffer of buffers) {
        this.bytes += buffer.length
        socket.write(buffer)
      }
    }
    socket.uncork()
    this.#account(this.#replies.bytes + this.#control.bytes + this.#fragmenter.held + socket.writableLength)
  }

  /** At most one frame each of small Raft messages, of small control messages, and of a large message. */
  next(): ReadonlyArray<Buffer> | undefined {
    const { dropped } = this
    const parcels: Array<Parcel> = []
    let room = this.#fill(this.#replies, parcels, this.#limits.large)
    for (const lane of this.#leaders) room = this.#fill(lane, parcels, room)
    if (parcels.length > 0 && this.#leaders.length > 1) this.#leaders.push(this.#leaders.shift()!)
    const texts: Array<string> = []
    this.#fill(this.#control, texts, this.#limits.large)

    const buffers: Array<Buffer> = []
    for (const body of [this.#encode(parcels, encodeParcels), this.#encode(texts, encodeControlFrame)])
      if (body !== undefined) buffers.push(frame(body))
    if (this.#fragmenter.done) this.#beginLarge()
    if (!this.#fragmenter.done && this.#fragmentsInFlight < maxFragmentsInFlight) {
      this.#fragmentsInFlight++
      buffers.push(...this.#fragmenter.next())
    }
    // More messages may wait behind a dropped one.
    return buffers.length > 0 || this.dropped > dropped ? buffers : undefined
  }

  #isFragmenting(lane: Lane<unknown>): boolean {
    return !this.#fragmenter.done && lane === this.#lanes.at(-1)
  }

  #fill<A>(lane: Lane<A>, batch: Array<A>, room: number): number {
    return this.#isFragmenting(lane) ? room : lane.fill(batch, room)
  }

  #beginLarge(): void {
    const n = this.#lanes.findIndex(({ nextBytes }) => nextBytes > this.#limits.large)
    if (n < 0) return
    const item = this.#lanes[n]!.take()
    this.#lanes.push(...this.#lanes.splice(n, 1))
    const body = typeof item === "string"
      ? this.#encode([item], encodeControlFrame)
      : this.#encode([item], encodeParcels)
    if (body !== undefined) this.#fragmenter.begin(body)
  }

  #encode<A>(batch: ReadonlyArray<A>, encode: (batch: ReadonlyArray<A>) => Buffer): Buffer | undefined {
    if (batch.length === 0) return undefined
    const body = encode(batch)
    if (body.length > longestFrame) return void this.#dropTooLong(body.length)
    this.messages += batch.length
    return body
  }
}
