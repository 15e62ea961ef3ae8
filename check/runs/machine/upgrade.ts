/** Checks that two versions of a machine can be in one group: each reads the other's snapshots, and they agree. */
import * as Result from "effect/Result"
import { decodeResponse, succeeded } from "../../../src/replica/machine/responses.ts"
import type { Audit, Audited, AuditedCall } from "./Audit.ts"
import { difference, show } from "./difference.ts"
import { Finding, orFinding } from "./Finding.ts"
import { outcomeDifference } from "./outcome.ts"
import type { Outcome } from "./outcome.ts"

export const readOldCommand = (next: Audit, text: string): unknown =>
  orFinding("Upgrade", `the new version cannot decode the old command ${text}`, () => next.decode(text))

/** A command of `author`, as each version that can submit it has it. Only a migration may remove a command. */
export const formsOf = (command: unknown, author: Audit, current: Audit): ReadonlyMap<Audit, unknown> => {
  const forms = new Map([[author, command]])
  if (author === current) return forms
  const text = author.encode(command)
  if (current.applier(author.machine.version) === current) return forms.set(current, readOldCommand(current, text))
  // The old machine may get the command, so the new Schema must not drop or add a field.
  const isKept = Result.getOrElse(Result.try(() => current.encode(current.decode(text)) === text), () => false)
  return isKept ? forms.set(current, current.decode(text)) : forms
}

export const readByOther = (reader: Audit, writer: Audit, { snapshot }: Audited, who: "new" | "previous"): unknown => {
  const what = `the ${who} version cannot read a snapshot of the ${who === "new" ? "previous" : "new"} version`
  return orFinding("Upgrade", what, () => reader.restore(snapshot, writer))
}

/** Until the group has moved, a submit at a new server returns a result of `previous`. */
export const checkOldResult = ({ machine }: Audit, next: Audit, result: unknown): void => {
  const read = decodeResponse(next.machine, succeeded(machine, machine.version, result))
  if (Result.isSuccess(read) && difference(result, read.success, "result") === undefined) return
  throw new Finding(
    "Upgrade",
    `the new version does not give back the old result ${show(result)}. Its result Schema must cover those of previous`
  )
}

/** An old server must get its own state from the snapshot of a new server. */
export const checkDowngrade = (previous: Audit, next: Audit, old: Audited, now: Audited): void => {
  const found = difference(old.state, readByOther(previous, next, now, "previous"), "state")
  if (found === undefined) return
  throw new Finding(
    "Upgrade",
    `the new version treats old snapshots differently: ${found.path} is ${found.left} in the previous version, `
      + `and ${found.right} once a new server has passed the snapshot on`
  )
}

/** A new server that applies an old entry must reach the state that it would read from an old server's snapshot. */
export const checkSameCall = (previous: Audit, next: Audit, old: AuditedCall, now: AuditedCall): void => {
  const expected: Outcome = old.outcome.type === "threw"
    ? old.outcome
    : { ...old.outcome, state: readByOther(next, previous, old, "new") }
  const found = outcomeDifference(expected, now.outcome)
  if (found === undefined) return checkDowngrade(previous, next, old, now)
  const { version } = previous.machine
  const raise = next.machine.version === version ? "Raise the version, and keep" : "Keep"
  throw new Finding(
    "Upgrade",
    `the new version treats an old entry differently: ${found.path} is ${found.left} by the previous version, and `
      + `${found.right} by the new one. ${raise} the old behaviour while context.version is ${version}, `
      + "or name the unchanged old machine in previous"
  )
}
