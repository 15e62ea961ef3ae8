/** TrueStates: whatever a replica hands out, to a read, a subscriber or a backup, is the state at the index that it names. */
import * as Effect from "effect/Effect"
import type { Machine } from "../../../../src/raft/Machine.ts"
import type { Index } from "../../../../src/raft/Server.ts"
import type { RunningReplica } from "../../../../src/shell/replica/Replica.ts"
import type { View } from "../../../../src/shell/replica/Replicated.ts"

interface Reports {
  readonly happens: (what: string) => void
  readonly violate: (property: string, detail: string) => void
  /** The replica's process has crashed, so nobody gets what the replica hands out. */
  readonly isOver: () => boolean
  /** Sees each state that the replica computes or hands out. */
  readonly onState: (state: unknown, index: Index) => void
}

/** Comparing two replicas encodes both states, so only one index in so many is compared unasked. */
const sampledEvery = 64

export class TrueStates {
  /** The state that a replica has last computed at each index, by log. */
  readonly #logs = new Map<string, Map<Index, unknown>>()

  /** Another log takes the place of this one. */
  forget(log: string): void {
    this.#logs.delete(log)
  }

  /** Returns the replica with a check in each function that hands out a state. */
  watch<State, Request, Reply, Gauges extends string>(
    log: string,
    replica: RunningReplica<State, Request, Reply, Gauges>,
    machine: Pick<Machine<State, Request, Reply>, "piecesOf">,
    { happens, isOver, onState, violate }: Reports
  ): RunningReplica<State, Request, Reply, Gauges> {
    const states = this.#logs.getOrInsertComputed(log, () => new Map()) as Map<Index, State>
    const textOf = (state: State): string => [...machine.piecesOf(state, 2 ** 17)].join("")
    let known: { readonly index: Index; readonly state: State } | undefined
    const check = (state: State, index: Index): void => {
      if (isOver() || (known?.state === state && known.index === index)) return
      known = { index, state }
      onState(state, index)
      const expected = states.get(index)
      if (expected === undefined || expected === state) return
      happens("statesCompared")
      if (textOf(state) === textOf(expected)) return
      violate("TrueStates", `${replica.id} hands out a state of log ${log} that is not the one at index ${index}`)
    }
    replica.onApplied((index, state) => {
      if (isOver()) return
      // A single voter may apply an entry, lose it in a power cut, and apply another one at that index.
      const isAlone = (): boolean => Effect.runSync(replica.status).configuration.voters.flat().length === 1
      if (index % sampledEvery === 0 && !isAlone()) check(state, index)
      states.set(index, state)
      onState(state, index)
      known = { index, state }
    })
    const checked = <A>(view: View<State, A>): View<State, A> => (state, index, elapsed) => {
      check(state, index)
      return view(state, index, elapsed)
    }
    return {
      ...replica,
      read: (mode, view) => replica.read(mode, checked(view)),
      readThen: (mode, view, callback) => replica.readThen(mode, checked(view), callback),
      applied: Effect.tap(replica.applied, ({ index, state }) => Effect.sync(() => check(state, index))),
      subscribe: (listener, options) =>
        replica.subscribe((applied) => {
          check(applied.state, applied.index)
          listener(applied)
        }, options)
    }
  }
}
