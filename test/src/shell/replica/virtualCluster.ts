/** Three replicas on virtual time, with disks that can hang and links that can be slow. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Scope from "effect/Scope"
import { Port } from "../../../../check/runs/simulation/replicas/Port.ts"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { Host } from "../../../../check/runs/simulation/replicas/Host.ts"
import { Simulator } from "../../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import type { Machine } from "../../../../src/raft/Machine.ts"
import { Budget, ByteBudget } from "../../../../src/shell/Budget.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { OriginRecord } from "../../../../src/shell/replica/OriginKeeper.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import type { RunningReplica } from "../../../../src/shell/replica/Replica.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import type { StorageRecord } from "../../../../src/shell/Storage.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import type { Letter, Parcel } from "../../../../src/shell/Transport.ts"

export interface Member<State> {
  readonly id: string
  readonly replica: RunningReplica<State, number, number>
  /** The orderly stop of the replica. */
  readonly stop: Effect.Effect<void>
  /** Starts a stopped replica again on its disk. `replica` and `stop` are new afterwards. */
  readonly start: Effect.Effect<void>
  /** While it is closed, no write completes. */
  readonly disk: Latch.Latch
  /** The saved records, which each start reads. */
  readonly records: Array<StorageRecord>
  /** Milliseconds that each save takes. */
  saveMs: number
  /** Milliseconds that each staged snapshot takes. Absent: as long as a save. */
  stageMs?: number
  readonly budget: ByteBudget
  /** Runs when a save starts. */
  onSave: () => void
  /** Milliseconds that a message takes to this server. `Infinity` loses it, and with 0 it needs no virtual time. */
  delay: (parcel: Parcel) => number
  /** Delivers a message that no replica has sent. */
  readonly receive: (parcel: Parcel) => void
  /** Whether a control message to this server is lost. */
  loses: (letter: Letter) => boolean
  readonly lines: Array<string>
  /** The record of the log's origin, which each start reads. Absent: the replica keeps none. */
  origin?: ReadonlyArray<string>
}

export interface VirtualCluster<State> {
  readonly members: ReadonlyArray<Member<State>>
  readonly now: () => number
  /** Synchronous work of this duration. The timers and messages that fall due wait until the caller yields. */
  readonly block: (ms: number) => void
  /** Waits for a leader that has committed a write. */
  readonly leader: (among?: ReadonlyArray<Member<State>>) => Effect.Effect<Member<State>>
}

type Changes = Partial<Configuration> & Pick<Member<unknown>, "origin">

export const budgetBytes = 2 ** 25
export const electionTimeout = { min: 300, max: 600 }

export const onVirtualCluster = <State, A>(
  machine: Machine<State, number, number>,
  changes: Changes | ((id: string) => Changes),
  scenario: (cluster: VirtualCluster<State>) => Generator<Effect.Effect<unknown>, A, never>
): A => {
  const simulator = new Simulator(new Choices([]))
  const { context } = new Host(simulator, new Chance(1))
  const servers = ["s1", "s2", "s3"]
  const configuration = {
    servers,
    electionTimeout,
    heartbeatInterval: 60,
    maxRaftStateBytes: -1,
    settings: servedSettings
  }
  const members: Array<Member<State>> = []
  const inboxes = new Map<string, Port<Parcel>>()
  const listeners = new Map(servers.map((id) => [id, [] as Array<(letter: Letter) => void>]))
  const after = (ms: number, task: () => void) =>
    ms === 0 ? simulator.soon(task) : void (ms < Infinity && simulator.clock.after(ms, task))
  const block = (ms: number): void => {
    const { clock } = simulator
    const end = clock.after(ms, () => {})
    for (let due = clock.next()!; due !== end; due = clock.next()!) simulator.soon(due.happen)
    clock.now = end.time
  }

  const start = Effect.fnUntraced(function*(id: string) {
    const member = {
      id,
      disk: Latch.makeUnsafe(true),
      records: [] as Array<StorageRecord>,
      saveMs: 1,
      budget: new ByteBudget(budgetBytes),
      onSave() {},
      delay: () => 1,
      loses: () => false,
      receive: (parcel: Parcel) => inboxes.get(id)!.put(parcel),
      lines: [] as Array<string>
    }
    const slowly = <E>(write: Effect.Effect<void, E>) =>
      member.disk.await.pipe(
        Effect.andThen(() => member.saveMs === 0 ? Effect.void : Effect.sleep(member.saveMs)),
        Effect.andThen(write)
      )
    const openStorage = Effect.gen(function*() {
      const storage = Context.get(yield* Layer.build(layerMemory(member.records)), Storage)
      return {
        ...storage,
        save: (record) => Effect.andThen(Effect.sync(member.onSave), slowly(storage.save(record))),
        stage: (data) => member.stageMs === undefined ? slowly(storage.stage(data)) : Effect.sleep(member.stageMs)
      }
    })
    const deliver = (parcel: Parcel) => {
      const { dest } = parcel.message
      after(members.find((one) => one.id === dest)!.delay(parcel), () => inboxes.get(dest)!.put(parcel))
    }
    const { origin, ...own } = { ...configuration, ...typeof changes === "function" ? changes(id) : changes }
    member.origin = origin
    const write = (next: ReadonlyArray<string>) => slowly(Effect.sync(() => void (member.origin = next)))
    const post = (to: string, text: string): void => {
      const letter = { source: id, text }
      if (members.find((one) => one.id === to)?.loses(letter) === true) return
      after(1, () => listeners.get(to)!.forEach((listener) => listener(letter)))
    }
    const parent = yield* Effect.scope
    const life = Effect.gen(function*() {
      inboxes.set(id, new Port<Parcel>())
      listeners.set(id, [])
      const scope = yield* Scope.fork(parent)
      const replica = yield* Scope.provide(replicate(machine, id, own), scope)
      return Object.assign(member, { replica, stop: Scope.close(scope, Exit.void) })
    }).pipe(
      Effect.provideServiceEffect(Storage, Scope.provide(openStorage, parent)),
      Effect.provideServiceEffect(OriginRecord, Effect.sync(() => member.origin && { atStart: member.origin, write })),
      Effect.provideService(Budget, member.budget),
      Effect.provideService(Transport, {
        send: (parcels) => parcels.forEach(deliver),
        listen: (listener) => inboxes.get(id)!.listen(listener),
        mail: {
          post,
          listen: (listener) => void listeners.get(id)!.push(listener)
        } as NonNullable<Transport["Service"]["mail"]>
      }),
      Effect.provideService(
        Logger.CurrentLoggers,
        new Set([Logger.make(({ message }) => void member.lines.push(String(message)))])
      )
    )
    members.push(Object.assign(yield* life, { start: Effect.asVoid(Effect.orDie(life)) }))
  })

  const leader = Effect.fnUntraced(function*(among: ReadonlyArray<Member<State>> = members) {
    for (;; yield* Effect.sleep(10)) {
      for (const member of among) if ((yield* member.replica.ask(0, 5000)).type === "replied") return member
    }
  })
  const program = Effect.gen(function*() {
    yield* Effect.forEach(servers, start)
    const result = yield* Effect.gen(() => scenario({ members, now: () => simulator.now, block, leader }))
    for (const { disk } of members) disk.openUnsafe()
    return result
  })
  const ending = simulator.run(Effect.scoped(program), context, 300_000)
  if (ending.type !== "done") throw new Error(`the scenario is ${ending.type} at ${simulator.now} ms`)
  return Effect.runSync(ending.exit)
}
