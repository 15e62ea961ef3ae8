/**
 * A cluster of real replicas (src/shell/replica, on the log of src/shell/storage/FileLog.ts) in a simulation: machines, disks
 * that forget, a network that loses, and clients. Stories are told on it: who crashes when, who is cut off, what clients ask.
 * Everything that happens is observed, and the first violation of any property ends the run.
 *
 *     new World({ configuration, choices: new Choices([]), chance: new Chance(1) }).run((world) => Effect.gen(function*() {
 *       const clerk = yield* world.clerk()
 *       yield* clerk.put("k", "v")
 *       const leader = yield* world.leader
 *       world.crash(leader)
 *       …
 *     }))
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { isReadMode } from "../../../../src/client/ReadMode.ts"
import type { ReadMode } from "../../../../src/client/ReadMode.ts"
import type { Answer, Servers, Values } from "../../../../src/client/Servers.ts"
import { valueOf } from "../../../../src/kv/Map.ts"
import type { Reply, Request, Time } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { Server, ServerId } from "../../../../src/raft/Server.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { Observer } from "../../../../src/shell/replica/Observer.ts"
import { Replica } from "../../../../src/shell/replica/Replica.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import type { StorageError } from "../../../../src/shell/Storage.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import { serverNameOf } from "../../../../src/wire/ServerAddresses.ts"
import type { Change } from "../../fuzz/Change.ts"
import type { Violation } from "../../fuzz/Run.ts"
import { Machines } from "./Machines.ts"
import type { Life, MachinesOptions } from "./Machines.ts"
import type { Address } from "./Network.ts"
import { ObservedStore } from "./ObservedStore.ts"

export interface WorldOptions extends MachinesOptions {
  readonly configuration: Configuration
  /** Servers that aren't among the first ones. */
  readonly joining?: ReadonlyArray<ServerId>
  /** Servers that run without `sendWhileSaving`. */
  readonly savingFirst?: ReadonlyArray<ServerId> | undefined
  /** Whether reads of this mode may show the past; only stale ones unless told. */
  readonly mayBeOld?: (mode: ReadMode) => boolean
  /** Sees each step that counts. */
  readonly onStep?: (change: Change) => void
}

export class World extends Machines<Replica["Service"]> {
  readonly observed: ObservedStore
  readonly configuration: Configuration
  readonly #savingFirst: ReadonlyArray<ServerId>

  /** `laterDisks`: as which servers take part that have lost a disk. */
  constructor(options: WorldOptions, laterDisks: ReadonlyArray<ServerId> = []) {
    const { configuration, count = () => {}, joining = [], mayBeOld, onStep = () => {} } = options
    super([...configuration.servers, ...joining], options)
    this.configuration = configuration
    this.#savingFirst = options.savingFirst ?? []
    this.observed = new ObservedStore([...this.ids, ...laterDisks], configuration.settings, {
      count,
      step: (change) => {
        this.tellStep(this.observed, change)
        const { action, before, server, step } = change.taken
        // After TimeoutNow, clients wait for the next leader. A removed leader first replies to the requests that
        // committed with C_new, and redirects the other clients in its next turn.
        const redirectsLater = before.handedOver || action === "FinishChangeAction"
        if (before.role === "leader" && step.server.role !== "leader" && !redirectsLater) this.nobodyWaitsInVain(server, this.replica(serverNameOf(server)))
        onStep(change)
      },
      violation: ({ detail, property }) => this.violate(property, detail)
    }, configuration.servers, mayBeOld)
  }

  /** Starts all servers and lets the story happen; what was violated, if anything. */
  run(story: (world: World) => Effect.Effect<void, unknown>, limit = Infinity): Violation | undefined {
    return this.tellStory(Effect.suspend(() => story(this)), limit)
  }

  /** The replica, once it has started. */
  replica(id: ServerId): Replica["Service"] | undefined {
    return this.program(id)
  }

  /** As others may know it, and as its disk has it. */
  server(id: ServerId): Server {
    return this.observed.servers.get(this.idOf(id))!
  }

  /** When the key ends, as the leader has it; null: never, or nobody leads. */
  endOf(key: string): Time | null {
    const { leading } = this
    const ends = leading === undefined ? undefined : this.observed.machine(this.idOf(leading)).ends
    return ends === undefined ? null : Table.get(ends, key) ?? null
  }

  /** Who leads, of those that are up, in the latest term. */
  override get leading(): ServerId | undefined {
    const leaders = this.ids.filter((id) => this.replica(id) !== undefined && this.server(id).role === "leader")
    return leaders.sort((a, b) => this.server(b).currentTerm - this.server(a).currentTerm)[0]
  }

  /** Waits for a leader. */
  readonly leader: Effect.Effect<ServerId> = Effect.map(this.until(() => this.leading !== undefined), () => this.leading!)

  protected override begin(id: ServerId, life: Life<Replica["Service"]>): Effect.Effect<never, StorageError> {
    const { observer, storage, transport } = this.surroundings(id, life, this.member(id))
    return Effect.provideService(this.replicate(id, life, Layer.effect(Storage, storage), transport), Observer, observer)
  }

  /** The server's own configuration, and its observer. */
  protected member(machine: ServerId): Pick<World, "configuration" | "observed"> {
    const { configuration, observed } = this
    const own = this.#savingFirst.includes(machine) ? { sendWhileSaving: false } : {}
    return { configuration: { ...configuration, ...own }, observed }
  }

  /** Starts the replica on these. */
  protected replicate(
    machine: ServerId,
    life: Life<Replica["Service"]>,
    storage: Layer.Layer<Storage, StorageError>,
    transport: Transport["Service"]
  ): Effect.Effect<never, StorageError> {
    const id = this.idOf(machine)
    const layer = Replica.layer(id, this.member(machine).configuration).pipe(
      Layer.provide([storage, Layer.succeed(Transport, { ...transport, mail: this.mail(id, life) })])
    )
    return Effect.flatMap(Layer.buildWithScope(layer, life.scope), (context) => this.serves(life, Context.get(context, Replica)))
  }

  protected override underWay(id: ServerId): number {
    return this.observed.underWay(this.idOf(id))
  }

  protected override finish(): void {
    this.observed.finish()
  }

  protected override reads(client: Address): Pick<Servers["Service"], "look"> {
    return {
      look: (id, keys, mode, patience) =>
        Effect.suspend((): Effect.Effect<Answer<Values>> => {
          if (!isReadMode(mode)) return Effect.succeed({ type: "refused", reason: "the simulation does not support this read mode" })
          const server = serverNameOf(id)
          let committed = 0
          return this.call(client, server, {
            put: (replica) => {
              committed = this.observed.ghost.committed.length
              return replica.read!(mode, ({ data }, index) => ({ index, values: keys.map((key) => valueOf(data, key)) }))
            },
            say: (answer) => {
              if (answer.type !== "replied") return answer
              this.observed.looked(this.idOf(server), { mode, keys, committed, ...answer.reply })
              return { ...answer, reply: answer.reply.values }
            }
          }, patience)
        })
    }
  }

  protected override asks(request: Request): void {
    this.observed.asks(request)
  }

  protected override hears(reply: Reply): void {
    this.observed.hears(reply)
  }

  protected override answers(id: ServerId, request: Request, answer: Answer): void {
    this.observed.answers(this.idOf(id), request, answer)
  }
}
