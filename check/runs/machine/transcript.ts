/** One run as plain data, and what a process computes from it. Both processes of `freshProcess.ts` run this code. */
import { completed } from "../../../src/raft/Machine.ts"
import type { ApplyContext } from "../../../src/replica/defineMachine.ts"
import { agreedPart, failed, succeeded } from "../../../src/replica/machine/responses.ts"
import { reasonOf } from "../../../src/replica/machine/reasons.ts"
import { stateCodec } from "../../../src/replica/state/stateCodec.ts"
import { Audit } from "./Audit.ts"
import type { AnyMachine } from "./Audit.ts"

export interface Transcript {
  /** The group's version at its beginning. */
  readonly version: number
  /** The snapshot of the initial state. Only the first leader's `initial` counts, so that may differ between processes. */
  readonly initial: ReadonlyArray<string>
  readonly entries: ReadonlyArray<{ readonly text: string; readonly context: ApplyContext }>
}

/** What a process has after an entry. The state is migrated, because a migration may repair the previous version. */
export interface Observation {
  readonly response: string
  /** The part of the response that servers compare. */
  readonly agreed: string
  readonly digest: string
  readonly snapshot: ReadonlyArray<string>
}

const migrated = (to: Audit, from: Audit, state: unknown): unknown => {
  if (to === from || to.previous === undefined) return state
  const before = migrated(to.previous, from, state)
  return to.machine.migrate === undefined ? before : to.machine.migrate(before)
}

/** `Math.random` is not replaced here: a value that is drawn at its first use would then be the same in each process. */
export const observe = (machine: AnyMachine, { entries, initial, version }: Transcript): ReadonlyArray<Observation> => {
  const current = new Audit(machine)
  const codec = stateCodec(machine.state)
  let owner = current.applier(version)
  let state = owner.restore(initial)
  return entries.map(({ context, text }): Observation => {
    const applier = current.applier(context.version)
    state = migrated(applier, owner, state)
    owner = applier
    let response: string
    try {
      const [next, result] = applier.machine.apply(state, applier.decode(text), { ...context })
      response = succeeded(applier.machine, context.version, result)
      state = next
    } catch (error) {
      response = failed(context.version, reasonOf(error))
    }
    const own = migrated(current, owner, state)
    const agreed = agreedPart(response, context.version)
    return { response, agreed, digest: completed(codec.digest(own)), snapshot: [...codec.tolerantParts(own)] }
  })
}
