/** Mistakes in the served code that break an assumption of the proofs of migration and of atomic commit. */
import type { Profile } from "../../../../check/runs/simulation/system/Plan.ts"
import type { Mistake } from "./systemMutants.ts"

const migrations = "src/shell/shards/MigrationDriver.ts"
const coordinator = "src/client/TwoPhaseCommit.ts"
const sessions = "src/client/TransactionSessions.ts"

const breaking = (
  property: string,
  profile: Profile,
  title: string,
  file: string,
  from: string,
  to: string
): Mistake => ({
  title,
  profile,
  properties: [property],
  edits: [{ file, from, to }]
})

export const assumptionMistakes: Readonly<Record<string, Mistake>> = {
  "own-config": breaking(
    "ConfigsAreDecided",
    "migration",
    "a leader proposes a configuration that differs from the controller's",
    migrations,
    `{ type: "reconfigure", config: next }`,
    `{ type: "reconfigure", config: { ...next, groups: [...next.groups, 9] } }`
  ),
  "unclaimed-tenure": breaking(
    "OwnsItsTenure",
    "migration",
    "a log enters a tenure without claiming it",
    "src/shell/shards/TenureClaims.ts",
    "const owner = this.#owners.get(next.num) ?? null",
    "const owner = (this.#retryAt = Infinity, id)"
  ),
  "forgotten-skip": breaking(
    "SinceIsLastSkip",
    "recreation",
    "a log does not record that it has skipped a tenure",
    "src/shards/IdentityEntries.ts",
    "{ ...identity, since: group.config.num }",
    "identity"
  ),
  "wrong-target": breaking(
    "ChunksGoToTarget",
    "migration",
    "a chunk names the previous configuration, which does not move its shard there",
    "src/shards/MigrationChunks.ts",
    "const piece = { shard, num,",
    "const piece = { shard, num: num - 1,"
  ),
  "no-last-changes": breaking(
    "ArrivesAsFrozen",
    "migration",
    "the last round of a copy omits the changes since the previous round",
    "src/shards/MigrationChunks.ts",
    "partsOf(this.#sent, content, this.#size)",
    "partsOf(frozen ? content : this.#sent, content, this.#size)"
  ),
  "early-forget": breaking(
    "DeletedAfterArrival",
    "migration",
    "a source takes any acknowledgement of a chunk for the arrival",
    migrations,
    `if (opinion.type === "arrived") fork`,
    `if (opinion.type === "arrived" || opinion.type === "expects") fork`
  ),
  "reused-slot": breaking(
    "OwnSlots",
    "contention",
    "a session's next transaction gets the slot of the previous one",
    sessions,
    "seq: idle.seq + 1",
    "seq: idle.seq"
  ),
  "shared-session": breaking(
    "OwnSessions",
    "contention",
    "a coordinator sends a command in a session of its transactions",
    sessions,
    'const opened = this.#leader.ask(() => ({ type: "open", timeout: this.#timeoutMs }), deadline)',
    `const get = { type: "command", seq: 1, first: 1, operation: { op: "get", key: "k" } } as const
      const opened = Effect.tap(
        this.#leader.ask(() => ({ type: "open", timeout: this.#timeoutMs }), deadline),
        ({ reply }) => reply ? this.#leader.ask(() => ({ ...get, session: reply.session }), deadline) : Effect.void
      )`
  ),
  "unwanted-forget": breaking(
    "OnlyWanted",
    "contention",
    "a driver sends forget together with commit",
    coordinator,
    `if (m.phase === "forget") yield* untilForgetting`,
    `if (m.phase === "commit") yield* send(Number.parseInt(m.id), { type: "forget", id: m.id }, deadline)`
  ),
  "false-recovery": breaking(
    "OnlyWanted",
    "contention",
    "a server recovers a blocking intent as if it were a record",
    "src/shell/shards/Router.ts",
    "RecoverIntent(by.id, shard), timeoutMs: by.timeoutMs",
    "RecoverRecord(by.id, [shard]), timeoutMs: 0"
  ),
  "false-refusal": breaking(
    "OneDecision",
    "contention",
    "a decide that took long is reported as refused, although it has taken effect",
    coordinator,
    "if (slot === undefined) return { type: reply, shard }",
    `if (slot === undefined) return { type: reply, shard }
      if (request.type === "decide" && now(clock) - sentAt > 5) return { type: "refused", shard }`
  ),
  "dropped-records": breaking(
    "LedgerFollowsRequests",
    "contention",
    "a write drops the shard's transaction records",
    "src/shards/Group.ts",
    "withWrites(after.ledger, keys)",
    "withWrites({ ...after.ledger, records: Table.empty }, keys)"
  ),
  "one-round": breaking(
    "Linearizability",
    "contention",
    "a read of several shards ignores that a version has changed between its two rounds",
    "src/client/Transactions.ts",
    "version === first[p]![0]",
    "true"
  ),
  "failing-commit": breaking(
    "Unconditional",
    "contention",
    "a commit compares the keys with the values that it is about to write",
    "src/shards/Intents.ts",
    "from: [], to: intent.to",
    "from: intent.to, to: intent.to"
  )
}
