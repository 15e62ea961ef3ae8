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

/** The code stores a token or a ticket as text, and its owner behind it. */
const stored = (text: number | string | null): Value => {
  if (typeof text !== "string") return text
  const [value, ...owner] = text.replace(Locks.ticketOf(0).slice(0, -1), "-").split(" ")
  return owner.length === 0 ? Number(value) : [Number(value), ...owner]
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
  const constants = { Lease: () => lease, tokenRange: () => Epochs.tokenRange }
  const rules = rulesOf(
    caller,
    { module: "LockRules", constants },
    { ...Locks, ...Epochs },
    {
      ticketOf: [[plain], stored],
      needsTicket: [[stored, stored], plain],
      Hold: [[omitted, stored, omitted], swap],
      tokenFor: [[plain, stored], plain],
      fenceKey: [[omitted, plain, stored], keyValue],
      Take: [[omitted, stored, stored, plain, keyValue, omitted], swap],
      Renew: [[omitted, plain, omitted], swap],
      Release: [[omitted, stored], swap],
      Owned: [[omitted, plain, stored, swap], swap],
      isValid: [[omitted, stored, plain, stored], plain],
      Keep: [[omitted, plain, stored, omitted], swap],
      Guarded: [[keyValue, plain, swap], swap],
      drawnFrom: [[plain], plain],
      isCurrent: [[plain, plain], plain],
      isForeign: [[stored, plain], plain]
    }
  )
  const epoch = 100 * unixMs
  for (const limit of [0, epoch / 10, Epochs.tokenRange, epoch, Epochs.tokenBase, Epochs.tokenBase + epoch]) {
    const [session, ephemeral] = [Math.max(1, draw.near(draw.of([0, Epochs.tokenRange, epoch]))), draw.percent(50)]
    const near = (): number => Math.max(1, draw.near(limit))
    const greatest = draw.percent(25) ? null : `${near()}`
    const ticket = rules.ticketOf(draw.between(1, 1000))
    const held = draw.of([null, ticket, `${near()}`, greatest])
    const [token, fence] = [
      rules.tokenFor(rules.drawnFrom(session), greatest),
      rules.fenceKey(name, ephemeral, greatest)
    ]
    if (rules.needsTicket(held, greatest)) rules.Owned(name, "c1", ticket, rules.Hold(name, ticket, lease))
    if (held !== null && rules.isValid(name, held, ephemeral, greatest)) rules.Keep(name, "c1", held, lease)
    rules.Owned(name, "c1", token, rules.Take(name, held, greatest, token, fence, lease))
    rules.isCurrent(near(), draw.percent(25) ? 0 : draw.near(epoch))
    rules.isForeign(greatest, session)
    rules.isForeign(`${draw.near(Epochs.tokenBase + session + Epochs.tokenRange / 10_000)}`, session)
    rules.Renew(name, token, lease)
    rules.Guarded(fence, token, rules.Release(name, token))
  }
}
