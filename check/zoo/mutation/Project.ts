/** The code that is mutated, and the tests that are nearest to it. */
import { createHash } from "node:crypto"
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"

/** Served code with one purpose. Both lists are globs; a source file belongs to the first area that matches it. */
export interface Area {
  readonly name: string
  readonly sources: ReadonlyArray<string>
  readonly tests: ReadonlyArray<string>
}

export interface Project {
  readonly root: string
  readonly areas: ReadonlyArray<Area>
  /** Matches the full names of tests that are never run. */
  readonly skippedTests?: RegExp
  /** Why a mutant is harmless, by the mutant's id. */
  readonly harmless: ReadonlyMap<string, string>
}

export const digest = (...parts: ReadonlyArray<string | number>): string =>
  createHash("sha256").update(JSON.stringify(parts)).digest("hex")

/** The files that match the globs, as sorted paths from the root. */
export const filesOf = (root: string, globs: ReadonlyArray<string>): ReadonlyArray<string> =>
  globSync([...globs], { cwd: root }).sort()

/** Reads lines of the form `ID FILE: REASON`. A line that begins with `#` is a comment. */
export const parseHarmless = (text: string): ReadonlyMap<string, string> =>
  new Map(
    text.split("\n").filter((line) => line !== "" && !line.startsWith("#")).map((line) => {
      const [, id, reason] = /^([0-9a-f]{10}) \S+: (\S.*)$/.exec(line) ?? []
      if (id === undefined || reason === undefined) throw new Error(`expected "ID FILE: REASON", found "${line}"`)
      return [id, reason]
    })
  )

const simulations = [
  "test/check/runs/simulation/shards/*.test.ts",
  "test/check/runs/simulation/system/Fuzz.slow.test.ts",
  "test/check/runs/simulation/system/batch.mutation.ts"
]
const sharding = ["test/src/shards/!(Configs|Encoding).test.ts", "test/src/shell/shards/*.test.ts", ...simulations]

const backups = [
  "test/src/shell/backup/*.test.ts",
  "test/src/shell/replica/survivorState.test.ts",
  "test/cli/*Backup.slow.test.ts",
  "test/src/shell/admin/BackupHttp.test.ts",
  "test/src/shell/wholeServer/{backup,backupCompleteness,recovery,shardedBackup}.slow.test.ts",
  ...simulations
]
const commands = ["test/src/shell/resp/*.test.ts", "test/src/shell/resp/redis/*.test.ts"]

const areas: ReadonlyArray<Area> = [
  { name: "salvage", sources: ["src/shell/backup/salvage.ts", "src/shell/replica/survivorState.ts"], tests: backups },
  {
    name: "directories",
    sources: ["cli/admin/survivorBackup.ts", "src/shell/startup/StoppedData.ts", "src/shell/storage/readStopped.ts"],
    tests: backups
  },
  {
    name: "cut",
    sources: ["src/shell/backup/{BackupCoordinator,ConsistentCut,cutCompleteness}.ts"],
    tests: backups
  },
  {
    name: "replies",
    sources: [
      "src/client/{RespConnection,RemoteServers}.ts",
      "src/shell/replica/{Requests,ReadIndexMessages}.ts",
      "src/shell/resp/{Conversation,Pipeline,RequestReader}.ts",
      "src/wire/ReplyTimeouts.ts"
    ],
    tests: [
      "test/src/client/{Re*,ServerConnection.slow,ServerSideReads}.test.ts",
      "test/src/shell/replica/{Request*,Read*}.test.ts",
      "test/src/shell/resp/{Conversation*,Intake,Pipeline,commandDetails,Fuzz.slow,RespServer.slow}.test.ts",
      "test/src/shell/startup/LocalRouting.test.ts",
      "test/src/wire/ReplyTimeouts.test.ts",
      ...simulations
    ]
  },
  {
    name: "watch",
    sources: ["src/shell/resp/{TransactionCommands,TransactionView,OptimisticCommands}.ts"],
    tests: commands
  },
  { name: "resp", sources: ["src/shell/resp/*.ts"], tests: commands },
  {
    name: "reads",
    sources: [
      "src/shell/replica/{Reads,ReadRouting,ReadQuorum}.ts",
      "src/shell/startup/UnshardedFront.ts",
      "src/kv/Reads.ts",
      "src/shards/Access.ts"
    ],
    tests: [
      "test/src/shell/replica/{Read*,AdminChanges}.test.ts",
      "test/src/shell/shards/Rout*.test.ts",
      "test/src/shards/{Ledger,KeyListing}.test.ts",
      "test/src/client/Transactions.test.ts",
      "test/src/shell/{startup/UnshardedFront,wholeServer/reads.slow}.test.ts",
      "test/check/runs/simulation/replicas/{Fuzz.slow,World}.test.ts",
      ...simulations
    ]
  },
  {
    name: "migration",
    sources: [
      "src/shell/shards/{MigrationDriver,ShardTransfer,MigrationQueue,IncomingChunks,ShardMessages}.ts",
      "src/shell/shards/{Pacer,ClientTraffic,RetransmissionTimeout}.ts",
      "src/shards/{MigrationChunks,ShardDiff}.ts"
    ],
    tests: sharding
  },
  {
    name: "routing",
    sources: ["src/shell/shards/*.ts", "src/shards/{shardOf,KeyListing}.ts", "src/shell/startup/LocalRouting.ts"],
    tests: [...sharding, "test/src/shell/{startup/LocalRouting,wholeServer/sharding.slow}.test.ts"]
  },
  { name: "backup", sources: ["src/shell/backup/*.ts", "src/shell/admin/BackupHttp.ts"], tests: backups },
  {
    name: "client",
    sources: ["src/client/*.ts", "src/shards/LegacyLocks.ts"],
    tests: ["test/src/client/!(workloads).test.ts", "test/src/shell/shards/Routing.test.ts", ...simulations]
  }
]

export const lockstepProject = (): Project => ({
  root: join(import.meta.dirname, "../../.."),
  areas,
  // The zoo's mutants do not apply to instrumented sources. A test of determinism would make its file run as a whole.
  skippedTests: /^A mistake |in another process$/,
  harmless: parseHarmless(readFileSync(join(import.meta.dirname, "harmless.txt"), "utf8"))
})
