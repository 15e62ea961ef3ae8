/** What the servers say of themselves, over time. */
import * as Effect from "effect/Effect"
import type { Index, Role, ServerId, Term } from "../../../src/raft/Server.ts"
import type { ServerProcess } from "./Processes.ts"

/** What a server says of itself. */
export interface Standing {
  readonly role: Role
  readonly term: Term
  /** Who leads this term, as far as it knows. */
  readonly leader: string | null
  readonly commitIndex: Index
}

/** A server, and how it is asked: rejects where there is no answer. */
export interface Watched {
  readonly process: ServerProcess
  readonly ask: (signal: AbortSignal) => Promise<Standing>
}

/** From then on, until its server's next: what it did. `silent`: runs, and doesn't answer. */
export interface Sighting {
  /** Milliseconds of the run. */
  readonly time: number
  readonly server: ServerId
  readonly role: Role | "silent" | "stopped" | "down"
  readonly term: Term
}

/** Milliseconds between two looks, and after which a server is silent. */
const interval = 40
const patience = 400

export class Watch {
  readonly sightings: Array<Sighting> = []
  /** What each has said last, if it has answered the last look. */
  readonly statuses = new Map<ServerId, Standing>()
  readonly #servers: ReadonlyMap<ServerId, Watched>
  readonly #now: () => number
  /** Who leads which term. */
  readonly leaders = new Map<Term, ServerId>()

  constructor(servers: ReadonlyMap<ServerId, Watched>, now: () => number) {
    this.#servers = servers
    this.#now = now
  }

  /** The leader of the latest term, if it still says so. */
  get leader(): Standing & { readonly id: ServerId } | undefined {
    const leaders = [...this.statuses].flatMap(([id, status]) => status.role === "leader" ? [{ ...status, id }] : [])
    return leaders.toSorted((a, b) => b.term - a.term)[0]
  }

  /** Every server answers, and all agree on who leads. */
  get isWell(): boolean {
    const { leader, statuses } = this
    return leader !== undefined && leader.leader !== null && statuses.size === this.#servers.size
      && [...statuses.values()].every((status) => status.term === leader.term && status.leader === leader.leader)
  }

  /** The latest term of which a leader was seen. */
  get term(): Term {
    return Math.max(0, ...this.leaders.keys())
  }

  /** Looks on and on; at each server by itself, for some don't answer. */
  readonly look: Effect.Effect<void> = Effect.suspend(() =>
    Effect.forEach(
      this.#servers.keys(),
      (id) => Effect.promise(() => this.#lookAt(id)).pipe(Effect.andThen(Effect.sleep(interval)), Effect.forever),
      { concurrency: "unbounded", discard: true }
    )
  )

  /** Waits until it is so. */
  comes(holds: () => boolean): Effect.Effect<true> {
    const wait: Effect.Effect<true> = Effect.suspend(() =>
      holds() ? Effect.succeed(true) : Effect.andThen(Effect.sleep(10), wait)
    )
    return wait
  }

  /** Waits until it is so; whether it was, in so many milliseconds. */
  until(holds: () => boolean, milliseconds: number): Effect.Effect<boolean> {
    return Effect.timeoutOrElse(this.comes(holds), { duration: milliseconds, orElse: () => Effect.succeed(false) })
  }

  async #lookAt(id: ServerId): Promise<void> {
    const { ask, process } = this.#servers.get(id)!
    const { lives } = process
    let status: Standing | undefined
    if (process.condition === "running") {
      try {
        status = await ask(AbortSignal.timeout(patience))
      } catch {
        // It has just been started, or killed, or has no time.
      }
    }
    // An answer of an earlier life, or from before it was stopped, is none.
    if (process.condition !== "running" || process.lives !== lives) status = undefined
    if (status === undefined) this.statuses.delete(id)
    else this.statuses.set(id, status)
    if (status?.role === "leader") this.leaders.set(status.term, id)
    const role = status?.role ?? (process.condition === "running" ? "silent" : process.condition)
    const last = this.sightings.findLast(({ server }) => server === id)
    const term = status?.term ?? last?.term ?? 0
    if (last?.role !== role || last.term !== term) this.sightings.push({ time: this.#now(), server: id, role, term })
  }
}
