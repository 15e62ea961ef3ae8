/**
 * The events that a meaningful run must include. `FaultLoop.ts` continues until all have occurred, and `Report.ts`
 * lists the missing ones.
 */
import { owed } from "./Faults.ts"
import type { Bite, Fault } from "./Faults.ts"

/** What has happened so far. */
export interface Seen {
  readonly struck: ReadonlyArray<Bite & Pick<Fault, "name"> & { readonly label: string }>
  /** Operations, and those of unknown outcome. */
  readonly all: number
  readonly unknown: number
  readonly areTransactions: boolean
  /** Where shards move: how often clients asked for them meanwhile. */
  readonly underLoad?: number | undefined
  /** Where clients write under locks: how many writes were refused. */
  readonly refused?: number | undefined
}

/** At least so many in 100 operations, or in 100 of a short run, have no answer. */
const fewestUnknown = 2
const fewestInShort = 0.5
/** Most transactions are given up before anything is decided, and clocks that lie keep nobody from being answered. */
const fewestAmongOthers = 0.5

/** The missing events, one line each. */
export const missing = (
  { all, areTransactions, refused, struck, underLoad, ...seen }: Seen,
  asked: ReadonlyArray<Fault>,
  seconds: number
): ReadonlyArray<string> => {
  const felt = new Set(struck.filter(({ bit }) => bit).map(({ name }) => name))
  const unstruck = asked.filter(({ name }) => !struck.some((one) => one.name === name))
  // A short run can't have all faults, and may have few that strike the leader.
  const isLong = owed(asked, seconds) === asked.length
  const lying = asked.filter(({ clock }) => clock !== undefined)
  const fewest = lying.length === asked.length
    ? 0
    : areTransactions || lying.length > 0
    ? fewestAmongOthers
    : isLong
    ? fewestUnknown
    : fewestInShort
  const unknown = 100 * seen.unknown / all
  return [
    ...struck.filter(({ name }) => !felt.has(name)).map(({ evidence, label, name }) =>
      `${name} ${label} had no observable effect: ${evidence}`
    ),
    ...isLong ? unstruck.map(({ name }) => `${name} was never injected`) : [],
    ...felt.size === 0 ? ["no fault had an observable effect"] : [],
    ...underLoad === 0 ? ["no migration was under load"] : [],
    ...refused === 0 ? ["no write arrived after its lock was lost"] : [],
    ...unknown < fewest ? [`${unknown.toFixed(1)} % of the outcomes are unknown, not ${fewest}`] : []
  ]
}
