/** The parts of Figure 2's rules that have no effect unless an extension is in use. */
import type { Extension } from "./extensions.ts"
import type { Range } from "./tlaTokens.ts"

/**
 * A part in both languages, and the extensions that need it. In the texts, a space matches any white space and `…`
 * matches anything. A condition inside a part is false for as long as the part has no effect.
 */
export type Branch = readonly [extensions: ReadonlyArray<Extension>, typescript: string, tla: string]

const contact: ReadonlyArray<Extension> = ["PreVote", "CheckQuorum"]
const losesContact: Branch = [contact, "leaderContact: false,", "!.leaderContact = FALSE,"]
const dropsChunks: Branch = [["snapshots"], "partial: NoPartial", "!.partial = NoPartial"]

/** By the name of the rule. */
export const branches: Readonly<Record<string, ReadonlyArray<Branch>>> = {
  StepDown: [
    [["snapshots"], "snapshotOffset: forAll(s.members, 0),", "!.snapshotOffset = forAll(s.members, 0),"],
    [["CheckQuorum"], "recentActive: [],", "!.recentActive = {},"],
    [["transfer"], "handedOver: false", "!.handedOver = FALSE"]
  ],
  UpdateTerm: [
    [["leases", ...contact], "leaderContact: … HasLeases(s),", "!.leaderContact = … HasLeases(s),"],
    dropsChunks
  ],
  Follow: [[contact, "leaderContact: … s.settings.checkQuorum", "!.leaderContact = … Settings.checkQuorum"]],
  Campaign: [losesContact, dropsChunks],
  Timeout: [
    [["membership"], "|| !Eligible(s)", "\\/ ~ Eligible(s)"],
    [["PreVote"], "const c: … resetElectionTimer: true }", "LET c == … Electors(c)}, TRUE)"]
  ],
  HandleRequestVoteRequest: [
    [["CheckQuorum"], "// Diss. 4.2.3: … return undefined", "\\* Diss. 4.2.3: … THEN None ELSE"]
  ],
  BecomeLeader: [losesContact],
  Restart: [
    [
      ["snapshots"],
      "snapshot: … lastApplied: s.log.lastIncludedIndex,",
      "!.snapshot = … !.lastApplied = s.log.lastIncludedIndex,"
    ],
    [["leases"], "leaderContact: HasLeases(s)", "!.leaderContact = HasLeases(s)"]
  ],
  Probe: [
    [["snapshots"], "if (next <= … InstallSnapshot(s, j)", "IF next <= … InstallSnapshot(s, j) ELSE"],
    [["flow control"], ", next - 1 + s.settings.maxInflight", ", next - 1 + Settings.maxInflight"]
  ],
  Replicate: [
    [["flow control"], ", s.matchIndex[j]! + s.settings.maxInflight", ", s.matchIndex[j] + Settings.maxInflight"],
    [["flow control"], "if (ExceedsWindow(s, j, next, end)) break", "\\/ ExceedsWindow(s, j, next, end)"]
  ],
  Extend: [[["membership"], "for (const j of Peers(l)) … Probe(l, j))", "\\cup {Probe(l, j) : … s.members}"]],
  ClientRequest: [[["flow control"], "|| Full(s, log)", "\\/ Full(s, log)"]],
  Matched: [
    [["snapshots"], "if (next <= … resetElectionTimer: false }", "IF next <= … FALSE) ELSE"],
    [["snapshots"], "snapshotOffset: { ...s1.snapshotOffset, [j]: 0 }", "!.snapshotOffset[j] = 0"]
  ],
  HandleAppendEntriesResponse: [
    [["membership"], "|| !s0.members.includes(m.source)", "\\/ m.source \\notin s0.members"]
  ]
}

/** The first place within `range` at which the text has the pattern of a branch. */
export const placeOf = (pattern: string, text: string, { end, start }: Range): Range | undefined => {
  const source = pattern.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&").replaceAll(" ", "\\s*").replaceAll("…", "[^]*?")
  const found = new RegExp(source).exec(text.slice(start, end))
  return found === null ? undefined : { start: start + found.index, end: start + found.index + found[0].length }
}
