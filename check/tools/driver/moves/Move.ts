/** The moves from which schedules are made. No move names a message's id, so a move outlives the moves before it. */
import type { ServerId } from "../adapter/protocol.ts"

/**
 * When replication stops: once the peers have `stored` the entry, once the leader has `committed` it, once a peer's
 * log or commit index has `changed`, or once the peers know the commit index and the network is `quiet`.
 */
export type Until = "stored" | "committed" | "changed" | "quiet"

export type Move =
  /** Makes a server the leader. The move ends at that moment, so the leader's first appends stay in flight. */
  | { readonly move: "elect"; readonly server: ServerId; readonly voters: ReadonlyArray<ServerId> }
  /** Without an `index`, `stored` means the leader's last entry, and `committed` any rise of its commit index. */
  | {
    readonly move: "replicate"
    readonly server: ServerId
    readonly peers: ReadonlyArray<ServerId>
    readonly until: Until
    readonly index?: number
    /** Whether the messages that are already in flight stay there, to arrive late. */
    readonly overtake?: boolean
  }
  | { readonly move: "write"; readonly server: ServerId; readonly count: number }
  /** Delivers the messages among these servers until none is left. */
  | { readonly move: "settle"; readonly servers: ReadonlyArray<ServerId> }
  /** `campaign` advances the server's clock until the server sends. `isolate` loses all its messages. */
  | { readonly move: "campaign" | "isolate" | "restart" | "compact" | "read"; readonly server: ServerId }
  | { readonly move: "transfer"; readonly server: ServerId; readonly to: ServerId }
  | { readonly move: "tick"; readonly server: ServerId; readonly ms: number }
  | { readonly move: "cut"; readonly server: ServerId; readonly peer: ServerId }
  /** Holds one direction of a link, in place of the link held before. */
  | { readonly move: "hold"; readonly from: ServerId; readonly to: ServerId }
  /** Ends the hold, and delivers the oldest messages that have waited. */
  | { readonly move: "release" }
  /** `position` counts the link's messages from the newest, which is 0. */
  | {
    readonly move: "deliver" | "duplicate" | "lose"
    readonly from: ServerId
    readonly to: ServerId
    readonly position: number
  }
