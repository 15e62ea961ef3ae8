/** The clients of a cluster under torment, and the history of what they see. */
import * as Effect from "effect/Effect"
import type { ReadMode } from "../../../src/client/ReadMode.ts"
import type { KeyOperation, Response } from "../../../src/kv/Map.ts"
import type { Operation as Recorded } from "../../tools/linearizability/history/History.ts"
import { lastPatience, Pace, recovery } from "./ClientPacing.ts"
import type { PaceOptions } from "./ClientPacing.ts"

/** What a client learns of an operation. `none`: it has had no effect, and never will. */
export type Outcome = { readonly type: "answered"; readonly response: Response } | { readonly type: "none" | "unknown" }

/** Asks, and gives up after `patience` milliseconds. */
export type Client = (operation: KeyOperation, patience: number) => Effect.Effect<Outcome>

export interface Party {
  readonly client: Client
  /** Whether it compares with what it has read when it sets; otherwise it gives a value only to what is absent. */
  readonly remembers: boolean
  /** Reads without an entry of the log, where that can be had. */
  readonly read?: (key: string, mode: ReadMode, patience: number) => Effect.Effect<Outcome>
}

/** What a client has read last. */
interface Seen {
  readonly key: string
  readonly value: string | null
}

export interface ClientsOptions extends PaceOptions {
  readonly clients: ReadonlyArray<Party>
  /** It reads all keys in the end. */
  readonly patient: Party
  /** What can be asked for; everything unless told. */
  readonly operations?: ReadonlySet<KeyOperation["op"]>
  /** By which ways clients read, besides as an operation like any other; those of `old` may be answered with what was there once. */
  readonly reads?: { readonly modes: ReadonlyArray<ReadMode>; readonly old: ReadonlySet<ReadMode> }
  /** Reads are answered by one server alone. */
  readonly readsLocally?: boolean
}

/** What clients do to a cluster under torment, and what they make of it. */
export interface Load {
  /** In the order of the calls. What has not returned is there already, of unknown outcome. */
  readonly history: Array<Recorded>
  /** Answers that no server may give; each in a line. */
  readonly complaints: Array<string>
  /** How many operations were answered, and how many keys were asked for in vain by one of which nobody knows what has become. */
  readonly answered: number
  readonly unknown: number
  /** Asks until `finish` is called, and what was begun then has ended. */
  readonly work: Effect.Effect<void>
  readonly finish: () => void
  /** Each reads keys once more, when the servers are well: what was acknowledged must be there. Whether they were read. */
  readonly lastReads: () => ReadonlyArray<Effect.Effect<boolean>>
  /**
   * Of a time, in microseconds: how many operations were called and answered in it, and how many waited at its end or
   * gave up.
   */
  readonly during: (from: number, to: number) => { readonly answered: number; readonly inVain: number }
}

/** Clients share so few keys at a time that their operations meet, and new ones every so many milliseconds. */
const keysAtATime = 3
const keysLast = 3_000
/** Per cent of the operations that read keys of earlier times: what was acknowledged then must still be there. */
const lookingBack = 10

export class Clients implements Load {
  readonly history: Array<Recorded> = []
  readonly complaints: Array<string> = []
  answered = 0
  unknown = 0
  /** How many reads were answered in each way. */
  readonly reads = new Map<ReadMode, number>()
  /** Places of reads that one server may answer alone: they don't show that the cluster works. */
  readonly #local = new Set<number>()
  readonly #options: ClientsOptions
  readonly #pace: Pace
  #numbers = 0
  #values = 0

  constructor(options: ClientsOptions) {
    this.#options = options
    this.#pace = new Pace(options)
  }

