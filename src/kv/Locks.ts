/**
 * Locks with fencing tokens that expire by log time, as operations on the key-value store. Twin of spec/Locks.tla,
 * which states their guarantees.
 *
 * The lock `name` is the key of that name. The key expires unless the holder renews it, and its value is the fencing
 * token: a number greater than that of any earlier holder. A paused holder does not notice that its lease has expired,
 * so each of its writes carries the token (`Guarded`).
 *
 * An ephemeral lock draws its token from a counter that many names share, and so leaves no key of its own behind.
 */
import type { Said, Swap } from "./Map.ts"

/** The key that holds the greatest token ever issued. It never expires. */
export const tokenKey = (name: string): string => `${name}:token`

/** The key that holds the lock's owner and token, so that a retry is recognized. It expires with the lock. */
export const ownerKey = (name: string): string => `${name}:owner`

/** The number of shared counters. Acquisitions conflict if they use the same counter at the same time. */
export const counters = 64

/**
 * The counter of an ephemeral lock. All versions must choose the same one. Only ASCII characters count, because they are
 * the same in a client's text and in a server's bytes.
 */
export const counterKey = (name: string): string => {
  let hash = 0
  for (const character of name) if (character < "\x80") hash = (131 * hash + character.charCodeAt(0)) % 65_521
  return `lockstep:tokens:${hash % counters}`
}

/** `isCount` keeps a counter below this number. */
export const tokenRange = 10 ** 15

/** Whether the value of a `tokenKey` is valid: absent, or a number. */
export const isToken = (greatest: string | null): boolean => greatest === null || /^[1-9]\d{0,14}$/.test(greatest)

/** Whether the value of a `counterKey` is valid, and yields another negative token. */
export const isCount = (count: string | null): boolean => isToken(count) && ephemeralAfter(count) < 0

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

/** An ephemeral token is negative, so the first token of `Take` exceeds it without any record of it (Lock.Below). */
export const ephemeralAfter = (count: string | null): number => tokenAfter(count) - tokenRange

/** The value of the key that has issued this token. */
export const countOf = (token: number): number => token < 0 ? token + tokenRange : token

/** Acquires the lock with a token from its counter, unless `Take` has ever issued a token for it (Lock.Ephemeral). */
export const TakeEphemeral = (name: string, count: string | null, token: number, lease: number): Swap => ({
  op: "swap",
  from: [[name, null], [tokenKey(name), null], [counterKey(name), count]],
  to: [[name, `${token}`], [counterKey(name), `${countOf(token)}`]],
  lives: [[name, lease]]
})

/** The swap that acquires the lock with this token, and also records the owner (Lock.Owner). */
export const Owned = (name: string, owner: string, token: number, swap: Swap, lease: number): Swap => ({
  ...swap,
  to: [...swap.to, [ownerKey(name), `${token} ${owner}`]],
  lives: [...swap.lives!, [ownerKey(name), lease]]
})

export const TakeFor = (name: string, owner: string, greatest: string | null, lease: number): Swap =>
  Owned(name, owner, tokenAfter(greatest), Take(name, greatest, lease), lease)

/** Restarts the lease, if this owner already holds the lock: a retry gets the same token. */
export const Keep = (name: string, owner: string, greatest: string | null, lease: number): Swap => ({
  op: "swap",
  from: [[name, greatest], [ownerKey(name), `${greatest} ${owner}`]],
  to: [],
  lives: [[name, lease], [ownerKey(name), lease]]
})

/** The key that holds a token for as long as the token is valid. */
export const fenceKey = (name: string, token: number): string => token < 0 ? name : tokenKey(name)

/** The swap, on the condition that no later token was issued (Lock.Fence). */
export const Guarded = (name: string, token: number, swap: Swap): Swap => ({
  ...swap,
  from: [[fenceKey(name, token), `${token}`], ...swap.from]
})
