/** Machines that have `previous` only while a flag is set. */
import { HashMap, Schema } from "effect"
import { defineMachine } from "lockstep/replica"
import { counted, votes } from "./votes.js"
import type { Votes } from "./votes.js"

declare const isUpgrading: boolean

const second = { name: "votes", version: 2, command: Schema.String }
const total = { ...second, state: Schema.Int, initial: 0 }
const migrate = (old: Votes): number => HashMap.reduce(old, 0, (sum, count) => sum + count)

export const sameState = defineMachine({
  ...second,
  ...(isUpgrading ? { previous: votes } : {}),
  state: votes.state,
  initial: HashMap.empty(),
  apply: (state, name) => counted(state, name)
})

export const both = defineMachine({
  ...total,
  ...(isUpgrading ? { previous: votes, migrate } : {}),
  apply: (sum) => [sum + 1, sum + 1]
})

export const inline = defineMachine({
  ...total,
  ...(isUpgrading && { previous: votes, migrate: (old) => HashMap.size(old) }),
  apply: (sum, name) => name === "" ? [sum, { error: "no name" }] : [sum + 1, sum + 1]
})

export const onlyPrevious = defineMachine({
  ...total,
  ...(isUpgrading ? { previous: votes } : {}),
  migrate,
  apply: (sum) => [sum + 1, sum + 1]
})

export const copied = defineMachine({ ...both, ...(isUpgrading ? { previous: votes, migrate } : {}) })

export const explicit = defineMachine<number, string, number, Votes>({
  ...total,
  ...(isUpgrading ? { previous: votes, migrate } : {}),
  apply: (sum) => [sum + 1, sum + 1]
})
