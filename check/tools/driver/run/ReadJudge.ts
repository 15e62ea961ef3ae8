/**
 * Judges reads: each one sees the writes that a client knew of when it began. Reads are compared by their values, since
 * no client can tell two state machines apart that differ only in the library's own entries.
 */
import { AdapterError } from "../adapter/Adapter.ts"
import type { Outcome, ServerId, State, Step } from "../adapter/protocol.ts"
import type { Findings } from "./Findings.ts"
import { nameOf } from "./Violation.ts"
import type { Placed, WriteJudge } from "./WriteJudge.ts"

/** A write that a client knows of, with the step in which it was told, and by whom. */
interface Known extends Placed {
  readonly step: number
  readonly source: string
}

interface Read {
  readonly server: ServerId
  /** The write with the highest index that was known when the read began. */
  readonly floor: Known | undefined
  isAnswered: boolean
}

export class ReadJudge {
  /** The highest number of a read. */
  last = 0
  answered = 0
  readonly #findings: Findings
  readonly #writes: WriteJudge
  readonly #reads = new Map<number, Read>()
  /** The highest index that each state machine may have reached, also before its restarts. */
  readonly #reached = new Map<ServerId, number>()
  #known: Known | undefined

  constructor(findings: Findings, writes: WriteJudge) {
    this.#findings = findings
    this.#writes = writes
  }

  get begun(): number {
    return this.#reads.size
  }

  /** Takes a step that the judge of the writes has taken before. Throws an `AdapterError`. */
  add(
    request: Step,
    { commit, machine, snapshot }: State,
    { acked, applied, reads = [] }: Outcome,
    step: number
  ): void {
    const { server } = request
    if (request.op === "read") {
      this.last = request.read
      this.#reads.set(request.read, { server, floor: this.#known, isAnswered: false })
    }
    const position = Math.max(machine?.[0] ?? Math.max(commit, snapshot[0]), applied.at(-1)?.[0] ?? 0)
    this.#reached.set(server, Math.max(position, this.#reached.get(server) ?? 0))
    for (const value of acked) this.#learn(this.#writes.placeOf(value), step, `${nameOf(server)} had acknowledged`)
    for (const [number, index] of reads) this.#answer(server, number, index, step)
  }

  #learn(write: Placed | undefined, step: number, source: string): void {
    if (write !== undefined && write.index > (this.#known?.index ?? 0)) this.#known = { ...write, step, source }
  }

  #answer(server: ServerId, number: number, index: number, step: number): void {
    const read = this.#reads.get(number)
    const name = nameOf(server)
    if (read?.server !== server) {
      throw new AdapterError("nonsense", `reads has the read ${number}, which nobody began at ${name}`)
    }
    // A duplicated message may complete a read again, when its client has gone.
    if (read.isAnswered) return
    const newest = this.#writes.lastUpTo(index)
    const reached = this.#reached.get(server)!
    if (reached < (index > this.#writes.committed ? index : newest?.index ?? 0)) {
      const problem = `reads has the index ${index}, but the state machine of ${name} has only reached index ${reached}`
      throw new AdapterError("nonsense", `${problem}: a read must report the index from which it was served`)
    }
    read.isAnswered = true
    this.answered++
    this.#learn(newest, step, `read ${number} had returned`)
    const { floor } = read
    if (floor === undefined || index >= floor.index) return
    const reason = `${name} serves read ${number} at index ${index}, without value ${floor.value} at index `
      + `${floor.index}, which ${floor.source} before the read began`
    this.#findings.add({ rule: "StaleRead", server, reason, step, against: floor.step })
  }
}
