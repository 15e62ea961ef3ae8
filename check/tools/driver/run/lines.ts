/** Derives the lines of `lockstep conform` from a server's states. */
import { entryAt, lastOf } from "../adapter/protocol.ts"
import type { ServerId, State } from "../adapter/protocol.ts"
import { nameOf } from "./Violation.ts"

/** A line of docs/check/adapters.md. */
export type Line = {
  readonly node: string
  readonly term: number
  readonly vote: string | null
  readonly leader: boolean
  readonly last: readonly [index: number, term: number]
  readonly commit: number
  readonly saved?: number
  readonly restart?: true
  readonly from?: number
  readonly entries?: ReadonlyArray<readonly [term: number, value?: number | string]>
  readonly snapshot?: number
}

export const blank: State = { term: 0, vote: null, leader: false, commit: 0, snapshot: [0, 0], log: [] }

const hasSameSnapshot = (a: State, b: State): boolean =>
  a.snapshot[0] === b.snapshot[0] && a.snapshot[1] === b.snapshot[1]

/** Equal logs of consecutive states are the same array. */
export const isSameState = (a: State, b: State): boolean =>
  a.term === b.term && a.vote === b.vote && a.leader === b.leader && a.commit === b.commit && a.saved === b.saved
  && a.log === b.log && hasSameSnapshot(a, b)

/** What has been written between two states. A snapshot from elsewhere counts as its last entry, without a value. */
const writtenBetween = (a: State, b: State): Pick<Line, "from" | "entries" | "snapshot"> => {
  const [index, term] = b.snapshot
  const isNew = index > 0 && !hasSameSnapshot(a, b)
  const isInstalled = isNew && entryAt(a, index)?.[0] !== term
  const kept = isInstalled ? 0 : b.log.findIndex(([term, value], n) => {
    const known = entryAt(a, index + n + 1)
    return known === undefined || known[0] !== term || known[1] !== value
  })
  if (kept < 0) return {}
  const entries = b.log.slice(kept).map(([term, value]) => [term, value ?? "no value"] as const)
  if (isInstalled) return { from: index, entries: [[term], ...entries], snapshot: index }
  return { from: index + kept + 1, entries, ...isNew ? { snapshot: index } : {} }
}

/** The line of a server whose previous line showed the state `a`. */
export const lineOf = (server: ServerId, a: State, b: State, isRestart: boolean): Line => ({
  node: nameOf(server),
  term: b.term,
  // Before the first term, a vote is only the field's initial value.
  vote: b.vote === null || (b.term === 0 && !b.leader) ? null : nameOf(b.vote),
  leader: b.leader,
  last: lastOf(b),
  commit: b.commit,
  ...b.saved === undefined ? {} : { saved: b.saved },
  ...isRestart ? { restart: true } : {},
  ...a.log === b.log && hasSameSnapshot(a, b) ? {} : writtenBetween(a, b)
})
