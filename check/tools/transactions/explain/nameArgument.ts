// The name that an argument proves. A step may rest on an order of two writes, whose reason is that the opposite order
// has a cycle too. The history then has one of these cycles, so only the most general of their names is true of it.
import { levelAgainst, mostGeneral, nameOf, widestName } from "../graph/anomalyNames.ts"
import type { Argument } from "./chooseCycle.ts"
import { endsOf, isAssumed } from "./claims.ts"
import type { Dependency } from "./claims.ts"
import { RW, TIME, WR, WW } from "../graph/Dependencies.ts"
import type { Step } from "../graph/Dependencies.ts"
import { checkedIn, includes } from "../history/levels.ts"
import type { Level } from "../history/levels.ts"
import type { Placement } from "../graph/Placement.ts"

export interface NamedArgument extends Argument {
  readonly name: string
  /** The reasons leave orders of writes open, so the name says only that `level` is violated. */
  readonly isOpen: boolean
}

/** Names the argument for a violation of `level`, and restates it, where possible, as a cycle of that name. */
export const nameArgument = (placement: Placement, argument: Argument, level: Level): NamedArgument => {
  const { alternative, claims } = argument
  const isOpen = alternative === undefined && claims.some((claim) => claim === undefined || isAssumed(claim))
  const one = restated(placement, argument)
  if (isOpen) return { ...one, name: widestName(checkedIn(placement.history, level)), isOpen }
  if (alternative === undefined) return { ...one, name: provenName(placement, one), isOpen }
  const other = restated(placement, alternative)
  const name = mostGeneral([provenName(placement, one), provenName(placement, other)])
  return { ...one, alternative: other, name, isOpen }
}

const provenName = (placement: Placement, { claims, steps }: Argument): string => {
  const own = nameOf(placement, steps)
  // The reads of the two transactions show a lost update, whatever the order of their writes.
  if (own === "lost-update") return own
  return mostGeneral([own, ...claims.flatMap((claim) => claim === undefined ? [] : oppositeNames(placement, claim))])
}

/** The names of the cycles that rule out the opposite orders of the writes in a reason. */
const oppositeNames = (placement: Placement, claim: Dependency): ReadonlyArray<string> => {
  if (claim.is === "updated") return ["G1c"]
  if (claim.is === "unaware") return ["G-single", ...oppositeNames(placement, claim.miss)]
  if (claim.is === "outdated") return oppositeNames(placement, claim.order)
  if (claim.is !== "ordered" || claim.path.length === 0) return []
  const path = claim.path.map((link) => stepOf(placement, link))
  const back: Step = { from: path.at(-1)!.to, to: path[0]!.from, kind: claim.read === undefined ? WW : RW }
  return [nameOf(placement, [...path, back]), ...claim.path.flatMap((link) => oppositeNames(placement, link))]
}

const kinds = {
  ended: TIME,
  observed: WR,
  missed: RW,
  overwritten: RW,
  outdated: RW,
  listed: WW,
  updated: WW,
  unaware: WW,
  ordered: WW,
  superseded: WW
} as const

const stepOf = ({ history }: Placement, claim: Dependency): Step => {
  const [from, to] = endsOf(history, claim)
  return { from, to, kind: kinds[claim.is] }
}

/** A cycle without antidependencies may hide a read in the reason for a write dependency. This makes it a step. */
const restated = (placement: Placement, argument: Argument): Argument => {
  const { claims, steps } = argument
  if (steps.some(({ kind }) => kind === RW) || !claims.every((claim) => claim !== undefined)) return argument
  const name = provenName(placement, argument)
  if (name === nameOf(placement, steps)) return argument
  const candidates = claims.flatMap((claim, n) => {
    const cycle = unfolded(claim, [...claims.slice(n + 1), ...claims.slice(0, n)])
    return cycle === undefined ? [] : [{ ...argument, claims: cycle, steps: cycle.map((c) => stepOf(placement, c)) }]
  })
  return candidates.find((candidate) => {
    const isSimple = new Set(candidate.steps.map(({ from }) => from)).size === candidate.steps.length
    const proven = provenName(placement, candidate)
    const isAsPrecise = includes(levelAgainst(name), levelAgainst(proven))
    return isSimple && isAsPrecise && proven === nameOf(placement, candidate.steps)
  }) ?? argument
}

/** The same argument with the reason for a write dependency as steps. `rest` leads back to the first writer. */
const unfolded = (claim: Dependency, rest: ReadonlyArray<Dependency>): ReadonlyArray<Dependency> | undefined => {
  if (claim.is === "updated") return [{ is: "observed", read: claim.read, write: claim.first }, ...rest]
  if (claim.is === "unaware") return [claim.miss, ...rest]
  if (claim.is !== "ordered" || claim.path.length === 0) return undefined
  const { first, path, read, second } = claim
  if (read === undefined) return [...path, ...rest]
  const order = { is: "ordered", first: second, second: first, path: rest } as const
  return [...path, { is: "outdated", read, write: first, order }]
}
