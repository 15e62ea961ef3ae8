/**
 * Busy polling. Waking a sleeping process takes as long as a nearby peer takes to reply, so the event loop spins
 * briefly instead, and handles other events meanwhile. Polling backs off when replies take longer than that.
 */

/** The maximum time to poll for a reply, in milliseconds. */
export const maxPollMs = 0.2
/** Questions between two tries, at most. */
export const mostSkipped = 1024

export interface EventLoop {
  /** Milliseconds. */
  readonly now: () => number
  /** Calls back after one more look at all connections, without sleeping. */
  readonly nextTurn: (go: () => void) => void
}

const node: EventLoop = { now: () => performance.now(), nextTurn: (go) => void setImmediate(go) }

/** Returns the function to call after a request is sent. `isAwaited` tells whether the reply is still pending. */
export const polling = ({ nextTurn, now }: EventLoop = node): (isAwaited: () => boolean) => void => {
  let latest: { readonly isAwaited: () => boolean; readonly until: number } | undefined
  /** How many questions go without after the latest try, and how many of them are left. */
  let [skipped, left] = [0, 0]
  const look = (): void => {
    const isAnswered = !latest!.isAwaited()
    if (!isAnswered && now() < latest!.until) return nextTurn(look)
    left = skipped = isAnswered ? 0 : Math.min(2 * skipped + 1, mostSkipped)
    latest = undefined
  }
  return (isAwaited) => {
    if (left > 0) return void left--
    if (latest === undefined) nextTurn(look)
    latest = { isAwaited, until: now() + maxPollMs }
  }
}
