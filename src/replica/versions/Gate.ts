/** Judges a client's request before the log. Every server would stop at an entry that it cannot decode. */
import * as Result from "effect/Result"
import { isDuration, isNatural } from "../../kv/Limits.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { AnyMachine, StateMachine } from "../machine/StateMachine.ts"
import { decodeCommand, hasExactForm, tooLong } from "../machine/commands.ts"
import type { HostedRequest } from "../machine/Hosted.ts"
import { maxCommandLength } from "../machine/limits.ts"
import { applierOf } from "../machine/lineage.ts"
import { describe, judgeBy, partsOf } from "../machine/descriptions.ts"
import type { Judge } from "../machine/descriptions.ts"
import { undescribed } from "../machine/standardSchema.ts"
import { Admits, Same } from "../machine/Versions.ts"
import type { Program, Survey } from "../machine/Versions.ts"

/** Why no program takes the request from a client; `undefined`: it is well-formed. */
export const malformed = (request: HostedRequest): string | undefined => {
  if (request.type === "open") {
    return isDuration(request.timeout) ? undefined : "the timeout of a session must be a whole number of milliseconds"
  }
  if (request.type !== "command") return "a client may only open a session or submit a command"
  const { first, operation, seq, session } = request
  if (!isNatural(session) || !isNatural(seq) || !isNatural(first) || first < 1 || first > seq) {
    return "the command has no valid place in a session"
  }
  if (typeof operation !== "string") return "the command is not text"
  return operation.length > maxCommandLength ? tooLong : undefined
}

const onlyJson = "JSON would alter the command, and the group takes only JSON until its upgrade is complete"

export interface Gate {
  readonly admits: (group: Program | undefined, text: string) => boolean
  /** Why the command is not admitted, with the members that hold the group back. */
  readonly reason: (group: Program, text: string, survey: Survey, members: ReadonlyArray<ServerId>) => string
}

/** The gate of the server `id`, which runs `own`. */
export const makeGate = <State, Command, A>(
  machine: StateMachine<State, Command, A>,
  id: ServerId,
  own: Program
): Gate => {
  const judgeWith = (decoder: AnyMachine): Judge => (text) => {
    const command = decodeCommand(decoder, text)
    return Result.isFailure(command) ? command.failure : undefined
  }
  const ownJudge = judgeWith(machine)
  const newJudge = (program: Program): Judge => {
    const [applier, { commands, exact }] = [applierOf(machine, program.version), partsOf(program)]
    // This server's own Schema has judged the command already.
    const byApplier = applier === machine ? undefined : judgeWith(applier)
    const hasSchema = commands === describe(applier.command)
      && (commands !== undescribed || applier.version === program.version)
    const byDescription = hasSchema ? undefined : judgeBy(commands)
    // A description covers only JSON.
    const takesExactForm = exact === true && hasSchema
    return (text) => hasExactForm(text) && !takesExactForm ? onlyJson : byApplier?.(text) ?? byDescription?.(text)
  }
  const judges = new WeakMap<Program, Judge>([[own, ownJudge]])
  const judgeOf = (program: Program): Judge => {
    if (!judges.has(program)) judges.set(program, newJudge(program))
    return judges.get(program)!
  }

  const reason: Gate["reason"] = (group, text, { reports }, members) => {
    const newest = Math.max(...members.map((member) => reports[member]?.version ?? 0))
    const isBehind = (program: Program | undefined): boolean =>
      program === undefined || Same(program, group) || program.version < newest
      || (Same(program, own) && ownJudge(text) !== undefined)
    const behind = members.filter((member) => isBehind(reports[member]))
    if (behind.length === members.length || behind.length === 0) {
      return `${ownJudge(text) ?? judgeOf(group)(text)} (at the leader ${id}, with version ${own.version})`
    }
    const names = behind.map((member) => reports[member] === undefined ? `${member} (no answer)` : member)
    if (judgeOf(group)(text) === onlyJson) return `${onlyJson}: upgrade ${names.join(", ")} first`
    return `the group is at version ${group.version} of ${machine.name}, whose Schema does not accept the command: `
      + `upgrade ${names.join(", ")} first`
  }

  return { admits: (group, text) => Admits(own, group, (program) => judgeOf(program)(text) === undefined), reason }
}
