/**
 * Locks with fencing tokens that expire by log time, as operations on the key-value store. Twin of spec/Locks.tla,
 * which states their guarantees.
 *
 * The lock `name` is the key of that name. The key expires unless the holder renews it, and its value is the fencing
 * token: a number greater than that of any earlier holder. A paused holder does not notice that its lease has expired,
 * so each of its writes carries the token (`Guarded`).
 */
import type { Said, Swap } from "./Map.ts"

/** The key that has the greatest token that there ever was. It lasts for ever. */
export const tokenKey = (name: string): string => `${name}:token`

/** The key that says who has asked for the lock, and by which token it has it, for those who ask again. It ends with the lock. */
export const ownerKey = (name: string): string => `${name}:owner`

/** Whatever the key of the greatest token says: only a number can be one. */
export const isToken = (greatest: string | null): boolean => greatest === null || /^[1-9]\d{0,14}$/.test(greatest)

/** After this greatest token; null: there was none. */
export const tokenAfter = (greatest: string | null): number => Number(greatest ?? 0) + 1

/** Takes the lock if it is free (Lock.Free), and nobody has had it since the greatest token was seen (Lock.Greater). It ends (Lock.Ends). */
export const Take = (name: string, greatest: string | null, lease: number): Swap => {
  const token = `${tokenAfter(greatest)}`
  return { op: "swap", from: [[name, null], [tokenKey(name), greatest]], to: [[name, token], [tokenKey(name), token]], lives: [[name, lease]] }
}

/** What is so while the lock still is this one. */
const isMine = (name: string, token: number): Said => [name, `${token}`]

/** It lasts as long again from now on, if it still is this one. */
export const Renew = (name: string, token: number, lease: number): Swap => ({ op: "swap", from: [isMine(name, token)], to: [], lives: [[name, lease]] })

/** It is free, if it still was this one (Lock.Mine). */
export const Release = (name: string, token: number): Swap => ({ op: "swap", from: [isMine(name, token)], to: [[name, null]] })

/** Takes the lock as `Take` does, and says whose it is (Lock.Owner). */
export const TakeFor = (name: string, owner: string, greatest: string | null, lease: number): Swap => {
  const taken = Take(name, greatest, lease)
  return {
    ...taken,
    to: [...taken.to, [ownerKey(name), `${tokenAfter(greatest)} ${owner}`]],
    lives: [...taken.lives!, [ownerKey(name), lease]]
  }
}

/** It lasts as long again from now on, if it is this owner's already: who asks again has it by the same token. */
export const Keep = (name: string, owner: string, greatest: string | null, lease: number): Swap => ({
  op: "swap",
  from: [[name, greatest], [ownerKey(name), `${greatest} ${owner}`]],
  to: [],
  lives: [[name, lease], [ownerKey(name), lease]]
})

/** The swap, unless somebody has taken the lock since (Lock.Fence). */
export const Guarded = (name: string, token: number, swap: Swap): Swap => ({ ...swap, from: [[tokenKey(name), `${token}`], ...swap.from] })
