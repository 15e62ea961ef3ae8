/** Epochs: the ways in which a session id or a fencing token repeats after a restore. */
import type { Expected, Mutant } from "./Mutant.ts"

const rules = "src/kv/Epochs.ts"
const spec = "spec/EpochRules.tla"
const unsharded: Expected = { model: "epochs", name: "NeverAgain" }
const sharded: Expected = { model: "epochs-shards", name: "NeverAgain" }

export const epochsMutants: ReadonlyArray<Mutant> = [
  {
    id: "EP1",
    rule: "Epoch.Clock",
    title: "a restore starts no new epoch, so ids and tokens continue from the backup",
    edits: [{ file: rules, from: "Math.floor(unixMs) * numbersPerMs", to: "1" }],
    spec: [{ file: spec, from: "unixMs * numbersPerMs", to: "1" }],
    expected: [unsharded, sharded]
  },
  {
    id: "EP2",
    rule: "Epoch.Clock",
    title: "the epoch is the backup's plus a constant, so two restores issue the same ids",
    edits: [{ file: rules, from: "Math.max(proposed, sessionIdAt(kv, index))", to: "epochOf(kv) + 1000" }],
    spec: [{ file: spec, from: "Max({proposed, sessionIdAt(kv, index)})", to: "epochOf(kv) + 1000" }],
    expected: [{ model: "epochs-backups", name: "NeverAgain" }]
  },
  {
    id: "EP3",
    rule: "Lock.Greater",
    title: "a shard does not raise its counter for a lock, so the next token is the same",
    edits: [{ file: "src/shards/Group.ts", from: "isNumbered(request) ?", to: 'request.type === "open" ?' }],
    spec: [{ file: "spec/Group.tla", from: "IF isNumbered(request)", to: 'IF request.type = "open"' }],
    expected: [sharded]
  },
  {
    id: "EP4",
    rule: "Epoch.Sessions",
    title: "a session's id is its log index, even after a restore",
    edits: [{ file: rules, from: "index + (kv.restored?.offset ?? 0)", to: "index" }],
    spec: [{ file: spec, from: "index + kv.restored.offset", to: "index" }],
    expected: [unsharded]
  },
  {
    id: "EP5",
    rule: "Epoch.Tokens",
    title: "a token comes from the log index, even after a restore",
    edits: [{
      file: "src/kv/Sessions.ts",
      from: "Numbered(entry, sessionIdAt(kv, index))",
      to: "Numbered(entry, index)"
    }],
    spec: [{
      file: "spec/Sessions.tla",
      from: "Numbered(entry, sessionIdAt(kv, index))",
      to: "Numbered(entry, index)"
    }],
    expected: [unsharded]
  },
  {
    id: "EP6",
    rule: "Epoch.Travels",
    title: "a shard migrates without its counter",
    edits: [{ file: "src/shards/ShardDiff.ts", from: "change = { opened, time,", to: "change = { opened: 0, time," }],
    spec: [{ file: "spec/Group.tla", from: "|-> after.opened", to: "|-> 0" }],
    expected: [sharded]
  },
  {
    id: "EP7",
    rule: "Epoch.Shards",
    title: "a restore does not raise a shard's counter",
    edits: [{ file: "src/shards/Epochs.ts", from: "...content, opened, kv:", to: "...content, kv:" }],
    spec: [{ file: "spec/ShardEpochs.tla", from: "!.opened = opened, ", to: "" }],
    expected: [sharded]
  }
]
