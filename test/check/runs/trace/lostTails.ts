/** Traces of a leader that sends while it saves: those that TLC must accept, and those that it must reject. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { altered, read } from "./alter.ts"
import type { Json } from "./alter.ts"
import type { Trace } from "../../../../check/runs/trace/Format.ts"
import { plain } from "../../../../check/runs/trace/samples.ts"
import { ScriptedRun } from "../../../../check/runs/trace/ScriptedRun.ts"
import { headerOf, traceText } from "../../../../check/runs/trace/TraceWriter.ts"
import { Apply } from "../../../../src/raft/Commit.ts"
import { LeaderContactLost } from "../../../../src/raft/Election.ts"
import { ChangeMembers, FinishChange } from "../../../../src/raft/Membership.ts"
import { CheckQuorum, ClientRequest } from "../../../../src/raft/Replication.ts"
import type { Settings } from "../../../../src/raft/Server.ts"
import { TakeSnapshot } from "../../../../src/raft/Snapshot.ts"

export const settings: Settings = { ...plain, checkQuorum: true }

/** s1 leads, and all servers have its no-op at index 1. */
export const elected = (): ScriptedRun => new ScriptedRun(settings).elect("s1", "s2")

/** Both followers have x at index 2, which is committed; s1 has not saved it. */
const committedUnsaved = (): ScriptedRun =>
  elected().proposeUnsaved("s1", "x").exchange("s1", "s2").exchange("s1", "s3")

/** s1 has taken a snapshot at index 2, for which it has not counted itself. */
export const compacted = (): ScriptedRun =>
  committedUnsaved().take("s1", "ApplyAction", Apply).take("s1", "ApplyAction", Apply)
    .take("s1", "SnapshotAction", (s) => TakeSnapshot(s, 2, ["x"]))

/** s1 has appended x, and then stepped down in the same term. */
export const steppedDown = (): ScriptedRun =>
  elected().proposeUnsaved("s1", "x").take("s1", "CheckQuorumAction", CheckQuorum)
    .take("s1", "CheckQuorumAction", CheckQuorum)

/** The leader appends a command, and saves it before it sends it. */
const propose = (run: ScriptedRun, id: string, value: string): ScriptedRun =>
  run.take(id, "ClientRequestAction", (s) => ClientRequest(s, [value]))

const removal = (): ScriptedRun =>
  elected().appendUnsaved("s1", "ChangeAction", (s) => ChangeMembers(s, ["s1", "s2"], []))

/** s1 loses a tail; then s2 leads and s1 leads again, both without the setting. */
const mixed = (): ScriptedRun => {
  const run = committedUnsaved().restart("s1", 1).elect("s2", "s1").exchange("s2", "s1")
  propose(run, "s2", "y").exchange("s2", "s1").take("s3", "LeaderContactLostAction", LeaderContactLost)
  return propose(run.elect("s1", "s3"), "s1", "z")
}

export const textOf = ({ ids, lines }: ScriptedRun): string => traceText(headerOf(ids, settings, null, {}), lines)

const traceOf = (run: ScriptedRun): Trace => read(textOf(run), "t.ndjson")

const withLastLine = (run: ScriptedRun, alter: (line: Json) => void): Trace => {
  const last = run.lines.length + 1
  const text = altered(textOf(run), (line, n) => {
    if (n === last) alter(line)
    return line
  })
  return read(text, "t.ndjson")
}

const stored = (name: string): Trace => read(readFileSync(join(import.meta.dirname, name), "utf8"), name)

export const acceptedTails: ReadonlyArray<readonly [claim: string, trace: Trace]> = [
  ["a trace of version 3 is accepted", stored("version-3.ndjson")],
  ["a trace of version 4 is accepted", stored("version-4.ndjson")],
  [
    "a leader may lose a part of its uncounted entries",
    traceOf(committedUnsaved().proposeUnsaved("s1", "y").restart("s1", 1))
  ],
  ["a leader may keep all of its uncounted entries", traceOf(committedUnsaved().restart("s1", 0))],
  ["a leader may lose the entries after its snapshot", traceOf(compacted().proposeUnsaved("s1", "y").restart("s1", 1))],
  ["a leader may lose a joint configuration", traceOf(removal().exchange("s1", "s2").restart("s1", 1))],
  [
    "a leader may lose the configuration that finishes a change",
    traceOf(
      removal().exchange("s1", "s2").countSaved("s1", 2).appendUnsaved("s1", "FinishChangeAction", FinishChange)
        .restart("s1", 1)
    )
  ],
  ["the setting may differ between servers, and change at a restart", traceOf(mixed())]
]

const lastLineRejected: ReadonlyArray<readonly [claim: string, trace: Trace, found: string]> = [
  [
    "a leader that loses an entry for which it has counted itself",
    traceOf(committedUnsaved().countSaved("s1", 2).proposeUnsaved("s1", "y").restart("s1", 2)),
    "RestartAction: log: expected the entries up to 2 (s1 had counted itself for them), found the entries up to 1"
  ],
  [
    "a leader that loses its no-op",
    traceOf(committedUnsaved().restart("s1", 2)),
    "expected the entries up to 1 (s1 had counted itself for them), found the entries up to 0"
  ],
  [
    "a lost tail without the setting",
    traceOf(propose(elected(), "s1", "x").restart("s1", 1)),
    "expected the entries up to 2 (s1 had counted itself for them), found the entries up to 1"
  ],
  [
    "a follower that loses an acknowledged entry",
    traceOf(committedUnsaved().restart("s2", 1)),
    "expected the entries up to 2 (s2 was a follower, and only a leader may lose entries), found the entries up to 1"
  ],
  [
    "a tail that is lost after a step-down",
    traceOf(steppedDown().restart("s1", 1)),
    "expected the entries up to 2 (s1 was a follower, and only a leader may lose entries), found the entries up to 1"
  ],
  [
    "a tail that is lost with its snapshot",
    withLastLine(compacted().restart("s1", 0), (line) => {
      line["state"] = elected().restart("s1", 0).lines.at(-1)!.state
    }),
    "expected the entries up to 2 (the snapshot of s1 covers them), found the entries up to 1"
  ],
  [
    "a restart that loses its tail and its vote",
    withLastLine(committedUnsaved().restart("s1", 1), (line) => line["state"].votedFor = null),
    'votedFor: expected "s1", found Nil'
  ],
  [
    "a leader that counts itself in an uncounted step",
    withLastLine(propose(elected(), "s1", "x"), (line) => line["uncounted"] = true),
    "matchIndex.s1: expected 1, found 2"
  ],
  [
    "a leader that does not count itself without the setting",
    withLastLine(elected().proposeUnsaved("s1", "x"), (line) => delete line["uncounted"]),
    "matchIndex.s1: expected 2, found 1"
  ],
  [
    "a leader that counts itself past its log",
    withLastLine(committedUnsaved().countSaved("s1", 2), (line) => line["change"].matchIndex.s1 = 3),
    "expected no such step, found CountSavedAction"
  ],
  [
    "a leader that commits its saved entry without a follower",
    withLastLine(elected().proposeUnsaved("s1", "x").countSaved("s1", 2), (line) => line["change"].commitIndex = 2),
    "commitIndex: expected 1, found 2"
  ]
]

export const rejectedTails: ReadonlyArray<readonly [claim: string, trace: Trace, line: number, found: string]> =
  lastLineRejected.map(([claim, trace, found]) => [claim, trace, trace.steps.at(-1)!.line, found])
