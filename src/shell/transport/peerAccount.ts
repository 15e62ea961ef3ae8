/**
 * Counts the messages to and from peers in the process's budget. The budget never refuses them, because they have
 * bounds of their own. Together they take at most a quarter of it, so slow peers cannot starve the clients.
 *
 * Received messages that wait for the disk may take half the process's budget. Beyond that, a group above its equal
 * share drops entries and snapshot chunks, and the other groups continue.
 */
import type { ByteBudget } from "../Budget.ts"

const totals = new WeakMap<ByteBudget, number>()

/** Returns a function with which one holder states the number of bytes that it holds now. */
export const peerAccount = (budget: ByteBudget): (held: number) => void => {
  const share = Math.floor(budget.limit / 4)
  let stated = 0
  return (held) => {
    if (held === stated) return
    const before = totals.get(budget) ?? 0
    const after = before + held - stated
    totals.set(budget, after)
    stated = held
    const change = Math.min(after, share) - Math.min(before, share)
    if (change > 0) budget.take(change)
    else if (change < 0) budget.release(-change)
  }
}
