/** Clients that write and read continuously, and record their history. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { makeClerk } from "../../src/client/Clerk.ts"
import { layer } from "../../src/client/RemoteServers.ts"
import { decideLinearizability } from "../../check/tools/linearizability/check/check.ts"
import { History } from "../../check/tools/linearizability/history/History.ts"
import type { Operation } from "../../check/tools/linearizability/history/History.ts"
import { kv } from "../../check/tools/linearizability/models/kv.ts"
import { addressOf } from "../../src/wire/Address.ts"

/** No change of the cluster should take so long that a client gives up. */
const patience = 120_000
const keys = 1_000
/** One operation of so many is a read. */
const reads = 5
const filling = "x".repeat(240)

export class RecordedClients {
  readonly #history: Array<Operation> = []
  #latest = -1
  #isOver = false

  /**
   * So many, each with a session of its own and one operation after the other, until `end`. `servers`: HOST:PORT of some; `rest`:
   * milliseconds between two operations, on average: by chance, or those who have once waited for the same would go in step ever after.
   */
  static readonly start = Effect.fnUntraced(function*(servers: ReadonlyArray<string>, count: number, rest = 0) {
    const clients = new RecordedClients()
    const remote = yield* Layer.build(layer({ servers: new Map(servers.map((at) => [at, addressOf(at)!])) }))
    const fibers = yield* Effect.forEach(
      Array.from({ length: count }, (_, n) => n),
      (client) =>
        Effect.flatMap(Effect.provideContext(makeClerk({ patience }), remote), (clerk) => {
          let turn = client
          const next = Effect.suspend(() => {
            turn += 7
            const key = `key${turn % keys}`
            const isRead = turn % reads === 0
            const value = isRead ? null : `${client}.${turn} ${filling}`
            const call = clients.#moment()
            return Effect.map(isRead ? clerk.get(key) : Effect.as(clerk.put(key, value!), null), (output) => {
              clients.#history.push({
                client,
                op: isRead ? "get" : "put",
                key,
                value,
                call,
                return: clients.#moment(),
                output
              })
            })
          })
          const body = rest === 0
            ? next
            : Effect.andThen(next, Effect.suspend(() => Effect.sleep(2 * rest * Math.random())))
          return Effect.forkScoped(
            Effect.orDie(Effect.whileLoop({ while: () => !clients.#isOver, body: () => body, step: () => {} }))
          )
        })
    )
    return { clients, fibers }
  })

  /** Microseconds on one clock, on which no two moments are the same. */
  #moment(): number {
    return this.#latest = Math.max(this.#latest + 1, Math.round(performance.now() * 1000))
  }

  end(): void {
    this.#isOver = true
  }

  /** Of a time, in milliseconds as `performance.now()` has them: operations a second, and the milliseconds of the longest. */
  during(from: number, to: number): { readonly rate: number; readonly longest: number } {
    let [count, longest] = [0, 0]
    for (const { call, return: returned } of this.#history) {
      if (returned! < 1000 * from || call > 1000 * to) continue
      longest = Math.max(longest, (returned! - call) / 1000)
      if (returned! < 1000 * to) count++
    }
    return { rate: 1000 * count / (to - from), longest }
  }

  /** Of all: how many operations, and whether they are linearizable. */
  judge(): { readonly operations: number; readonly verdict: string } {
    const history = History.of(this.#history)
    return { operations: history.length, verdict: decideLinearizability(history, kv, { explanations: false }).verdict }
  }
}
