/**
 * HealthyServes: a server that reports health throughout one deadline serves a write and a read in that time, unless a
 * fault or an administrator's command disturbs the cluster. A rolling restart and slow clients are no such excuse.
 */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Violation } from "../../fuzz/Run.ts"
import type { Clients } from "./Clients.ts"
import type { Words } from "./Model.ts"
import { commandTimeoutMs } from "./Server.ts"
import type { SystemWorld } from "./SystemWorld.ts"
import type { Workload } from "./Workload.ts"

/** After a disturbance, the servers have reconnected and elected their leaders within this time. */
export const recoveryMs = 1500
const pauseMs = 100
const sampleMs = 25

/** A read of so many keys is larger than what the budget always admits, and still arrives in one read of the socket. */
const manyKeys = 16

interface Period {
  readonly from: number
  to: number
}

export class HealthProbes {
  readonly #world: SystemWorld
  readonly #clients: Clients
  readonly #keys: ReadonlyArray<string>
  readonly #disturbed: Array<Period> = []
  readonly #unserved: Array<Period & { readonly detail: string }> = []

  constructor(world: SystemWorld, clients: Clients, workload: Workload) {
    this.#world = world
    this.#clients = clients
    this.#keys = workload.probeKeys("health", world.shards)
  }

  /** No probe counts that overlaps this work, or the recovery from it. */
  excusing<A>(work: Effect.Effect<A>): Effect.Effect<A> {
    return Effect.suspend(() => {
      const period: Period = { from: this.#world.now, to: Infinity }
      this.#disturbed.push(period)
      return Effect.ensuring(work, Effect.sync(() => period.to = this.#world.now + recoveryMs))
    })
  }

  /** Probes one of these servers after the other, for as long as `work` takes. */
  during(work: Effect.Effect<void>, servers: ReadonlyArray<ServerId> = this.#world.ids): Effect.Effect<void> {
    const { chance } = this.#world
    const round = Effect.suspend(() => {
      const [id, key] = [chance.pick(servers), chance.pick(this.#keys)]
      const read = ["MGET", ...Array.from({ length: manyKeys }, () => key)]
      return Effect.andThen(this.#probe(id, ["SET", key, "1"]), this.#probe(id, read))
    })
    return Effect.raceFirst(work, Effect.forever(Effect.delay(round, pauseMs)))
  }

  /** Retries the command until it is served, or the deadline has passed. */
  readonly #probe = Effect.fnUntraced({ self: this }, function*(id: ServerId, words: Words) {
    const world = this.#world
    const from = world.now
    const mustServe = (): boolean =>
      world.isHealthy(id) && world.served.size === world.shards && world.network.conditions.lossPercent === 0
    if (!mustServe()) return
    let isServed = false
    const attempt = Effect.map(this.#clients.withRedis((client) => client.send([words]), [id], true), (outcome) => {
      isServed = outcome?.type === "done" || (outcome?.type === "refused" && outcome.reason.startsWith("OOM"))
    })
    const retries = Effect.whileLoop({ while: () => !isServed, body: () => Effect.delay(attempt, 1), step: () => {} })
    let isLate = false
    const watch = Effect.gen(function*() {
      while (mustServe() && !(isLate = world.now - from > commandTimeoutMs)) yield* Effect.sleep(sampleMs)
    })
    yield* Effect.raceFirst(retries, watch)
    if (isServed) world.happens("healthProbes")
    else if (isLate) {
      const detail = `${id} is healthy from ${from.toFixed(0)} to ${world.now.toFixed(0)}, but serves no ${words[0]}`
      this.#unserved.push({ from, to: world.now, detail })
    }
  })

  get violation(): Violation | undefined {
    const found = this.#unserved.find(({ from, to }) => this.#disturbed.every((one) => one.to < from || one.from > to))
    return found && { property: "HealthyServes", detail: found.detail }
  }
}
