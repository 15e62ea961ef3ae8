/** The limit on the size of the state. A server that runs out of memory exits, and all replicas would, permanently. */
import type { Machine } from "../../raft/Machine.ts"

/** The part of the quota that is worth a warning. */
const nearlyFull = 0.8

export class Quota<State, Request> {
  readonly #size: Machine<State, Request, unknown>["size"]
  readonly #most: number
  readonly reason: string
  #warned = false

  constructor({ size }: Pick<Machine<State, Request, unknown>, "size">, most = Infinity) {
    this.#size = size
    this.#most = most
    // The first word is the error's name, which Redis clients know.
    this.reason = `OOM the state has its quota of ${most} bytes (maxStateBytes): only reads and deletions are taken`
  }

  /** Whether the request would make a state larger that is as large as it may be. */
  refuses(state: State, request: Request): boolean {
    return this.#size !== undefined && this.#size.bytes(state) >= this.#most && this.#size.grows(request)
  }

  /** What there is to say about this state, once each time that it comes near its quota. */
  warning(state: State): string | undefined {
    const bytes = this.#size?.bytes(state) ?? 0
    const isNear = bytes >= nearlyFull * this.#most
    if (isNear === this.#warned) return undefined
    this.#warned = isNear
    return isNear ? `the state has ${bytes} of at most ${this.#most} bytes (maxStateBytes); at the quota, writes are refused` : undefined
  }
}
