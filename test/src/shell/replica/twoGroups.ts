/** Three processes with two groups each, on virtual time. The process s1 leads both groups, and a write takes 3 ms. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { Host } from "../../../../check/runs/simulation/replicas/Host.ts"
import { Simulator } from "../../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { Budget, ByteBudget } from "../../../../src/shell/Budget.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { makeLoop, SharedLoop } from "../../../../src/shell/replica/Loop.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import type { RunningReplica } from "../../../../src/shell/replica/Replica.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import type { StorageRecord } from "../../../../src/shell/Storage.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import type { Parcel } from "../../../../src/shell/Transport.ts"
import { counter } from "./Counter.ts"

type GroupName = "a" | "b"

interface Process extends Readonly<Record<GroupName, RunningReplica<number, number, number>>> {
  /** While a group's disk is closed, none of its writes completes. */
  readonly disks: Readonly<Record<GroupName, Latch.Latch>>
  /** The saves that the process has begun, and its writes to the network. */
  readonly events: Array<string>
}

/** The process s1, and one of its followers. */
interface TwoGroups extends Process {
  readonly follower: Process
  readonly now: () => number
}

const servers = ["s1", "s2", "s3"]

/** `budgetBytes`: the memory budget of each process. */
export const onTwoGroups = (
  scenario: (cluster: TwoGroups) => Generator<Effect.Effect<unknown>, void, never>,
  budgetBytes: number = 2 ** 25
): void => {
  const simulator = new Simulator(new Choices([]))
  const listeners = new Map<string, (parcel: Parcel) => void>()

  const start = Effect.fnUntraced(function*(id: string) {
    const events: Array<string> = []
    const disks = { a: Latch.makeUnsafe(true), b: Latch.makeUnsafe(true) }
    const queued: Array<() => void> = []
    const flush = (): void => {
      if (queued.length > 0) events.push(`write ${queued.length}`)
      for (const deliver of queued.splice(0)) simulator.clock.after(1, deliver)
    }
    const min = id === "s1" ? 300 : 900
    const timing = { electionTimeout: { min, max: 2 * min }, heartbeatInterval: 100 }
    const configuration = { servers, maxRaftStateBytes: -1, settings: servedSettings, ...timing }
    const group = Effect.fnUntraced(function*(name: GroupName) {
      const storage = Context.get(yield* Layer.build(layerMemory([])), Storage)
      const save = (record: StorageRecord) => {
        events.push(`save ${name}`)
        return Effect.andThen(disks[name].await, Effect.delay(storage.save(record), 1))
      }
      const send = (parcels: ReadonlyArray<Parcel>): void => {
        queued.push(...parcels.map((parcel) => () => listeners.get(name + parcel.message.dest)!(parcel)))
      }
      return yield* replicate(counter, id, configuration).pipe(
        Effect.provideService(Storage, { ...storage, save }),
        Effect.provideService(Transport, { send, flush, listen: (listener) => listeners.set(name + id, listener) })
      )
    })
    const groups = yield* Effect.all({ a: group("a"), b: group("b") }).pipe(
      Effect.provideService(SharedLoop, yield* makeLoop),
      Effect.provideService(Budget, new ByteBudget(budgetBytes))
    )
    // A replica stops only after its last save.
    yield* Effect.addFinalizer(() => Effect.all([disks.a.open, disks.b.open]))
    return { ...groups, disks, events }
  })

  const program = Effect.gen(function*() {
    const [leader, follower] = yield* Effect.forEach(servers, start)
    yield* Effect.sleep(800)
    leader!.events.length = 0
    yield* Effect.gen(() => scenario({ ...leader!, follower: follower!, now: () => simulator.now }))
  })
  const ending = simulator.run(Effect.scoped(program), new Host(simulator, new Chance(1)).context, 60_000)
  if (ending.type !== "done") throw new Error(`the scenario is ${ending.type} at ${simulator.now} ms`)
  Effect.runSync(ending.exit)
}
