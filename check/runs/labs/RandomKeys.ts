/** The labs' workload on random keys: 50 % appends, 5 % puts and 45 % gets. The history's verdict judges the replies. */
import * as Effect from "effect/Effect"
import type { ClerkError } from "../../../src/client/Clerk.ts"
import type { Chance } from "../simulation/rules/Chance.ts"
import type { Client } from "./LabClients.ts"

export class RandomKeys {
  readonly #chance: Chance
  readonly #clients: ReadonlyArray<Client>
  readonly #keys: ReadonlyArray<string>
  #count = 0

  constructor(chance: Chance, clients: ReadonlyArray<Client>, keys: ReadonlyArray<string>) {
    this.#chance = chance
    this.#clients = clients
    this.#keys = keys
  }

  /** The number of operations so far. */
  get count(): number {
    return this.#count
  }

  /** Runs all clients until `isOver`. Each pauses for up to `pauseMs` after an operation. */
  run(isOver: () => boolean, pauseMs: number): Effect.Effect<void, ClerkError> {
    return Effect.forEach(this.#clients, (client) =>
      Effect.gen({ self: this }, function*() {
        while (!isOver()) {
          const key = this.#chance.pick(this.#keys)
          const value = `x ${this.#count++} y`
          const draw = this.#chance.below(100)
          if (draw < 50) yield* client.append(key, value)
          else if (draw < 55) yield* client.put(key, value)
          else yield* client.get(key)
          yield* Effect.sleep(this.#chance.between(0, pauseMs))
        }
      }), { concurrency: "unbounded", discard: true })
  }

  /** Reads every key, so that the history shows the effect of the last writes. */
  get check(): Effect.Effect<void, ClerkError> {
    return Effect.forEach(this.#keys, (key) => this.#clients[0]!.get(key), { concurrency: "unbounded", discard: true })
  }
}
