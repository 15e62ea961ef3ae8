/**
 * Follows the position of each state machine. An applied entry moves it by one value, and only a restart or an
 * installed snapshot moves it otherwise.
 */
import type { ServerId, State, Step } from "../adapter/protocol.ts"
import type { CommittedLog } from "./CommittedLog.ts"

/** The indexes at which a snapshot may end. It may cover more than `state.snapshot`, since logs keep some entries. */
type Span = readonly [low: number, high: number]

class Position {
  /** The last index that the server has applied since its start. */
  last: number | undefined
  /** The highest index that the state machine may have reached, also before its restarts. */
  highest = 0
  /** The index of the snapshot with which the server has started. */
  floor = 0
  /** Whether a message has arrived since the last applied entry. An old snapshot may load without a new state. */
  hasHeard = false
  /** The snapshots that the state has shown, and that the state machine may still load. */
  loadable: Array<Span> = []
  /** The snapshots that the server may have sent. */
  readonly offered: Array<Span> = []
}

export class Positions {
  readonly #log: CommittedLog
  readonly #positions = new Map<ServerId, Position>()

  constructor(log: CommittedLog) {
    this.#log = log
  }

  /** Takes a step that applies these indexes. Returns for each index why it is out of order, or `undefined`. */
  add({ op, server }: Step, before: State, state: State, indexes: ReadonlyArray<number>): Array<string | undefined> {
    const it = this.#positions.getOrInsertComputed(server, () => new Position())
    const [snapshot] = state.snapshot
    const isNew = snapshot !== before.snapshot[0]
    if (op === "start") [it.last, it.floor] = [undefined, 0]
    if (op === "deliver") it.hasHeard = true
    if (isNew && op !== "compact") it.loadable.push([snapshot, snapshot])
    const reasons = indexes.map((index) => {
      const reason = this.#disorder(it, state, index)
      it.last = index
      it.highest = Math.max(it.highest, index)
      it.hasHeard = false
      it.loadable = it.loadable.filter(([low]) => low >= index)
      return reason
    })
    if (op === "start") it.floor = snapshot
    const reached = it.last ?? it.highest
    if (op === "compact") it.offered.push([reached, reached])
    if (isNew) {
      const high = this.#spans(it, snapshot).reduce((most, [, end]) => Math.max(most, end), Math.max(snapshot, reached))
      it.offered.push([snapshot, high])
      it.highest = Math.max(it.highest, high)
    }
    return reasons
  }

  /** The snapshots that may have moved a state machine since its last applied entry. */
  #spans(it: Position, snapshot: number): Array<Span> {
    const others = it.hasHeard ? [...this.#positions.values()].filter((other) => other !== it) : []
    const covered = Math.max(snapshot, it.last ?? 0)
    return [...it.loadable, ...others.flatMap(({ offered }) => offered.filter(([low]) => low <= covered))]
  }

  /** A restarted server may apply its entries again, or continue where its saved state machine ends. */
  #disorder(it: Position, state: State, index: number): string | undefined {
    const follows = ([low, high]: Span): boolean =>
      index > low && this.#log.firstBetween(high, index, state) === undefined
    const [low, high] = [it.last ?? it.floor, it.last ?? it.highest]
    if (follows([low, high]) || this.#spans(it, state.snapshot[0]).some(follows)) return undefined
    if (index <= low) return it.last === undefined ? `which its snapshot of index ${low} covers` : `after index ${low}`
    const from = it.loadable.reduce((most, [, end]) => end < index ? Math.max(most, end) : most, high)
    return `and has skipped index ${this.#log.firstBetween(from, index, state)}`
  }
}
