/** A replica whose states, notices and answers a test decides, with the watches of a server on top. */
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import type * as Scope from "effect/Scope"
import type { Answer } from "../../../../src/client/Servers.ts"
import type { Watch } from "../../../../src/client/WatchEvents.ts"
import { written } from "../../../../src/kv/Map.ts"
import type { Said } from "../../../../src/kv/Map.ts"
import { InitKV } from "../../../../src/kv/Sessions.ts"
import { Budget, ByteBudget } from "../../../../src/shell/Budget.ts"
import type { Applied } from "../../../../src/shell/replica/Replicated.ts"
import { retainedShare } from "../../../../src/shell/watch/retention.ts"
import { serveWatches } from "../../../../src/shell/watch/serveWatches.ts"
import { watchLimits } from "../../../../src/shell/watch/watchLimits.ts"
import type { WatchLimits } from "../../../../src/shell/watch/watchLimits.ts"
import type { Store, WatchedReplica } from "../../../../src/shell/watch/WatchSource.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"

/** `undefined`: the group does not serve the shard. */
type State = Store | undefined

export const elsewhere: Answer<never> = { type: "elsewhere", server: "s2" }

export class FakeReplica implements WatchedReplica<State> {
  state: State = { kv: InitKV }
  index = 0
  /** The milliseconds since the state's time. */
  elapsed = 0
  /** The answer to reads in place of the state. `silent`: reads get no answer. */
  refusal: Answer<never> | "silent" | undefined
  reads = 0
  readonly listeners = new Set<(applied: Applied<State>) => void>()
  readonly locked = new Set<string>()

  /** How often the server has asked for the keys of an entry. */
  inspections = 0

  #onApplied: Parameters<WatchedReplica<State>["onApplied"]>[0] | undefined

  readonly onApplied: WatchedReplica<State>["onApplied"] = (listener) => void (this.#onApplied = listener)
  readonly changed = (): ReadonlyArray<number> => [0]
  readonly written = ({ reply }): ReadonlyArray<string> => (this.inspections++, reply)
  readonly visible = (state: State): State => state
  readonly timeOf = (state: State): number => state!.kv.time

  readonly readThen: WatchedReplica<State>["readThen"] = (_, view, callback) => {
    this.reads++
    if (this.refusal === "silent") return
    callback(this.refusal ?? { type: "replied", reply: view(this.state, this.index, this.elapsed) })
  }

  readonly subscribe: WatchedReplica<State>["subscribe"] = (listener) => {
    this.listeners.add(listener)
    return () => void this.listeners.delete(listener)
  }

  notify(state: State, index: number): void {
    for (const listener of this.listeners) listener({ state, index, term: 1, leader: "s1" })
  }

  /** Applies an entry that writes these keys, and is not durable yet. */
  applyUnsaved(state: State, keys: ReadonlyArray<string>): void {
    const before = this.state
    this.state = state
    this.#onApplied?.(++this.index, state, { before, state, reply: keys })
  }

  apply(state: State, keys: ReadonlyArray<string> = []): void {
    this.applyUnsaved(state, keys)
    this.notify(state, this.index)
  }

  write(changes: ReadonlyArray<Said>): void {
    const { kv } = this.state!
    this.apply({ ...this.state, kv: { ...kv, data: written(kv.data, changes) } }, changes.map(([key]) => key))
  }
}

export const serveFake = (
  replica: FakeReplica,
  limits: Partial<WatchLimits> = {}
): Effect.Effect<Watch, never, Scope.Scope> =>
  serveWatches(
    {
      replicaOf: () => replica,
      stores: Effect.sync(() => new Map(replica.state && [[0, replica.state]])),
      elsewhere: () => Effect.succeed(elsewhere),
      onLocked: (keys) => keys.forEach((key) => replica.locked.add(key))
    },
    { ...watchLimits(), ...limits }
  )

/** What a server shows of its watches beside their parts. */
interface Outside {
  readonly budget: ByteBudget
  readonly log: ReadonlyArray<string>
}

/** Runs the test on virtual time. `lagBytes`: what the budget allows slow watchers to keep. */
export const withWatches = (
  test: (watch: Watch, replica: FakeReplica, outside: Outside) => Generator<Effect.Effect<unknown>, void, never>,
  { lagBytes = 2 ** 27, ...limits }: Partial<WatchLimits & { lagBytes: number }> = {}
): void => {
  const [replica, budget, log] = [new FakeReplica(), new ByteBudget(lagBytes / retainedShare), Array<string>()]
  runVirtually(
    Effect.flatMap(serveFake(replica, limits), (watch) => Effect.gen(() => test(watch, replica, { budget, log }))).pipe(
      Effect.provideService(Budget, budget),
      Effect.provide(Logger.layer([Logger.make(({ message }) => log.push(String(message)))]))
    )
  )
}

/** Lets the server do all that is due now. */
export const settle: Effect.Effect<void> = Effect.sleep(10)

export const many = (prefix: string, count: number, value: string | null): ReadonlyArray<Said> =>
  Array.from({ length: count }, (_, n) => [`${prefix}${n}`, value])
