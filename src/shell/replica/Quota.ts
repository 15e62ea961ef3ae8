/** The limits on the size of the state. A server that runs out of memory exits, and all replicas would, permanently. */
import { heapPerByte } from "../../kv/Demands.ts"
import type { Demand, Machine } from "../../raft/Machine.ts"
import { lastIndex } from "../../raft/Server.ts"
import type { Server } from "../../raft/Server.ts"
import type { Configuration } from "../Configuration.ts"
import { LogMeter } from "./Compaction.ts"

/** The fraction of a limit at which a warning appears in the log and in the server's health. */
export const nearLimit = 0.8

/** The limit on the bytes of keys and values, `maxStateBytes`. */
export class Quota<State, Request> {
  readonly #size: Machine<State, Request, unknown>["size"]
  readonly #maxBytes: number
  readonly reason: string
  #warned = false

  constructor({ size }: Pick<Machine<State, Request, unknown>, "size">, maxBytes = Infinity) {
    this.#size = size
    this.#maxBytes = maxBytes
    // The first word is the error's name, which Redis clients know.
    this.reason = `OOM the state has its quota of ${maxBytes} bytes (maxStateBytes): only reads and deletions are taken`
  }

  /** Whether the request would grow a state that has reached the quota. */
  refuses(state: State, request: Request): boolean {
    return this.#size !== undefined && this.#size.bytes(state) >= this.#maxBytes && this.#size.grows(request)
  }

  /** The warning about this state: one each time that it comes near the quota. */
  warning(state: State): string | undefined {
    const bytes = this.#size?.bytes(state) ?? 0
    const isNear = bytes >= nearLimit * this.#maxBytes
    if (isNear === this.#warned) return undefined
    this.#warned = isNear
    return isNear
      ? `the state has ${bytes} of at most ${this.#maxBytes} bytes (maxStateBytes); at the quota, writes are refused`
      : undefined
  }
}

export interface MemoryUse {
  /** The heap that the state needs at its peak, less the sessions that the reserve holds. */
  readonly estimatedBytes: number
  /** No write takes the estimate beyond this. */
  readonly limitBytes: number
}

/**
 * The part of a group's heap above the limit. It is for the log, and for the requests that a full server still takes.
 */
const reserve = 1 / 8

/** The heap for a log entry, beside its bytes. */
const heapPerLogEntry = 128

/**
 * The limit on the heap that the state needs. The estimate follows from the state, and not from the process's garbage,
 * so a leader that keeps it within the limit does so for every follower with as large a heap.
 */
export class MemoryGuard<State> {
  readonly #machine: Pick<Machine<State, never, unknown>, "demands" | "size">
  readonly #heap: number
  readonly #limit: number
  /** Without automatic snapshots, the log counts as part of the state. */
  readonly #compacts: boolean
  readonly reason: string
  /** The state that was measured last, and its footprint. */
  #state: State
  #keys = 0
  #sessions = 0
  #meter: LogMeter | undefined
  #log = 0
  #warned = false

  constructor(
    machine: Pick<Machine<State, never, unknown>, "demands" | "init" | "size">,
    { heapBytes = Infinity, maxRaftStateBytes }: Pick<Configuration, "heapBytes" | "maxRaftStateBytes">
  ) {
    this.#machine = machine
    this.#state = machine.init
    this.#heap = heapBytes
    this.#limit = Math.floor((1 - reserve) * heapBytes)
    this.#compacts = maxRaftStateBytes >= 0
    this.reason =
      `OOM the state has reached its memory limit of ${this.#limit} bytes (--max-old-space-size): only reads and deletions are taken`
  }

  /** The other members describe the state and the log that were measured last. */
  measure({ log }: Pick<Server, "log">, state: State): void {
    this.#meter ??= new LogMeter(log)
    this.#log = this.#meter.measure(log) + heapPerLogEntry * (lastIndex(log) - log.lastIncludedIndex)
    if (state === this.#state || this.#machine.demands === undefined) return
    const { keys, sessions } = this.#machine.demands.growth(this.#state, state)
    this.#keys += keys
    this.#sessions += sessions
    this.#state = state
  }

  get #total(): number {
    const bytes = this.#machine.size?.bytes(this.#state) ?? 0
    return heapPerByte * bytes + this.#keys + this.#sessions + (this.#compacts ? 0 : this.#log)
  }

  /**
   * Sessions count against half of the reserve first. Otherwise the sessions of deletions would take the room that they
   * make.
   */
  get #estimate(): number {
    return this.#total - Math.min(this.#sessions, Math.floor(reserve * this.#heap / 2))
  }

  get use(): MemoryUse | undefined {
    return this.#heap === Infinity ? undefined : { estimatedBytes: this.#estimate, limitBytes: this.#limit }
  }

  /** An upper bound of the size of all cached replies. */
  get sessionBytes(): number {
    return this.#sessions / heapPerByte
  }

  get isLogFull(): boolean {
    return this.#compacts && this.#log > Math.max(this.#heap - this.#total, reserve * this.#heap / 2)
  }

  /** Whether there is room for the request, after earlier ones have taken `pending` bytes. */
  admits({ heap, kind }: Demand, pending: number): boolean {
    if (kind === "write") return this.#estimate + pending + heap <= this.#limit
    if (kind === "release" || this.#total + pending + heap <= this.#heap) return true
    // Deletions need sessions, also on a server that has started with less heap than its state needs.
    return kind === "session" && this.#sessions + pending <= reserve * this.#heap
  }

  /** A warning, once each time that the state comes near the limit. */
  warning(): string | undefined {
    // A state that hovers at the mark gives one warning.
    const isNear = this.#estimate >= (this.#warned ? 0.95 : 1) * nearLimit * this.#limit
    if (isNear === this.#warned) return undefined
    this.#warned = isNear
    return isNear
      ? `the state needs about ${this.#estimate} of at most ${this.#limit} bytes of heap (--max-old-space-size); at the limit, writes are refused`
      : undefined
  }
}