  readonly work: Effect.Effect<void> = Effect.suspend(() =>
    Effect.all(this.#options.clients.map((party) => this.#ask(party)), { concurrency: "unbounded", discard: true })
  )

  finish(): void {
    this.#pace.finish()
  }

  lastReads(): ReadonlyArray<Effect.Effect<boolean>> {
    const read = (key: string) => Effect.suspend(() => this.#record(this.#numbers++, this.#options.patient.client, { op: "get", key }, lastPatience))
    return [...new Set(this.history.map(({ key }) => key))].map((key) => Effect.map(read(key), ({ type }) => type === "answered"))
  }

  during(from: number, to: number): { readonly answered: number; readonly inVain: number } {
    return this.#pace.during(this.history.filter((_, place) => !this.#local.has(place)), from, to)
  }

  /** Operation after operation. */
  #ask({ client, read, remembers }: Party): Effect.Effect<void> {
    const { random, reads } = this.#options
    let number = this.#numbers++
    let seen: Seen | undefined
    const once = Effect.suspend(() => {
      const operation = this.#choose(seen)
      const mode = operation.op === "get" && read !== undefined && reads !== undefined ? random.of([undefined, ...reads.modes]) : undefined
      const asked: Client = mode === undefined ? client : ({ key }, patience) => read!(key, mode, patience)
      return Effect.flatMap(this.#record(number, asked, operation, this.#pace.patience, mode), (outcome) => {
        if (outcome.type === "unknown") {
          number = this.#numbers++
          return Effect.sleep(recovery)
        }
        if (!remembers || operation.op !== "get" || outcome.type !== "answered") return Effect.void
        seen = { key: operation.key, value: outcome.response as string | null }
        return Effect.void
      })
    })
    return this.#pace.keep(once)
  }

  /** Values are all different, so that each read says what it has seen. */
  #choose(seen: Seen | undefined): KeyOperation {
    const { now, operations, random } = this.#options
    const has = (op: KeyOperation["op"]) => operations?.has(op) ?? true
    const time = Math.floor(now() / 1000 / keysLast)
    const key = `${random.below(keysAtATime)}.${time}`
    const kind = random.below(100)
    // Where values are appended to each other, one sees where each ends.
    const value = `${this.#values++}${has("append") ? ";" : ""}`
    if (kind < lookingBack) return { op: "get", key: `${random.below(keysAtATime)}.${random.below(time + 1)}` }
    if (kind < 35) return { op: "get", key }
    if (kind >= 60 && kind < 75 && has("append")) return { op: "append", key, value }
    if (kind >= 75 && kind < 92 && has("cas")) {
      // What was read last has seldom changed since.
      const from = seen?.value ?? null
      // Only our own cluster deletes what has a certain value.
      if (from !== null && kind < 81 && operations === undefined) return { op: "cas", key: seen!.key, from, to: null }
      return { op: "cas", key: seen?.key ?? key, from, to: value }
    }
    if (kind >= 92 && has("delete")) return { op: "delete", key }
    return { op: "put", key, value }
  }

  #record(number: number, client: Client, operation: KeyOperation, patience: number, mode?: ReadMode): Effect.Effect<Outcome> {
    return Effect.suspend(() => {
      const { key, op } = operation
      const value = valueOf(operation)
      const { reads, readsLocally = false } = this.#options
      const stale = (op === "get" && readsLocally) || (mode !== undefined && reads!.old.has(mode)) ? { stale: true as const } : {}
      const open = { client: number, op, key, value, call: this.#pace.moment(), return: null, output: null, ...stale }
      const place = this.history.push(open) - 1
      if ((op === "get" && readsLocally) || mode === "lease" || mode === "stale") this.#local.add(place)
      const asked = Effect.catchDefect(client(operation, patience), (defect) =>
        Effect.sync((): Outcome => {
          this.complaints.push(`a client: ${defect instanceof Error ? defect.message : String(defect)}`)
          return { type: "unknown" }
        }))
      return Effect.map(asked, (outcome) => {
        if (outcome.type === "answered") {
          this.answered++
          if (mode !== undefined) this.reads.set(mode, (this.reads.get(mode) ?? 0) + 1)
          const answer = { ...open, return: this.#pace.moment(), output: outcome.response }
          this.#pace.learn(answer.return - answer.call)
          this.history[place] = answer
        } else if (outcome.type === "none") this.history[place] = { ...open, applied: false }
        else this.unknown++
        return outcome
      })
    })
  }
}

/** What an operation is given, as histories have it. */
export const valueOf = (operation: KeyOperation) =>
  operation.op === "cas" ? [operation.from, operation.to] : "value" in operation ? operation.value : null
