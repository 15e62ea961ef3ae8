/** Judges the servers' states by the rules of `lockstep conform`. */
import { Facts } from "../../conformance/Facts.ts"
import type { Log, Observation } from "../../conformance/Observation.ts"
import { begin, take } from "../../conformance/Observed.ts"
import type { RuleName } from "../../conformance/Observed.ts"
import { observationFrom } from "../../conformance/parseLine.ts"
import type { Outcome, ServerId, State } from "../adapter/protocol.ts"
import type { Findings } from "./Findings.ts"
import { blank, isSameState, lineOf } from "./lines.ts"
import type { Line } from "./lines.ts"
import { nameOf } from "./Violation.ts"

interface Change {
  readonly state: State
  readonly step: number
  readonly isRestart: boolean
}

export class StateJudge {
  readonly lines: Array<Line> = []
  readonly #findings: Findings
  readonly #facts: Facts
  readonly #bootstrap: Array<Log> = []
  #hasCandidate = false
  /** The state of each server's latest line. */
  readonly #shown = new Map<ServerId, State>()
  /**
   * A server need not save a change before something depends on it. So its changes wait here until it sends, applies or
   * commits something or becomes the leader, and a restart drops them.
   */
  readonly #unexposed = new Map<ServerId, Array<Change>>()
  /** The first lines, until every server has one. */
  readonly #first: Array<readonly [ServerId, Observation]> = []

  constructor(servers: ReadonlyArray<ServerId>, findings: Findings) {
    const names = servers.map(nameOf)
    this.#findings = findings
    this.#facts = new Facts(names, { bootstrap: this.#bootstrap, members: [names] })
    for (const server of servers) this.#unexposed.set(server, [])
  }

  /** The number of terms that have had a leader. */
  get terms(): number {
    return this.#facts.leaders.size
  }

  add(server: ServerId, state: State, { acked, applied, sent }: Outcome, step: number, isStart: boolean): void {
    const shown = this.#shown.get(server)
    if (shown === undefined) return this.#begin(server, state, step)
    const changes = this.#unexposed.get(server)!
    if (isStart) changes.length = 0
    const before = changes.at(-1)?.state ?? shown
    if (isStart || !isSameState(before, state)) changes.push({ state, step, isRestart: isStart })
    const isQuiet = sent.length + applied.length + acked.length === 0 && state.commit === before.commit
    const isElected = state.leader && !(before.leader && before.term === state.term)
    if (isStart || isElected || !isQuiet) this.#expose(server)
  }

  finish(): void {
    for (const server of this.#unexposed.keys()) this.#expose(server)
  }

  #begin(server: ServerId, state: State, step: number): void {
    const look = this.#observe(server, { state, step, isRestart: false })
    begin(this.#facts, look)
    this.#first.push([server, look])
    if (this.#first.length === this.#unexposed.size) { for (const [id, first] of this.#first) this.#judge(id, first) }
  }

  #expose(server: ServerId): void {
    for (const change of this.#unexposed.get(server)!.splice(0)) this.#judge(server, this.#observe(server, change))
  }

  #observe(server: ServerId, { isRestart, state, step }: Change): Observation {
    const before = this.#shown.get(server)
    const line = lineOf(server, before ?? blank, state, isRestart)
    this.#shown.set(server, state)
    this.lines.push(line)
    this.#hasCandidate ||= before !== undefined && (line.leader || line.vote !== null)
    if (before === undefined || !this.#hasCandidate) this.#learnBootstrap(state)
    return observationFrom(line, "", step, this.#facts.members)
  }

  /** The entries that exist before the first election are bootstrap entries. */
  #learnBootstrap({ log, snapshot }: State): void {
    const ends = this.#bootstrap
    for (const end of [snapshot, ...log.map(([term], n): Log => [snapshot[0] + n + 1, term])]) {
      const [index, term] = ends.at(-1) ?? [0, -1]
      if (end[0] > index && end[1] >= term) ends[ends.length - (end[1] === term ? 1 : 0)] = end
    }
  }

  /** A line that violates rules is taken without them, so that the run can go on. */
  #judge(server: ServerId, look: Observation): void {
    const aside = new Set<RuleName>()
    for (let broken; (broken = take(this.#facts, look, aside)) !== undefined; aside.add(broken.by)) {
      const { against, rule, why } = broken
      this.#findings.add({ rule, server, reason: `${look.node} ${why}`, step: look.line, against: against?.line })
    }
  }
}
