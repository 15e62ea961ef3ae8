/**
 * A member's part in a rehearsal: it migrates the state at the index that the leader names, and hashes the result.
 * A machine without `previous` hashes that state as it is.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"
import type { Sliced } from "../../raft/Machine.ts"
import type { Index } from "../../raft/Server.ts"
import { startTask } from "../../wire/Tasks.ts"
import type { Hosted } from "../machine/Hosted.ts"
import { forgetPreviews, ownState } from "../machine/lineage.ts"
import { reasonOf } from "../machine/reasons.ts"
import { HasStateAt } from "../machine/Rehearsals.ts"
import type { Progress } from "../machine/Rehearsals.ts"
import type { AnyMachine } from "../machine/StateMachine.ts"
import { stateCodec } from "../state/stateCodec.ts"
import type { Rehearsal } from "./reports.ts"

export interface Rehearser {
  /** Takes each applied state. A state that is not the newest so far is ignored. */
  readonly follow: (index: Index, state: Hosted<unknown>) => void
  readonly progress: () => Progress
  /** The report so far. The first call for an index begins the rehearsal, as soon as the server has that state. */
  readonly at: (index: Index, runs: number) => Rehearsal
}

/** The rehearsal of the state that the entry `changed` has made. It serves all indexes that have this state. */
interface Work {
  readonly changed: Index
  readonly runs: number
  readonly slices: Sliced<Rehearsal>
  report: Rehearsal
}

function* rehearse(machine: AnyMachine, state: Hosted<unknown>, runs: number): Sliced<Rehearsal> {
  const codec = stateCodec(machine.state)
  const digests: Array<string> = []
  // A version without `previous` may bring the command that repairs a state that does not fit.
  const mustFit = machine.previous !== undefined
  try {
    for (let run = 1; run <= runs; run++) {
      forgetPreviews(machine)
      // The entry that migrates this state takes the result from the preview.
      const result = ownState(machine, state)
      // A state that does not fit its Schema has a digest too, but no snapshot.
      for (const _ of mustFit && run === 1 ? codec.parts(result) : []) yield
      digests.push(yield* codec.digest(result))
    }
    return { type: "migrated", digests }
  } catch (error) {
    return { type: "failed", reason: reasonOf(error) }
  }
}

export const makeRehearser = Effect.fnUntraced(function*(
  machine: AnyMachine
): Effect.fn.Return<Rehearser, never, Scope.Scope> {
  const hasWork = Latch.makeUnsafe()
  const progress = { changed: 0, applied: -1 }
  let latest: Hosted<unknown> | undefined
  let work: Work | undefined
  /** The latest question. It has an answer once the server has applied its index. */
  let asked: { readonly index: Index; readonly runs: number; answer?: Pick<Work, "report"> } | undefined

  const workFor = (runs: number): Work => {
    const { changed } = progress
    if (work?.changed === changed && work.runs === runs) return work
    hasWork.openUnsafe()
    return work = { changed, runs, slices: rehearse(machine, latest!, runs), report: { type: "pending" } }
  }
  const beginIfDue = (): void => {
    if (asked === undefined || progress.applied < asked.index) return
    asked.answer ??= HasStateAt(progress, asked.index) ? workFor(asked.runs) : { report: { type: "missed" } }
  }
  const slice = Effect.sync(() => {
    const next = work!.slices.next()
    if (next.done !== true) return
    work!.report = next.value
    hasWork.closeUnsafe()
  })
  yield* hasWork.await.pipe(
    Effect.andThen(Effect.yieldNow),
    Effect.andThen(slice),
    Effect.forever,
    startTask("trial of a migration")
  )

  return {
    follow: (index, state) => {
      if (index <= progress.applied) return
      // The entries that a snapshot skips may have changed the state, and changed it back.
      if (index > progress.applied + 1 || !Object.is(state.data, latest?.data)) progress.changed = index
      progress.applied = index
      latest = state
      beginIfDue()
    },
    progress: () => progress,
    at: (index, runs) => {
      if (asked?.index !== index || asked.runs !== runs) asked = { index, runs }
      beginIfDue()
      return asked.answer?.report ?? { type: "pending" }
    }
  }
})
