/** Random choices of servers, weighted by the state of a run. */
import type { Random } from "../../support/Random.ts"
import { entryAt, type ServerId } from "../adapter/protocol.ts"
import type { Run } from "../run/Run.ts"

export class Picker {
  readonly #run: Run
  readonly #random: Random

  constructor(run: Run, random: Random) {
    this.#run = run
    this.#random = random
  }

  any(): ServerId {
    return this.#random.of(this.#run.servers)
  }

  /** One of `preferred` with this chance in percent, and otherwise any server. */
  rather(preferred: ReadonlyArray<ServerId>, chance: number): ServerId {
    return preferred.length > 0 && this.#random.percent(chance) ? this.#random.of(preferred) : this.any()
  }

  /** Often the server that has just run: a fault does most harm right after a change. */
  recent(): ServerId {
    return this.rather([this.#run.transcript.at(-1)!.step.server], 50)
  }

  leaders(): Array<ServerId> {
    return this.#run.servers.filter((server) => this.#run.state(server).leader)
  }

  /** The leaders that don't know yet that another server has a later term. */
  deposed(): Array<ServerId> {
    const latest = Math.max(...this.#run.servers.map((server) => this.#run.state(server).term))
    return this.leaders().filter((server) => this.#run.state(server).term < latest)
  }

  /** Often a leader whose commit index may be stale: it is deposed, or has committed nothing in its term. */
  reader(): ServerId {
    const elected = this.leaders().filter((server) => {
      const state = this.#run.state(server)
      return (entryAt(state, state.commit)?.[0] ?? state.snapshot[1]) < state.term
    })
    return this.rather([...this.deposed(), ...elected], 60)
  }

  writer(): ServerId {
    return this.rather(this.leaders(), 90)
  }

  some(servers: ReadonlyArray<ServerId>, count: number): Array<ServerId> {
    const left = [...servers]
    while (left.length > count) left.splice(this.#random.below(left.length), 1)
    return left
  }

  others(server: ServerId): Array<ServerId> {
    return this.#run.servers.filter((other) => other !== server)
  }
}
