/**
 * The version change of a user's machine: the ways in which a server meets an entry that it cannot apply, or
 * applies it with the wrong code.
 */
import type { Expected, Mutant } from "./Mutant.ts"

type Replaced = readonly [from: string, to: string]

const pairIn =
  (module: string) => (id: string, title: string, code: Replaced, spec: Replaced, expected: Expected): Mutant => ({
    id,
    rule: module,
    title,
    edits: [{ file: `src/replica/machine/${module}.ts`, from: code[0], to: code[1] }],
    spec: [{ file: `spec/${module}.tla`, from: spec[0], to: spec[1] }],
    expected: [expected]
  })

const [pair, migrationPair, rehearsalPair] = [pairIn("Versions"), pairIn("Migrations"), pairIn("Rehearsals")]

const rewritten: Expected = { model: "migrations", name: "PastIsKept" }
const early: Expected = { model: "versions", name: "NoEarlyUpgrade" }
const throws: Expected = { model: "rehearsals", name: "MigrateSucceeds" }
const diverges: Expected = { model: "rehearsals", name: "MigratedStatesAgree" }
const undecodable: Expected = { model: "versions", name: "CommandsAreDecodable" }

export const versionsMutants: ReadonlyArray<Mutant> = [
  pair(
    "V01",
    "a leader moves the group to its version without waiting for all members",
    ["members.every(", "members.some("],
    ["\\A s \\in members : Same", "\\E s \\in members : Same"],
    early
  ),
  pair(
    "V02",
    "a late report counts, although its server was rolled back before the survey",
    ["round === survey.round ? { round, reports", "true ? { round: survey.round, reports"],
    ["IF round = survey.round THEN", "IF TRUE THEN"],
    early
  ),
  pair(
    "V03",
    "a leader admits every command that its own version can decode",
    ["accepts(own) && accepts(group)", "accepts(own)"],
    ["accepts(own) /\\ accepts(group)", "accepts(own)"],
    undecodable
  ),
  pair(
    "V04",
    "a second entry that begins the group replaces its version",
    ["group ?? proposed", "proposed"],
    ["== IF group = 0 THEN proposed ELSE group", "== proposed"],
    early
  ),
  pair(
    "V05",
    "a late proposal lowers the group's version",
    [" && proposed.version >= group.version", ""],
    [" /\\ proposed >= group", ""],
    { ...undecodable, model: "versions-join" }
  ),
  pair(
    "V06",
    "a server of an earlier version goes on after the group has moved",
    ["group.version <= version", "true"],
    ["== group <= version", "== TRUE"],
    undecodable
  ),
  migrationPair(
    "V07",
    "the newest version replays the commands of earlier versions",
    ["code.includes(group) ? group :", "code.includes(group) ? code.at(-1)! :"],
    ["THEN group ELSE", "THEN (CHOOSE v \\in code : v + 1 \\notin code) ELSE"],
    rewritten
  ),
  migrationPair(
    "V08",
    "a migration runs again at the next upgrade",
    ["from < v && v <= to", "from <= v && v <= to"],
    ["from < v /\\ v <= to", "from <= v /\\ v <= to"],
    rewritten
  ),
  migrationPair(
    "V09",
    "a server starts without a previous machine that its log still needs",
    ["v <= code[0]!", "v < code[0]!"],
    ["v <= Oldest(code)", "v < Oldest(code)"],
    rewritten
  ),
  migrationPair(
    "OV1",
    "a server serves a backup from just before oldestVersion, unmigrated",
    ["stored < oldestVersion", "stored + 1 < oldestVersion"],
    ["stored < oldestVersion", "stored + 1 < oldestVersion"],
    rewritten
  ),
  migrationPair(
    "OV2",
    "oldestVersion refuses old data although previous is back",
    [" && stored < code[0]!", ""],
    [" /\\ stored < Oldest(code)", ""],
    { model: "migrations", name: "PreviousCanReturn" }
  ),
  migrationPair(
    "OV3",
    "a program without oldestVersion serves older data, unmigrated",
    ["oldestVersion === 0 || ", ""],
    ["oldestVersion = 0 \\/ ", ""],
    rewritten
  ),
  migrationPair(
    "V10",
    "previous is called needless once a single member has a new snapshot",
    ["stored.every(", "stored.some("],
    ["\\A v \\in stored", "\\E v \\in stored"],
    { model: "migrations", name: "DeletionIsSafe" }
  ),
  rehearsalPair(
    "RH1",
    "a leader migrates without the rehearsal of every member",
    ["members.every(", "members.some("],
    ["\\A s \\in members : Len", "\\E s \\in members : Len"],
    diverges
  ),
  rehearsalPair(
    "RH2",
    "a leader does not compare the digests of the migrated states",
    [".size === 1", ".size >= 1"],
    ["members}) = 1", "members}) >= 1"],
    diverges
  ),
  rehearsalPair(
    "RH3",
    "a single server runs a random migrate only once",
    ["? 2 : 1", "? 1 : 1"],
    ["THEN 2 ELSE 1", "THEN 1 ELSE 1"],
    { ...diverges, model: "rehearsals-alone" }
  ),
  rehearsalPair(
    "RH4",
    "a rehearsal counts although a later command has changed the state",
    ["progress.changed <= index && ", ""],
    ["progress.changed <= index /\\ ", ""],
    throws
  ),
  rehearsalPair(
    "RH5",
    "a leader migrates behind a command that it has not applied yet",
    [" && progress.applied === last", ""],
    [" /\\ progress.applied = last", ""],
    throws
  ),
  rehearsalPair(
    "RH6",
    "a member that lags rehearses an earlier state",
    [" && index <= progress.applied", ""],
    [" /\\ index <= progress.applied", ""],
    throws
  )
]
