/**
 * A consistent cut across groups, each of which has its own log. While a backup captures their states, no leader
 * accepts requests from clients or from other groups. Every event that one group's state reflects is therefore
 * reflected in the others: a migrating shard occurs once, and a transaction is complete or can still be committed or
 * aborted.
 *
 * 1. `hold`, on every group leader: new requests are queued.
 * 2. `take`, on every leader: the group's state is captured. States are immutable values, so this step is instant.
 * 3. `release`, on every leader: the reply tells whether the server led its group throughout, because another leader
 *    would not have queued requests.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"
import type { Answer } from "../../client/Servers.ts"
import type { Index, Term } from "../../raft/Server.ts"
import { startTaskIn } from "../../wire/Tasks.ts"
import type { GroupId } from "../Transport.ts"
import type { Pieces } from "./BackupFile.ts"
import type { Placement } from "./cutCompleteness.ts"

/** The longest time for which requests are held, in milliseconds. The backup's coordinator may have crashed. */
const maxHoldMs = 2000

/** The captured state of a group. */
export interface Taken {
  readonly index: Index
  readonly term: Term
  /** The chunks of the state, produced on demand. */
  readonly pieces: Pieces
  /** Absent for the controller. */
  readonly placement?: Placement
}

/** The part of a group's replica that a backup needs. */
export interface Source {
  /** Reads the committed state, if this server leads the group. */
  readonly read: Effect.Effect<Answer<Omit<Taken, "term">>>
  readonly term: Effect.Effect<Term>
}

interface Hold {
  readonly id: string
  readonly taken: Map<GroupId, Taken>
  isOver: boolean
}

/** The result of a step: `undefined` on success, or the reason for the failure. */
type StepResult = Effect.Effect<string | undefined>

export interface ConsistentCuts {
  /** Runs a request to a group's log, after any current hold has ended. Every such request goes through here. */
  readonly pass: <A>(work: Effect.Effect<A>) => Effect.Effect<A>
  readonly hold: (id: string) => StepResult
  readonly take: (id: string, groups: ReadonlyArray<GroupId>) => StepResult
  readonly release: (id: string) => StepResult
  /** Returns a group's captured state, once. The state is kept until this call or the next `hold`. */
  readonly hand: (id: string, group: GroupId) => Taken | undefined
}

const holdExpired = "requests have waited too long"

export const makeConsistentCuts = Effect.fnUntraced(
  function*(sourceOf: (group: GroupId) => Source | undefined): Effect.fn.Return<ConsistentCuts, never, Scope.Scope> {
    const scope = yield* Effect.scope
    const gate = Latch.makeUnsafe(true)
    let held: Hold | undefined

    const open = (current: Hold) =>
      Effect.sync(() => {
        current.isOver = true
        if (held === current) gate.openUnsafe()
      })

    /** The group's state and term, or the reason why they cannot be read. */
    const read = Effect.fnUntraced(function*(group: GroupId): Effect.fn.Return<Taken | string> {
      const source = sourceOf(group)
      if (source === undefined) return `isn't in group ${group}`
      const term = yield* source.term
      const answer = yield* source.read
      if (answer.type !== "replied") return `doesn't lead group ${group}`
      return term === (yield* source.term) ? { ...answer.reply, term } : `group ${group} has another leader`
    })

    return {
      pass: (work) => Effect.suspend(() => held === undefined || held.isOver ? work : Effect.andThen(gate.await, work)),
      hold: (id) =>
        Effect.suspend(() => {
          if (held !== undefined && !held.isOver) return Effect.succeed("another backup is being made")
          const current = held = { id, taken: new Map(), isOver: false }
          gate.closeUnsafe()
          return Effect.as(startTaskIn(Effect.delay(open(current), maxHoldMs), "backup timeout", scope), undefined)
        }),
      take: Effect.fnUntraced(function*(id, groups) {
        const current = held
        if (current?.id !== id || current.isOver) return holdExpired
        for (const group of groups) {
          const found = yield* read(group)
          if (typeof found === "string") return found
          current.taken.set(group, found)
        }
        return undefined
      }),
      release: Effect.fnUntraced(function*(id) {
        const current = held
        if (current?.id !== id || current.isOver) return holdExpired
        let failure: string | undefined
        for (const [group, { term }] of current.taken) {
          const found = yield* read(group)
          if (typeof found === "string") failure ??= found
          else if (found.term !== term) failure ??= `group ${group} has had another leader`
        }
        if (current.isOver) failure ??= holdExpired
        yield* open(current)
        return failure
      }),
      hand: (id, group) => {
        if (held?.id !== id) return undefined
        const taken = held.taken.get(group)
        held.taken.delete(group)
        return taken
      }
    }
  }
)
