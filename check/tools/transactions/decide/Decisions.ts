// Decides single levels of one history: a level is violated if the dependencies that it counts have a cycle.
// See Adya (1999), and Cerone & Gotsman (2018) for snapshot isolation. The two weakest levels need only that graph,
// and the levels of visibility add to it.
import type { Verdict } from "../../linearizability/history/Result.ts"
import { concluded } from "../graph/versionOrder.ts"
import type { Rung } from "../graph/Dependencies.ts"
import type { Fault } from "../graph/readAnomalies.ts"
import { definitionOf, includes, isOfVisibility, levelOf } from "../history/levels.ts"
import type { Level } from "../history/levels.ts"
import { DRAWN, inTime, shortageOf } from "../history/limits.ts"
import type { Limits } from "../history/limits.ts"
import type { Deadline } from "../history/Deadline.ts"
import type { Placement } from "../graph/Placement.ts"
import { hasOrderOfReads } from "../graph/readsFrom.ts"
import { replay } from "../graph/replay.ts"
import { cycleFor, search, searchRegisters } from "../search/search.ts"
import type { Refutation } from "../search/search.ts"
import { isObliged, violationOf } from "../visibility/decideVisibility.ts"

export type Decision = Refutation | "ok" | "unknown"

/** The dependencies in which a level allows no cycle. */
export const rungOf = (level: Level): Rung => {
  const { isolation, time } = definitionOf(level)
  const snapshots = isolation === "snapshot-isolation"
  const antidependencies = snapshots || isolation === "serializable"
  return { reads: isolation !== "read-uncommitted", antidependencies, snapshots, time }
}

/** The decisions on the levels of one history. Each is made once. */
export class Decisions {
  readonly #placement: Placement
  readonly #faults: ReadonlyArray<Fault>
  readonly #limits: Limits
  readonly #decided = new Map<Level, Decision>()
  #replayed: ReturnType<typeof replay> | undefined

  constructor(placement: Placement, faults: ReadonlyArray<Fault>, limits: Limits) {
    this.#placement = placement
    this.#faults = faults
    this.#limits = limits
  }

  get strictest(): Level {
    return this.knowable("strict-serializable")
  }

  /** Is this a history of registers whose replay has neither found nor refuted a strict order? */
  get mayBeStrict(): boolean {
    const { hasRealTime, workload } = this.#placement.history
    const isOpen = this.#replayed === undefined || this.#replayed === "unknown"
    return isOpen && hasRealTime && workload === "register" && this.#faults.length === 0
  }

  /** Why no graph can be built, if one is needed. */
  get shortage(): string | undefined {
    return this.#replayed === "ok" ? undefined : shortageOf(this.#placement.history, DRAWN, this.#limits.memory)
  }

  /** The level without the orders that the history does not record. */
  knowable(level: Level): Level {
    const { hasProcesses, hasRealTime } = this.#placement.history
    const { isolation, time } = definitionOf(level)
    if (time === "all" && hasRealTime) return levelOf(isolation, time)
    return levelOf(isolation, time !== "none" && hasProcesses ? "processes" : "none")
  }

  /** Looks for an order on the strictest level. Most histories have one, and a replay finds it without a graph. */
  replay(patience: Deadline): void {
    if (this.#faults.length > 0) return
    this.#replayed ??= inTime(() => replay({ ...this.#placement, patience }, definitionOf(this.strictest).time))
  }

  hasFault(level: Level): boolean {
    return this.#faults.some(({ breaks }) => includes(level, breaks))
  }

  verdictOn(level: Level, patience?: Deadline): Verdict {
    const isImplied = [...this.#decided].some(([other, decision]) =>
      typeof decision === "object" && includes(level, other)
    )
    if (isImplied || this.hasFault(level)) return "illegal"
    const knowable = this.knowable(level)
    const decision = this.of(knowable, patience)
    if (decision === "ok") return includes(knowable, level) ? "ok" : "unknown"
    return decision === "unknown" ? decision : "illegal"
  }

  /** `level` must be knowable. */
  of(level: Level, patience: Deadline = this.#placement.patience): Decision {
    const isImplied = [...this.#decided].some(([other, decision]) => decision === "ok" && includes(other, level))
    if (isImplied || this.#replayed === "ok") return "ok"
    if (this.shortage !== undefined) return "unknown"
    const committed = isOfVisibility(level)
      ? this.of(levelOf("read-committed", definitionOf(level).time), patience)
      : "ok"
    if (committed !== "ok") return committed
    const decision = this.#decided.get(level) ?? inTime(() => this.#decide({ ...this.#placement, patience }, level))
    if (decision !== undefined) this.#decided.set(level, decision)
    return decision ?? "unknown"
  }

  #decide(placement: Placement, level: Level): Decision {
    placement.patience.look()
    if (isOfVisibility(level)) {
      const steps = violationOf(placement, definitionOf(level))
      return steps === undefined ? "ok" : { steps, placement, chains: placement.chains, isOneOfMany: false }
    }
    const rung = rungOf(level)
    if (!rung.antidependencies) {
      const isByReads = placement.history.workload === "register" && rung.time !== "all"
      if (isByReads && hasOrderOfReads(placement, rung.time === "processes")) return "ok"
      return cycleFor(placement, concluded(placement, placement.chains), rung)
    }
    if (placement.history.workload === "append") return search(placement, rung)
    const replayed = level === this.strictest ? this.#replayed : undefined
    return searchRegisters(placement, rung, replayed, () => this.#fractured(placement.patience))
  }

  /** The transactions of a violation of read atomic. They violate each stronger level too, and are found without a search. */
  #fractured(patience: Deadline): ReadonlySet<number> | undefined {
    const decision = this.of("read-atomic", patience)
    if (typeof decision === "string") return undefined
    const { owners } = this.#placement
    return new Set(
      decision.steps.flatMap((step) => [step.from, step.to, ...isObliged(step) ? [owners[step.read]!] : []])
    )
  }
}
