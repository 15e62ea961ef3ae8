/** Epochs: the ways in which a session id or a fencing token repeats after a restore. */
import type { Expected, Mutant } from "./Mutant.ts"

const rules = "src/kv/Epochs.ts"
const spec = "spec/EpochRules.tla"
const specOfTokens = "spec/LockRules.tla"
const unsharded: Expected = { model: "epochs", name: "NeverAgain" }
const sharded: Expected = { model: "epochs-shards", name: "NeverAgain" }

export const epochsMutants: ReadonlyArray<Mutant> = [
  {
    id: "EP1",
    rule: "Epoch.Clock",
    title: "a restore starts no new epoch, so ids and tokens continue from the backup",
    edits: [{ file: rules, from: "Math.floor(unixMs) * numbersPerMs", to: "0" }],
    spec: [{ file: spec, from: "unixMs * numbersPerMs", to: "0" }],
    expected: [unsharded, sharded]
  },
  {
    id: "EP2",
    rule: "Epoch.Clock",
    title: "the epoch is the backup's plus a constant, so two restores issue the same ids",
    edits: [{ file: rules, from: "Math.max(proposed, sessionIdAt(kv, index))", to: "epochOf(kv) + 1000" }],
    spec: [{ file: spec, from: "Max({proposed, sessionIdAt(kv, index)})", to: "epochOf(kv) + 1000" }],
    expected: [unsharded]
  },
  {
    id: "EP3",
    rule: "Epoch.Checked",
    title: "a token that was computed before a restore is issued after it",
    edits: [{ file: rules, from: "epoch === 0 || sourceOf(token) > epoch", to: "true" }],
    spec: [{ file: specOfTokens, from: "epoch = 0 \\/ sourceOf(token) > epoch", to: "TRUE" }],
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
    rule: "Epoch.Reissue",
    title: "a lock holder keeps its token from the backup, although later tokens were issued",
    edits: [{ file: rules, from: "sourceOf(token) > epoch", to: "token > epoch" }],
    spec: [{ file: specOfTokens, from: "sourceOf(token) > epoch", to: "token > epoch" }],
    expected: [unsharded]
  },
  {
    id: "EP6",
    rule: "Epoch.Travels",
    title: "a shard migrates without its epoch",
    edits: [{ file: "src/shards/ShardDiff.ts", from: "...restored && { epoch: restored.epoch }", to: "...{}" }],
    spec: [{ file: "spec/Group.tla", from: "|-> epochOf(after.kv)", to: "|-> 0" }],
    expected: [sharded]
  },
  {
    id: "EP7",
    rule: "Epoch.Foreign",
    title: "a lock takes its own latest token for a user's value",
    edits: [{ file: rules, from: "sourceOf(Number(greatest)) > session", to: "Number(greatest) > session" }],
    spec: [{ file: specOfTokens, from: "sourceOf(greatest) > session", to: "greatest > session" }],
    expected: [{ model: "epochs", name: "NoTokenIsForeign" }]
  }
]
