/** Random calls of the rules of locks, with tokens at the limits of their real ranges. These rules have no state. */
import * as Epochs from "../../../src/kv/Epochs.ts"
import * as Locks from "../../../src/kv/Locks.ts"
import type { Said, Swap } from "../../../src/kv/Map.ts"
import type { Value } from "../../models/proof/concrete/index.ts"
import { unixMs } from "./Draw.ts"
import type { Draw } from "./Draw.ts"
import { omitted, plain, rulesOf } from "./Rules.ts"
import type { Caller } from "./Rules.ts"

/** The specification has one lock, whose other keys lack this name as their prefix. */
const name = "lock"
const keyNames: Readonly<Record<string, string>> = {
  [Locks.tokenKey(name)]: "token",
  [Locks.ownerKey(name)]: "owner"
}
const keyValue = (key: string): string => keyNames[key] ?? key

/** The code stores a token, or a token and its owner, as text. */
const stored = (text: string | null): Value => {
  if (text === null) return null
  const [token, ...owner] = text.split(" ")
  return owner.length === 0 ? Number(token) : [Number(token), ...owner]
}

const pair = ([key, text]: Said): Value => [keyValue(key), stored(text)]

const swap = (s: Swap): Value => ({
  ...s,
  from: s.from.map(pair),
  to: s.to.map(pair),
  ...s.lives && { lives: s.lives.map(([key, life]) => [keyValue(key), life]) }
})

export const runLocks = (caller: Caller, draw: Draw): void => {
  const lease = draw.between(1, 60_000)
  const constants = { Lease: () => lease, tokenRange: () => Locks.tokenRange }
  const rules = rulesOf(
    caller,
    { module: "LockRules", constants },
    { ...Locks, ...Epochs },
    {
      TakeAbove: [[omitted, stored, plain, omitted], swap],
      Claims: [[omitted, plain, stored, plain, omitted], (all) => all.map((one) => ({ ...one, swap: swap(one.swap) }))],
      Renew: [[omitted, plain, omitted], swap],
      Release: [[omitted, plain], swap],
      counterFloor: [[plain], plain],
      ephemeralToken: [[plain, plain], plain],
      TakeEphemeral: [[omitted, stored, plain, omitted, omitted], swap],
      Reserve: [[omitted, plain, omitted], swap],
      Confirm: [[omitted, plain, plain, omitted], swap],
      Guarded: [[omitted, plain, swap], swap]
    }
  )
  for (const limit of [0, Locks.tokenRange / 10, Locks.tokenRange, 100 * unixMs]) {
    const epoch = Math.max(0, draw.near(limit))
    const greatest = draw.percent(25) ? null : `${Math.max(1, draw.near(limit))}`
    const token = draw.of([draw.near(limit), rules.ephemeralToken(rules.counterFloor(epoch) + 1, epoch)])
    rules.TakeAbove(name, greatest, epoch, lease)
    rules.Claims(name, "c1", greatest, epoch, lease)
    rules.TakeEphemeral(name, greatest, token, lease, "counter")
    rules.Reserve(name, token, lease)
    rules.Confirm(name, draw.near(limit), token, lease)
    rules.Renew(name, token, lease)
    rules.Guarded(name, token, rules.Release(name, token))
  }
}
