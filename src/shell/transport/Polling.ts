/**
 * Busy polling. Waking a sleeping process takes as long as a nearby peer takes to reply, so the event loop spins
 * briefly instead, and handles other events meanwhile. Polling backs off when replies take longer than that.
 */

/** The maximum time to poll for a reply, in milliseconds. */
export const maxPollMs = 0.2
/** The maximum number of requests between two attempts to poll. */
export const mostSkipped = 1024

export interface EventLoop {
  /** The time in milliseconds. */
  readonly now: () => number
  /** Calls back after one more poll of all connections, without sleeping. */
  readonly nextTurn: (callback: () => void) => void
}

const node: EventLoop = { now: () => performance.now(), nextTurn: (callback) => void setImmediate(callback) }

/** Returns the function to call after a request is sent. `isAwaited` tells whether the reply is still pending. */
export const polling = ({ nextTurn, now }: EventLoop = node): (isAwaited: () => boolean) => void => {
  let latest: { readonly isAwaited: () => boolean; readonly until: number } | undefined
  /** The backoff: how many requests skip polling after the latest attempt, and how many of those remain. */
  let [skipped, remaining] = [0, 0]
  const poll = (): void => {
    const hasReply = !latest!.isAwaited()
    if (!hasReply && now() < latest!.until) return nextTurn(poll)
    remaining = skipped = hasReply ? 0 : Math.min(2 * skipped + 1, mostSkipped)
    latest = undefined
  }
  return (isAwaited) => {
    if (remaining > 0) return void remaining--
    if (latest === undefined) nextTurn(poll)
    latest = { isAwaited, until: now() + maxPollMs }
  }
}
