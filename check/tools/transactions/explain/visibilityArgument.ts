// The reasons for a violation of monotonic atomic view, read atomic or causal consistency. None assumes an order of writes.
import type { Cycle } from "../decide/check.ts"
import { RW, TIME, WR, WW } from "../graph/Dependencies.ts"
import type { Step } from "../graph/Dependencies.ts"
import type { Placement } from "../graph/Placement.ts"
import { READ, WRITE } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"
import { isObliged } from "../visibility/decideVisibility.ts"
import type { ObligedStep } from "../visibility/decideVisibility.ts"
import { isTrue, operationsOf } from "./claims.ts"
import type { Dependency } from "./claims.ts"
import { Evidence } from "./Evidence.ts"
import type { NamedArgument } from "./nameArgument.ts"

export const visibilityArgument = (placement: Placement, { breaks, name, steps: found }: Cycle): NamedArgument => {
  const { history, owners, versions, writers } = placement

  /** The first read of `to` that observes a write of `from`. */
  const observed = (from: number, to: number): Dependency | undefined => {
    const written = operationsOf(history, from).filter((i) => history.kinds.at(i) === WRITE)
    const byKey = Map.groupBy(written, (i) => history.keys.at(i))
    for (const read of operationsOf(history, to).filter((i) => history.kinds.at(i) === READ && versions[i] !== NONE)) {
      const write = byKey.get(history.keys.at(read))
        ?.findLast((i) =>
          history.workload === "append" ? versions[i]! <= versions[read]! : versions[i] === versions[read]
        )
      if (write !== undefined) return { is: "observed", read, write }
    }
    return undefined
  }

  /** Consecutive steps in time become one. */
  const joined = (steps: ReadonlyArray<Step>): ReadonlyArray<Step> =>
    steps.reduce<Array<Step>>((all, step) => {
      const last = all.at(-1)
      const goesOn = last?.kind === TIME && step.kind === TIME
        && isTrue(history, { is: "ended", from: last.from, to: step.to })
      all.push(goesOn ? { ...all.pop()!, to: step.to } : step)
      return all
    }, [])

  const pathOf = ({ path, read, write }: ObligedStep): ReadonlyArray<Step> => {
    const [from, to] = [owners[write]!, owners[read]!]
    return joined(path ?? [{ from, to, kind: observed(from, to) === undefined ? TIME : WR }])
  }

  const claimOf = (step: Step): Dependency | undefined => {
    const { from, kind, to } = step
    if (!isObliged(step)) return kind === TIME ? { is: "ended", from, to } : observed(from, to)
    const { read, write } = step
    if (kind === RW) return { is: "missed", read, write }
    const path = pathOf(step).map(claimOf)
    const second = writers[versions[read]!]!
    return path.every((claim) => claim !== undefined)
      ? { is: "superseded", first: write, second, read, path }
      : undefined
  }

  const [first] = found
  const steps = isObliged(first!) && first.kind !== WW ? [...pathOf(first), first] : joined(found)
  const claims = steps.map(claimOf).map((claim) => claim !== undefined && isTrue(history, claim) ? claim : undefined)
  // The decision on the level without that order may have run out of time.
  const needsTime = claims.some(isInTime)
  return {
    name: needsTime ? name : name.replace(/-(?:process|realtime)$/, ""),
    isOpen: false,
    steps,
    claims,
    evidence: new Evidence(placement, breaks)
  }
}

const isInTime = (claim: Dependency | undefined): boolean =>
  claim?.is === "ended" || claim?.is === "superseded" && claim.path.some(isInTime)
