/** Nodes of a user's machine on virtual time. A test can lose, delay and duplicate their forwarded messages. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import { Port } from "../../../../check/runs/simulation/replicas/Port.ts"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { Host } from "../../../../check/runs/simulation/replicas/Host.ts"
import { Simulator } from "../../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import type { StateMachine } from "../../../../src/replica/defineMachine.ts"
import type { NodeOptions } from "../../../../src/replica/node/makeNode.ts"
import { startReplica } from "../../../../src/replica/node/startReplica.ts"
import { proposeEpoch, restoredRecord } from "../../../../src/shell/backup/firstStart.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import type { StorageRecord } from "../../../../src/shell/Storage.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import type { Letter, Mail, Parcel } from "../../../../src/shell/Transport.ts"

/** Adds a number and returns the sum. A string changes nothing, and a negative number throws. */
export const adder = defineMachine({
  name: "adder",
  version: 1,
  state: Schema.Number,
  command: Schema.Union([Schema.Number, Schema.String]),
  initial: 0,
  apply: (sum, n) => {
    if (typeof n === "string") return [sum, sum]
    if (n < 0) throw new RangeError("negative")
    return [sum + n, sum + n]
  }
})

export type Member<S, C, R> = Effect.Success<ReturnType<typeof startReplica<S, C, R>>> & {
  readonly id: string
  readonly close: Effect.Effect<void>
}

export interface Group<S, C, R> {
  readonly members: Map<string, Member<S, C, R>>
  /** The machine that the next `start` runs. */
  machine: StateMachine<S, C, R>
  /** Starts a server, on its earlier disk if it has one. A server after s3 waits to be added. */
  readonly start: (id: string) => Effect.Effect<Member<S, C, R>>
  /** Closes all servers, and starts the founders from a backup of term 1 that has no state. */
  readonly restore: Effect.Effect<void>
  /** Waits for a leader among the connected servers, and returns it before the others. */
  readonly elected: Effect.Effect<readonly [leader: Member<S, C, R>, ...Array<Member<S, C, R>>]>
  /** The servers that no message reaches or leaves. */
  readonly isolated: Set<string>
  /** The delays of the copies of a forwarding letter, in milliseconds. */
  copies: (letter: Letter) => ReadonlyArray<number>
}

const servers = ["s1", "s2", "s3"]
const addresses = new Map(servers.map((id) => [id, { peers: { host: id, port: 1 } }]))

export const onVirtualNodes = <S, C, R>(
  machine: StateMachine<S, C, R>,
  scenario: (group: Group<S, C, R>) => Generator<Effect.Effect<unknown, unknown, Scope.Scope>, void, never>,
  options: NodeOptions = {}
): void => {
  const simulator = new Simulator(new Choices([]))
  const configuration = {
    servers,
    electionTimeout: { min: 300, max: 600 },
    heartbeatInterval: 60,
    maxRaftStateBytes: -1,
    settings: servedSettings
  }
  const disks = new Map<string, Array<StorageRecord>>()
  const ports = new Map<string, { inbox: Port<Parcel>; listeners: Array<(letter: Letter) => void> }>()
  const members = new Map<string, Member<S, C, R>>()
  const isolated = new Set<string>()
  const carry = (from: string, to: string, ms: number, deliver: () => void) => {
    if (!isolated.has(from) && !isolated.has(to)) simulator.clock.after(ms, deliver)
  }

  const start = Effect.fnUntraced(function*(id: string) {
    const port = { inbox: new Port<Parcel>(), listeners: [] as Array<(letter: Letter) => void> }
    ports.set(id, port)
    disks.set(id, disks.get(id) ?? [])
    const post = (to: string, text: string) => {
      const letter = { source: id, text }
      for (const ms of text[0] === ">" ? group.copies(letter) : [1])
        carry(id, to, ms, () => ports.get(to)?.listeners.forEach((listener) => listener(letter)))
    }
    const send = (parcel: Parcel) =>
      carry(id, parcel.message.dest, 1, () => {
        const inbox = ports.get(parcel.message.dest)?.inbox
        if (inbox !== undefined) inbox.put(parcel)
      })
    const scope = Scope.makeUnsafe()
    const storage = yield* Layer.buildWithScope(layerMemory(disks.get(id)!), scope)
    yield* Effect.provideContext(proposeEpoch(id), storage)
    const own = { ...configuration, servers: servers.includes(id) ? servers : [] }
    const started = yield* startReplica(group.machine, id, own, { ...options, addresses }).pipe(
      Effect.provideContext(storage),
      Effect.provideService(Transport, {
        send: (parcels) => parcels.forEach(send),
        listen: port.inbox.listen,
        mail: { post, listen: (listener) => void port.listeners.push(listener) } as Mail["Service"]
      }),
      Scope.provide(scope)
    )
    const close = Effect.andThen(Effect.sync(() => members.delete(id)), Scope.close(scope, Exit.void))
    members.set(id, { ...started, id, close })
    return members.get(id)!
  }, Effect.orDie)

  const elected = Effect.gen(function*() {
    for (;; yield* Effect.sleep(50)) {
      const connected = [...members.values()].filter(({ id }) => !isolated.has(id))
      const views = yield* Effect.forEach(connected, ({ node }) => Stream.runCollect(Stream.take(node.leadership, 1)))
      const leaders = new Set(views.map(([view]) => view?.leader))
      const leader = connected.find(({ id }) => leaders.has(id))
      if (leader === undefined || leaders.size > 1) continue
      yield* leader.node.read(() => {})
      return [leader, ...connected.filter((member) => member !== leader)] as const
    }
  }).pipe(Effect.orDie)

  const restore = Effect.gen(function*() {
    yield* Effect.forEach([...members.values()], ({ close }) => close)
    // The messages in flight belong to the former cluster.
    yield* Effect.sleep(1000)
    for (const id of servers) disks.set(id, [restoredRecord({ index: 1, term: 1, members: servers })])
    yield* Effect.forEach(servers, start)
  })

  const group: Group<S, C, R> = { machine, members, start, restore, elected, isolated, copies: () => [1] }
  const program = Effect.gen(function*() {
    yield* Effect.forEach(servers, start)
    yield* Effect.gen(() => scenario(group))
    yield* Effect.forEach([...members.values()], ({ close }) => close)
  }).pipe(Effect.scoped, Effect.provideService(Logger.CurrentLoggers, new Set()))
  const ending = simulator.run(program, new Host(simulator, new Chance(1)).context, 600_000)
  if (ending.type !== "done") throw new Error(`the scenario is ${ending.type} at ${simulator.now} ms`)
  Effect.runSync(ending.exit)
}
