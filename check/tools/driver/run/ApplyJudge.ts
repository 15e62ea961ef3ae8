/** Judges what servers give to their state machines. */
import { entryAt } from "../adapter/protocol.ts"
import type { Outcome, ServerId, State, Value } from "../adapter/protocol.ts"
import type { Findings } from "./Findings.ts"
import { nameOf } from "./Violation.ts"
import type { Rule } from "./Violation.ts"

export const valueText = (value: Value): string => value === null ? "an entry without a value" : `value ${value}`

export class ApplyJudge {
  /** The number of indexes at which a proposed value has been applied. */
  count = 0
  readonly #findings: Findings
  readonly #first = new Map<number, { readonly value: Value; readonly server: ServerId; readonly step: number }>()
  /** The last index that each server has applied since its start. */
  readonly #last = new Map<ServerId, number>()
  /** The highest index that each server has applied, also before its restarts. */
  readonly #highest = new Map<ServerId, number>()
  /** A snapshot may move a state machine to any committed index, so the order is judged only until one may exist. */
  #maySkip = false

  constructor(findings: Findings) {
    this.#findings = findings
  }

  /** A restarted server may apply its entries again, or continue where its saved state machine ends. */
  restart(server: ServerId): void {
    this.#last.delete(server)
  }

  allowSkips(): void {
    this.#maySkip = true
  }

  /** `committed`: the highest commit index that any server has had. */
  add(server: ServerId, state: State, applied: Outcome["applied"], committed: number, step: number): void {
    for (const [index, value] of applied) {
      const report = (rule: Rule, why: string, against?: number): void => {
        const reason = `${nameOf(server)} applies ${valueText(value)} at index ${index}, ${why}`
        this.#findings.add({ rule, server, reason, step, against })
      }
      const first = this.#first.get(index)
      if (first === undefined) {
        this.#first.set(index, { value, server, step })
        if (value !== null) this.count++
      } else if (first.value !== value) {
        report("AppliedDiffers", `where ${nameOf(first.server)} has applied ${valueText(first.value)}`, first.step)
      }
      const own = entryAt(state, index)
      if (index > committed) report("AppliedUncommitted", `and no commit index is above ${committed}`)
      else if (value !== null && own !== undefined && own[1] !== value) {
        report("AppliedUncommitted", `where its log has ${valueText(own[1])}`)
      }
      const disorder = this.#disorder(server, state, index)
      if (disorder !== undefined) report("ApplyOrder", disorder)
      this.#last.set(server, index)
      this.#highest.set(server, Math.max(index, this.#highest.get(server) ?? 0))
    }
  }

  /** A server may omit the library's own entries, and a value that is in the log twice. */
  #disorder(server: ServerId, state: State, index: number): string | undefined {
    if (this.#maySkip) return undefined
    const last = this.#last.get(server) ?? this.#highest.get(server) ?? 0
    if (this.#last.has(server) && index <= last) return `after index ${last}`
    const skipped = state.log.findIndex(([, value], n) => {
      const at = state.snapshot[0] + n + 1
      return at > last && at < index && value !== null && state.log.findIndex((entry) => entry[1] === value) === n
    })
    return skipped < 0 ? undefined : `and has skipped index ${state.snapshot[0] + skipped + 1}`
  }
}
