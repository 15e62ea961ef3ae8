/**
 * How a group moves from one program to the next. The group's program is replicated state, and a leader admits only
 * commands that this program can decode. The leader proposes its own program once every member has reported that
 * program in one survey. The TLA+ counterpart is spec/Versions.tla.
 */
import type { ServerId } from "../../raft/Server.ts"

/** What a server runs. `commands` describes the command Schema, and has the traits (`descriptions.ts`). */
export interface Program {
  readonly version: number
  readonly commands: string
}

/** The programs that members have reported since a leader began this round of questions. */
export interface Survey<Round = string> {
  readonly round: Round
  readonly reports: Readonly<Record<ServerId, Program>>
}

export const Same = (a: Program | undefined, b: Program | undefined): boolean =>
  a?.version === b?.version && a?.commands === b?.commands

/** A new round forgets all reports: a member may have been rolled back since. */
export const NewSurvey = <Round>(round: Round): Survey<Round> => ({ round, reports: {} })

/** The survey after a report. An answer to another round's question does not count. */
export const Record = <Round>(survey: Survey<Round>, source: ServerId, round: Round, program: Program): Survey<Round> =>
  round === survey.round ? { round, reports: { ...survey.reports, [source]: program } } : survey

/** Whether a leader that runs `own` may propose it. `members` includes the learners. */
export const MayPropose = <Round>(
  survey: Survey<Round>,
  members: ReadonlyArray<ServerId>,
  own: Program,
  group: Program
): boolean => !Same(own, group) && members.every((member) => Same(survey.reports[member], own))

/** The group's program after a `begin` entry. Only the first counts, for a leader writes it without a survey. */
export const Begin = (group: Program | undefined, proposed: Program): Program => group ?? proposed

/** The group's program after an `upgrade` entry. The version never falls. */
export const Adopt = (group: Program | undefined, proposed: Program): Program | undefined =>
  group !== undefined && proposed.version >= group.version ? proposed : group

/** Whether a server of this version may apply the group's entries. Otherwise it stops. */
export const CanRun = (version: number, group: Program | undefined): boolean =>
  group === undefined || group.version <= version

/** Whether a leader that runs `own` may append a command. `accepts` tells whether a program can decode that command. */
export const Admits = (own: Program, group: Program | undefined, accepts: (program: Program) => boolean): boolean =>
  group !== undefined && accepts(own) && accepts(group)
