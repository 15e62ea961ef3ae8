/** Judges a run as its clients see it: acknowledged writes stay, and the history is linearizable. */
import { decideLinearizability } from "../../linearizability/check/check.ts"
import type { Operation } from "../../linearizability/history/History.ts"
import { kvEmpty } from "../../linearizability/models/kv.ts"
import { AdapterError } from "../adapter/Adapter.ts"
import type { Outcome, ServerId, State, Value } from "../adapter/protocol.ts"
import { valueText } from "./ApplyJudge.ts"
import type { Findings } from "./Findings.ts"
import { nameOf } from "./Violation.ts"

interface Write {
  readonly call: number
  /** Where the value was first committed. A forwarded proposal may be committed again. */
  index?: number
  ack?: { readonly step: number; readonly server: ServerId }
}

/** A proposed value, and the index at which it was first committed. */
export interface Placed {
  readonly value: number
  readonly index: number
}

const wordOf = (value: number): string => `${value};`

export class WriteJudge {
  /** The highest commit index that any server has had. */
  committed = 0
  acked = 0
  readonly #findings: Findings
  readonly #writes = new Map<number, Write>()
  /** By index: the value that was committed or applied there last. */
  readonly #values = new Map<number, Value>()

  constructor(findings: Findings) {
    this.#findings = findings
  }

  has(value: number): boolean {
    return this.#writes.has(value)
  }

  placeOf(value: number): Placed | undefined {
    const index = this.#writes.get(value)?.index
    return index === undefined ? undefined : { value, index }
  }

  /** The last write that a state machine holds at an index. */
  lastUpTo(last: number): Placed | undefined {
    let newest: Placed | undefined
    for (const [value, { index = 0 }] of this.#writes) {
      if (index <= last && index > (newest?.index ?? 0)) newest = { value, index }
    }
    return newest
  }

  propose(value: number, step: number): void {
    this.#writes.set(value, { call: step })
  }

  /** `from`: the server's commit index before the step, or 0 at a start. */
  add(server: ServerId, from: number, state: State, { acked, applied }: Outcome, step: number): void {
    const { commit, log, snapshot: [offset] } = state
    this.committed = Math.max(this.committed, commit)
    for (let n = Math.max(from - offset, 0); n < Math.min(commit - offset, log.length); n++) {
      this.#commit(server, offset + n + 1, log[n]![1], step)
    }
    for (const [index, value] of applied) if (value !== null) this.#commit(server, index, value, step)
    for (const value of acked) this.#ack(server, value, step)
  }

  /**
   * The history for `verify`'s model `kv-empty`, with steps as times: each write appends its value to one key, and a
   * final read at step `end` returns the committed values. Writes without any effect or acknowledgment are left out.
   */
  history(end: number): ReadonlyArray<Operation> {
    const inOrder = [...this.#values].sort(([i], [k]) => i - k).map(([, value]) => value)
    const values = new Set(inOrder.filter((value) => value !== null))
    const writes = [...this.#writes].filter(([value, { ack }]) => ack !== undefined || values.has(value))
    const output = Array.from(values, wordOf).join("")
    return [
      ...writes.map(([value, { ack, call }], n): Operation => (
        { client: n + 1, op: "append", key: "log", value: wordOf(value), call, return: ack?.step ?? null, output: null }
      )),
      { client: 0, op: "get", key: "log", value: null, call: end, return: end, output }
    ]
  }

  /** Judges the history after the last step, which `server` has taken. */
  finish(server: ServerId, step: number): void {
    const history = this.history(step + 1)
    const { verdict } = decideLinearizability(history, kvEmpty, { explanations: false, timeoutMs: Infinity })
    if (verdict === "unknown") throw new RangeError("the history of the run is too large to check")
    if (verdict === "ok") return
    const values = String(history.at(-1)!.output).split(";").slice(0, -1).join(", ") || "none"
    const reason = `the committed values (${values}) fit no order of the proposals and their acknowledgments`
    this.#findings.add({ rule: "NotLinearizable", server, reason, step })
  }

  #commit(server: ServerId, index: number, value: Value, step: number): void {
    const before = this.#values.get(index)
    if (before === value) return
    this.#values.set(index, value)
    const write = value === null ? undefined : this.#writes.get(value)
    if (write !== undefined) write.index = Math.min(write.index ?? index, index)
    const lost = typeof before === "number" ? this.#writes.get(before) : undefined
    if (lost?.ack === undefined || lost.index !== index) return
    const reason = `${nameOf(server)} commits ${valueText(value)} at index ${index}, in place of value ${before}, `
      + `which ${nameOf(lost.ack.server)} has acknowledged`
    this.#findings.add({ rule: "WriteLost", server, reason, step, against: lost.ack.step })
  }

  #ack(server: ServerId, value: number, step: number): void {
    const write = this.#writes.get(value)
    if (write === undefined) throw new AdapterError("nonsense", `acked has the value ${value}, which nobody proposed`)
    if (write.ack !== undefined) return
    write.ack = { server, step }
    this.acked++
    if (write.index !== undefined && this.#values.values().some((it) => it === value)) return
    const why = write.index === undefined ? "no server has committed" : `has been replaced at index ${write.index}`
    const reason = `${nameOf(server)} acknowledges value ${value}, which ${why}`
    this.#findings.add({ rule: "WriteLost", server, reason, step })
  }
}
