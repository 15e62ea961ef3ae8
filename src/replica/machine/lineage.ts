/** Serves the rules of `Migrations.ts` on a machine and those that it reaches through `previous`. */
import { guardingBytes } from "../state/bytes.ts"
import { freeze } from "../state/freeze.ts"
import type { Hosted } from "./Hosted.ts"
import { ApplierOf, IsTooOld, MigrationsBetween } from "./Migrations.ts"
import type { Code } from "./Migrations.ts"
import { reasonOf } from "./reasons.ts"
import type { AnyMachine } from "./StateMachine.ts"

/** The machine and its predecessors, oldest first. */
export const lineageOf = (machine: AnyMachine): ReadonlyArray<AnyMachine> =>
  machine.previous === undefined ? [machine] : [...lineageOf(machine.previous), machine]

export const codeOf = (machine: AnyMachine): Code => lineageOf(machine).map(({ version }) => version)

/** 0 if it is absent. The oldest machine stands in for earlier versions, so its value comes before its successors'. */
const oldestVersionOf = ({ oldestVersion = 0, previous }: AnyMachine): number =>
  (previous && oldestVersionOf(previous)) || oldestVersion

/** Whether the program accepts data from before its own version, through `previous` or `oldestVersion`. */
export const readsOlderData = (machine: AnyMachine): boolean =>
  machine.version > 1 && !IsTooOld(codeOf(machine), oldestVersionOf(machine), machine.version - 1)

/** Why the program refuses data of this version as too old; `undefined` if it does not. */
export const whyTooOld = (machine: AnyMachine, stored: number): string | undefined => {
  const [code, oldest] = [codeOf(machine), oldestVersionOf(machine)]
  if (!IsTooOld(code, oldest, stored)) return undefined
  if (oldest > 0) return `oldestVersion is ${oldest}, but ${previousIsMissing(stored)}. Put its migrate back too`
  return `the data has version ${stored} of ${machine.name}, and this program begins at version ${code[0]}. `
    + `If the data needs a migration, give the machine previous and migrate. Otherwise set oldestVersion to ${stored}`
}

/** The machine whose `apply` and Schemas count while the group is at this version. Throws if the program has none. */
export const applierOf = (machine: AnyMachine, group: number = machine.version): AnyMachine => {
  const refusal = whyTooOld(machine, group)
  if (refusal !== undefined) throw new Error(refusal)
  const wanted = ApplierOf(codeOf(machine), group)
  const applier = lineageOf(machine).find(({ version }) => version === wanted)
  if (applier === undefined) throw new Error(previousIsMissing(group))
  return applier
}

export const previousIsMissing = (stored: number): string =>
  `the data still needs version ${stored} of the machine: name that machine in previous, `
  + "and keep it until node.canDeletePrevious() is true"

/** The latest preview of each migration. Reads of one state, and the entry that migrates it, share one call. */
const previews = new WeakMap<AnyMachine, { readonly before: unknown; readonly after: unknown }>()

/** Makes the next preview call `migrate`. Servers that run one machine in one process share its previews. */
export const forgetPreviews = (machine: AnyMachine): void => lineageOf(machine).forEach((one) => previews.delete(one))

const migrateOnce = (machine: AnyMachine, before: unknown): unknown => {
  const known = previews.get(machine)
  if (known !== undefined && Object.is(known.before, before)) return known.after
  try {
    return machine.migrate === undefined ? before : freeze(guardingBytes(before, () => machine.migrate!(before)))
  } catch (cause) {
    throw new Error(`migrate of version ${machine.version} threw: ${reasonOf(cause)}`, { cause })
  }
}

/** The state after the group has moved between two versions. Throws if a migration does. */
export const migrated = <State>(
  machine: AnyMachine,
  state: State,
  from: number,
  to: number,
  isPreview = false
): State =>
  MigrationsBetween(codeOf(machine), from, to).reduce<unknown>((before, version) => {
    const next = applierOf(machine, version)
    const after = migrateOnce(next, before)
    if (isPreview) previews.set(next, { before, after })
    else previews.delete(next)
    return after
  }, state) as State

/** The state in the form that the program's own version expects, also while the group is at an earlier one. */
export const ownState = <State>(machine: AnyMachine, { data, program }: Hosted<State>): State =>
  program === undefined ? data : migrated(machine, data, program.version, machine.version, true)
