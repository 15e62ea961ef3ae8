/**
 * Locks with fencing tokens that expire by log time, as operations on the key-value store. Twin of spec/Locks.tla,
 * which states their guarantees.
 *
 * The lock `name` is the key of that name. The key expires unless the holder renews it, and its value is the fencing
 * token: a number greater than that of any earlier holder. A paused holder does not notice that its lease has expired,
 * so each of its writes carries the token (`Guarded`).
 */
import type { Said, Swap } from "./Map.ts"

/** The key that holds the greatest token ever issued. It never expires. */
export const tokenKey = (name: string): string => `${name}:token`

/** The key that holds the lock's owner and token, so that a retry is recognized. It expires with the lock. */
export const ownerKey = (name: string): string => `${name}:owner`

/** Whether the value of a `tokenKey` is valid: absent, or a number. */
export const isToken = (greatest: string | null): boolean => greatest === null || /^[1-9]\d{0,14}$/.test(greatest)

/** The token that follows `greatest`, which is null if no token was issued. */
export const tokenAfter = (greatest: string | null): number => Number(greatest ?? 0) + 1

/**
 * Acquires the lock if it is free (Lock.Free) and no client has acquired it since `greatest` was read (Lock.Greater).
 * The lock expires after `lease` (Lock.Ends).
 */
export const Take = (name: string, greatest: string | null, lease: number): Swap => {
  const token = `${tokenAfter(greatest)}`
  return {
    op: "swap",
    from: [[name, null], [tokenKey(name), greatest]],
    to: [[name, token], [tokenKey(name), token]],
    lives: [[name, lease]]
  }
}

/** The condition that the lock is still held with this token. */
const isMine = (name: string, token: number): Said => [name, `${token}`]

/** Restarts the lease, if the lock is still held with this token. */
export const Renew = (name: string, token: number, lease: number): Swap => ({
  op: "swap",
  from: [isMine(name, token)],
  to: [],
  lives: [[name, lease]]
})

/** Releases the lock, if it is still held with this token (Lock.Mine). */
export const Release = (name: string, token: number): Swap => ({
  op: "swap",
  from: [isMine(name, token)],
  to: [[name, null]]
})

/** Acquires the lock as `Take` does, and records its owner (Lock.Owner). */
export const TakeFor = (name: string, owner: string, greatest: string | null, lease: number): Swap => {
  const taken = Take(name, greatest, lease)
  return {
    ...taken,
    to: [...taken.to, [ownerKey(name), `${tokenAfter(greatest)} ${owner}`]],
    lives: [...taken.lives!, [ownerKey(name), lease]]
  }
}

/** Restarts the lease, if this owner already holds the lock: a retry gets the same token. */
export const Keep = (name: string, owner: string, greatest: string | null, lease: number): Swap => ({
  op: "swap",
  from: [[name, greatest], [ownerKey(name), `${greatest} ${owner}`]],
  to: [],
  lives: [[name, lease], [ownerKey(name), lease]]
})

/** The swap, on the condition that no later token was issued (Lock.Fence). */
export const Guarded = (name: string, token: number, swap: Swap): Swap => ({
  ...swap,
  from: [[tokenKey(name), `${token}`], ...swap.from]
})
