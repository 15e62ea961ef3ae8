/** Judges what servers give to their state machines. */
import { entryAt } from "../adapter/protocol.ts"
import type { Machine, Outcome, ServerId, State, Step, Value } from "../adapter/protocol.ts"
import { CommittedLog } from "./CommittedLog.ts"
import type { Findings } from "./Findings.ts"
import { Positions } from "./Positions.ts"
import { nameOf } from "./Violation.ts"
import type { Rule } from "./Violation.ts"

export const valueText = (value: Value): string => value === null ? "an entry without a value" : `value ${value}`

export class ApplyJudge {
  /** The number of indexes at which a proposed value has been applied. */
  count = 0
  readonly #findings: Findings
  readonly #first = new Map<number, { readonly value: Value; readonly server: ServerId; readonly step: number }>()
  readonly #log = new CommittedLog()
  readonly #positions = new Positions(this.#log)

  constructor(findings: Findings) {
    this.#findings = findings
  }

  /** `committed`: the highest commit index that any server has had. */
  add(request: Step, before: State, { applied, state = before }: Outcome, committed: number, step: number): void {
    const { server } = request
    this.#log.add(before, state, applied)
    const disorders = this.#positions.add(request, before, state, applied.map(([index]) => index))
    for (const [n, [index, value]] of applied.entries()) {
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
      const disorder = disorders[n]
      if (disorder !== undefined) report("ApplyOrder", disorder)
    }
    if (state.machine !== undefined) this.#judgeMachine(server, state.machine, committed, step)
  }

  #judgeMachine(server: ServerId, [index, sum]: Machine, committed: number, step: number): void {
    const sums = this.#log.sumsUpTo(index)
    if (index <= committed && sums.includes(sum)) return
    const why = index > committed
      ? `no commit index is above ${committed}`
      : `the committed values up to there have the sum ${sums[0]}`
    const reason = `${nameOf(server)} has a state machine with the sum ${sum} at index ${index}, and ${why}`
    this.#findings.add({ rule: "MachineDiffers", server, reason, step })
  }
}
