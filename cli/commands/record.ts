/** `lockstep record`: which isolation level does a PostgreSQL server provide? */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { loadPg } from "../../check/tools/record/Connection.ts"
import { PostgresTable, promises } from "../../check/tools/record/postgres.ts"
import type { SqlIsolation } from "../../check/tools/record/postgres.ts"
import { urlProblem } from "../../check/tools/record/postgresUrl.ts"
import { workloads } from "../../check/tools/record/workloads.ts"
import { definitionOf, levelOf, levels } from "../../check/tools/transactions/history/levels.ts"
import type { Level } from "../../check/tools/transactions/history/levels.ts"
import packageJson from "../../package.json" with { type: "json" }
import { badInput, Ending, honouringInterrupts, missingTool, undecided, violated } from "../common/Ending.ts"
import {
  lostLine,
  recordAll,
  recordingLines,
  strongestOfAll,
  verdictAt,
  verifyRecording,
  worstOf
} from "../common/recording.ts"
import type { Verdict } from "../common/recording.ts"
import { json, result } from "../common/results.ts"
import { emptyDirectory, within } from "../common/runFlags.ts"

const url = Argument.String("url").pipe(
  Argument.withDescription(
    "postgres://USER:PASSWORD@HOST:PORT[,HOST:PORT]/DATABASE, with parameters and PG* variables as for psql"
  )
)
const isolation = Flag.Literals("isolation", Object.keys(promises) as Array<SqlIsolation>).pipe(
  Flag.withDescription("SQL isolation level of the transactions (default serializable)"),
  Flag.withDefault("serializable")
)
const level = Flag.Literals("level", levels).pipe(
  Flag.withDescription("isolation level to check, which decides the exit code (default serializable)"),
  Flag.withDefault("serializable")
)
const workload = Flag.Literals("workload", workloads).pipe(
  Flag.withDescription("run only this workload (default: both, one after the other)"),
  Flag.optional
)
const clients = Flag.Int("clients").pipe(
  Flag.withDescription("number of concurrent clients, 2 to 64 (default 8)"),
  Flag.withDefault(8)
)
const seconds = Flag.Int("seconds").pipe(
  Flag.withDescription("duration of each workload in seconds (default 5)"),
  Flag.withDefault(5)
)
const transactions = Flag.Int("transactions").pipe(
  Flag.withDescription("end a workload earlier, after this many transactions (default 1000000)"),
  Flag.withDefault(1_000_000)
)
const timeout = Flag.Finite("timeout").pipe(
  Flag.withDescription("time limit for each answer of the server in seconds (default 5)"),
  Flag.withDefault(5)
)
const seed = Flag.Int("seed").pipe(
  Flag.withDescription("seed for the transactions; timing is not reproducible (default 1)"),
  Flag.withDefault(1)
)
const data = Flag.String("data").pipe(
  Flag.withDescription("empty or new directory for the histories (default: a new temporary directory, which is kept)"),
  Flag.optional
)

const interrupted = new Ending({ ending: "interrupted", message: "interrupted: no history was checked" })

const outcomes = { ok: "kept", illegal: "violated", unknown: "undecided" } as const

const config = { url, isolation, level, workload, clients, seconds, transactions, timeout, seed, data, json }

export const record = Command.make("record", config, (flags) =>
  Effect.gen(function*() {
    const { clients, isolation, level, seconds, seed, transactions, url } = flags
    const problem = urlProblem(url)
    if (problem !== undefined) return yield* badInput(`bad URL: ${problem}`)
    yield* within("clients", clients, 2, 64)
    yield* within("seconds", seconds, 1, 86_400)
    yield* within("transactions", transactions, 2, 100_000_000)
    yield* within("timeout", flags.timeout, 0.1, 3600)
    const pg = loadPg()
    if (pg === undefined) {
      const version = packageJson.optionalDependencies.pg
      return yield* missingTool(`the package pg is not installed: run npm install pg@${version}`)
    }
    const directory = Option.isSome(flags.data) ? yield* emptyDirectory(flags.data.value) : undefined
    const table = new PostgresTable({ pg, url, timeoutMs: flags.timeout * 1000 }, isolation)
    const chosen = Option.isSome(flags.workload) ? [flags.workload.value] : workloads
    const { value: { error, leftBehind, recordings, server }, wasInterrupted } = yield* honouringInterrupts((signal) =>
      Effect.promise(() => recordAll(table, chosen, directory, { clients, seconds, transactions, seed, signal }))
    )
    if (leftBehind !== undefined) console.error(leftBehind)
    if (recordings.length === 0) return yield* wasInterrupted ? interrupted : badInput(error!)
    if (error !== undefined && !wasInterrupted) console.error(error)

    const checks = yield* Effect.forEach(
      wasInterrupted ? [] : recordings,
      (recording) => Effect.promise(() => verifyRecording(recording, level))
    )
    const reports = checks.map((check) => check.transactions)
    const isComplete = checks.length === chosen.length
    const durability = worstOf(recordings.map(({ lost }) => lost === null ? "unknown" : lost > 0 ? "illegal" : "ok"))
    // A lost commit violates every level, although an order without real time can put it last.
    const judge = (at: Level): Effect.Effect<Verdict> =>
      Effect.promise(async () =>
        durability === "illegal"
          ? durability
          : worstOf([durability, isComplete ? "ok" : "unknown", await verdictAt(at, recordings, reports)])
      )
    const promised = promises[isolation]
    const realTimeLevel = levelOf(definitionOf(promised).isolation, "all")
    const verdict = yield* judge(level)
    const promisedVerdict = yield* judge(promised)
    const realTimeVerdict = yield* judge(realTimeLevel)
    const strongest = isComplete && durability === "ok" ? strongestOfAll(reports) : undefined
    const conclusion = [
      `PostgreSQL ${server} at ${isolation} promises ${promised}: ${outcomes[promisedVerdict]}`,
      `with real time, which is not promised (${realTimeLevel}): ${outcomes[realTimeVerdict]}`,
      `the strongest level that is known to hold in all histories: ${strongest ?? "none"}`
    ]
    yield* result(
      flags.json,
      {
        verdict,
        server,
        isolation,
        promised,
        promisedVerdict,
        realTimeVerdict,
        level,
        strongest: strongest ?? null,
        clients,
        seed,
        table: table.name,
        dropped: leftBehind === undefined,
        recordings,
        histories: reports.filter((report) => report !== undefined)
      },
      [
        recordings.flatMap(recordingLines).join("\n"),
        ...checks.map(({ message, text }) => text ?? message),
        [...recordings.map(lostLine), ...isComplete ? conclusion : []].join("\n")
      ].join("\n\n")
    )
    if (verdict === "illegal") return yield* violated
    if (wasInterrupted) return yield* interrupted
    if (verdict === "unknown" || leftBehind !== undefined) return yield* undecided
  }))
