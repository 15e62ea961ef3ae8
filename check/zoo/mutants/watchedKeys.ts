/** Redis's WATCH: the ways in which EXEC misses a change, or fails without one. */
import type { Mutant } from "./Mutant.ts"

type Replaced = readonly [from: string, to: string]

const pair = (id: string, title: string, code: Replaced, spec: Replaced, model: string, name: string): Mutant => ({
  id,
  rule: "Watched",
  title,
  edits: [{ file: "src/kv/WatchedKeys.ts", from: code[0], to: code[1] }],
  spec: [{ file: "spec/WatchedKeys.tla", from: spec[0], to: spec[1] }],
  expected: [{ model, name }]
})

export const watchedKeysMutants: ReadonlyArray<Mutant> = [
  pair(
    "WK1",
    "the leader judges EXEC without the entries that it has not applied yet",
    [" && !isWrittenAhead(key)", ""],
    [" /\\ ~isWrittenAhead[pair[1]]", ""],
    "exec-writes",
    "ExecOnlyIfUnchanged"
  ),
  pair(
    "WK2",
    "a leader that does not track a key takes it for unchanged",
    ["versionOf(key) === version", "(versionOf(key) ?? version) === version"],
    ["versionOf[pair[1]] = pair[2]", "versionOf[pair[1]] \\in {Nil, pair[2]}"],
    "exec-failover",
    "ExecOnlyIfUnchanged"
  ),
  pair(
    "WK3",
    "a replica keeps its versions when it installs a snapshot",
    ["=> noticed !== index", "=> false"],
    ["== noticed # index", "== FALSE"],
    "exec-failover",
    "ExecOnlyIfUnchanged"
  ),
  pair(
    "WK4",
    "the swap of EXEC does not depend on the expiry of the watched keys",
    ["...sightings.map(({ end, key }) => [key, end] as const)", ""],
    [" \\o [n \\in DOMAIN sightings |-> <<sightings[n].key, sightings[n].end>>]", ""],
    "exec-expiry",
    "ExecOnlyIfUnchanged"
  ),
  pair(
    "WK5",
    "the retry of an earlier write counts as a write",
    [" || Table.get(Table.get(before.sessions, session)!.replies, seq) !== undefined", ""],
    [" \\/ command.seq \\in DOMAIN before.sessions[command.session].replies", ""],
    "exec-expiry",
    "ExecFailsOnlyIfChanged"
  ),
  pair(
    "WK6",
    "a flush counts as a write of a key that is absent",
    ["return isPresent", "return () => true"],
    ['"clear" -> present', '"clear" -> Key'],
    "exec-writes",
    "ExecFailsOnlyIfChanged"
  ),
  pair(
    "WK7",
    "the leader replaces the swap of EXEC by one that succeeds without writing",
    ['from: [[key, null], [key, ""]]', "from: []"],
    ['from |-> << <<key, Nil>>, <<key, "">> >>', "from |-> <<>>"],
    "exec-writes",
    "ExecOnlyIfUnchanged"
  ),
  pair(
    "WK8",
    "the acquisition of a lock does not count as a write",
    ['    case "add":\n    case "lock":\n', '    case "lock":\n      return []\n    case "add":\n'],
    ["IF reply.response = Nil THEN {}", 'IF reply.response = Nil \\/ operation.op = "lock" THEN {}'],
    "exec-lock",
    "ExecOnlyIfUnchanged"
  )
]
