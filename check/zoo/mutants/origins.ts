/** A log's origin: the ways in which two logs mix, an edited file decides who votes, or a member is refused. */
import type { Mutant } from "./Mutant.ts"

type Replaced = readonly [from: string, to: string]

const pair = (id: string, title: string, code: Replaced, spec: Replaced, model: string, name: string): Mutant => ({
  id,
  rule: "Origins",
  title,
  edits: [{ file: "src/shell/identity/LogOrigin.ts", from: code[0], to: code[1] }],
  spec: [{ file: "spec/Origins.tla", from: spec[0], to: spec[1] }],
  expected: [{ model, name }]
})

export const originsMutants: ReadonlyArray<Mutant> = [
  pair(
    "OR1",
    "the record of a mistyped first start counts, although the log is empty",
    ["isEmpty ? NoOrigin : recorded", "recorded"],
    ["IF isEmpty THEN NoOrigin ELSE recorded", "recorded"],
    "origins-stray",
    "NoMemberIsRefused"
  ),
  pair(
    "OR2",
    "a server forgets its origin when it restarts",
    ["isEmpty ? NoOrigin : recorded", "NoOrigin"],
    ["IF isEmpty THEN NoOrigin ELSE recorded", "NoOrigin"],
    "origins-shrink",
    "OriginDecidesVoters"
  ),
  pair(
    "OR3",
    "a log with an origin takes its voters from the edited file",
    ["origin.length === 0 ? listed : origin", "listed"],
    ["IF origin = NoOrigin THEN listed ELSE origin", "listed"],
    "origins-shrink",
    "StartKeepsVoters"
  ),
  pair(
    "OR4",
    "a log takes entries from a log with another origin",
    ["theirs.length === 0 || isSame(origin, theirs)", "true"],
    ["theirs = NoOrigin \\/ origin = theirs", "TRUE"],
    "origins-stray",
    "OriginsNeverMix"
  ),
  pair(
    "OR5",
    "a log with an origin refuses a server that names none",
    [" || theirs.length === 0", ""],
    [" \\/ theirs = NoOrigin", ""],
    "origins-replace",
    "NoMemberIsRefused"
  ),
  pair(
    "OR6",
    "a follower does not inherit its leader's origin",
    ["origin.length === 0 ? theirs : origin", "origin"],
    ["IF origin = NoOrigin THEN theirs ELSE origin", "origin"],
    "origins-grow",
    "OriginsNeverMix"
  ),
  pair(
    "OR7",
    "a follower loses its origin under a leader that names none",
    ["origin.length === 0 ? theirs : origin", "theirs"],
    ["IF origin = NoOrigin THEN theirs ELSE origin", "theirs"],
    "origins-stray",
    "OriginsNeverMix"
  ),
  pair(
    "OR8",
    "an upgraded leader takes the voters of its configuration for the origin",
    [" && !hasConfiguration ? voters", " ? voters"],
    [" /\\ ~ hasConfiguration THEN voters", " THEN voters"],
    "origins-replace",
    "NoMemberIsRefused"
  ),
  pair(
    "OR9",
    "a server campaigns under its file's list, although it has inherited another origin",
    ["hasConfiguration || Accepts(origin, voters)", "true"],
    ["hasConfiguration \\/ Accepts(origin, voters)", "TRUE"],
    "origins-grow",
    "OriginDecidesVoters"
  ),
  pair(
    "OR10",
    "no server campaigns once a membership change has left the origin behind",
    ["hasConfiguration || Accepts(origin, voters)", "Accepts(origin, voters)"],
    ["hasConfiguration \\/ Accepts(origin, voters)", "Accepts(origin, voters)"],
    "origins-grow",
    "MembersMayCampaign"
  )
]
