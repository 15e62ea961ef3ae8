/** `lockstep nemesis`: a cluster of real processes under torment, ours or another database, and whether it keeps its promises. */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Option from "effect/Option"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { findProgram } from "../../check/tools/support/findProgram.ts"
import { clockFaults } from "../../check/runs/nemesis/clockFaults.ts"
import { findFaketime } from "../../check/runs/nemesis/FaultyClocks.ts"
import { plainFaults } from "../../check/runs/nemesis/Faults.ts"
import { ownFaults } from "../../check/runs/nemesis/MembershipFaults.ts"
import { torment } from "../../check/runs/nemesis/Nemesis.ts"
import type { Tormented } from "../../check/runs/nemesis/Nemesis.ts"
import { shardedFaults } from "../../check/runs/nemesis/Migrations.ts"
import { nemesisPicture } from "../../check/runs/nemesis/picture.ts"
import { reportOf } from "../../check/runs/nemesis/Report.ts"
import type { Report } from "../../check/runs/nemesis/Report.ts"
import { loadTarget, targets } from "../../check/runs/nemesis/targets/index.ts"
import { readKinds } from "../../check/runs/nemesis/targets/Target.ts"
import type { Target } from "../../check/runs/nemesis/targets/Target.ts"
import { runTarget } from "../../check/runs/nemesis/targets/runTarget.ts"
import { validateRun } from "../../check/runs/nemesis/validateRun.ts"
import type { Validated } from "../../check/runs/nemesis/validateRun.ts"
import { workloads } from "../../check/runs/nemesis/workloads.ts"
import type { WorkloadName } from "../../check/runs/nemesis/workloads.ts"
import { aborted } from "../../check/suite/rows/Interrupt.ts"
import { isReadMode, readModes } from "../../src/client/ReadMode.ts"
import { kv } from "../../check/tools/linearizability/models/kv.ts"
import { explanationText } from "../../check/tools/linearizability/pictures/Timeline.ts"
import { claimReports } from "../common/claimReports.ts"
import { badInput, honouringInterrupts, interrupted, missingTool, undecided, violated } from "../common/Ending.ts"
import { html, writePage } from "../common/html.ts"
import { json, result } from "../common/results.ts"
import { emptyDirectory, within } from "../common/runFlags.ts"
import { transactionLines } from "../common/verifying.ts"
import { progress } from "../common/progress.ts"
import { amount, grouped, table } from "../../check/tools/pages/text.ts"

const seconds = Flag.Int("seconds").pipe(
  Flag.withDescription("duration of the fault injection in seconds (default 15)"),
  Flag.withDefault(15)
)
const servers = Flag.Int("servers").pipe(
  Flag.withDescription("number of servers, 3 to 7 (default 3)"),
  Flag.withDefault(3)
)
const seed = Flag.Int("seed").pipe(
  Flag.withDescription("seed for faults, their targets and operations; timing is not reproducible (default 1)"),
  Flag.withDefault(1)
)
const only = Flag.String("faults").pipe(
  Flag.withDescription(
    `faults to inject, from ${ownFaults.map(({ name }) => name).join(",")} (default: all, starting with the first); `
      + `with faketime installed, also from ${clockFaults.map(({ name }) => name).join(",")}`
  ),
  Flag.optional
)
const clients = Flag.Int("clients").pipe(
  Flag.withDescription("number of clients, 2 to 64; every fifth is a plain Redis client (default 18)"),
  Flag.withDefault(18)
)
const sharded = Flag.Boolean("sharded").pipe(
  Flag.withDescription("test a sharded cluster: shards migrate during every fault, and the fault migrate is added"),
  Flag.withDefault(false)
)
const groups = Flag.Int("groups").pipe(
  Flag.withDescription("number of groups with --sharded, 2 to 5 (default 2)"),
  Flag.optional
)
const workload = Flag.Literals("workload", ["map", ...Object.keys(workloads) as Array<WorkloadName>]).pipe(
  Flag.withDescription(
    "client workload. map: single-key operations (default); append: transactions on lists; bank: transactions on "
      + "accounts; lock: lists written under locks"
  ),
  Flag.withDefault("map")
)
const target = Flag.String("target").pipe(
  Flag.withDescription(
    `database to test instead of Lockstep: ${Object.keys(targets).join(", ")}, or a module such as ./mine.ts`
  ),
  Flag.optional
)
const reads = Flag.String("reads").pipe(
  Flag.withDescription(
    `read modes used besides plain commands, from ${readModes.join(",")} (default: all but stale); with --target, `
      + `serializable (one server's local state, the default) or linearizable`
  ),
  Flag.optional
)
const data = Flag.String("data").pipe(
  Flag.withDescription(
    "empty or new directory for data, logs, traces and the history (default: a temporary directory)"
  ),
  Flag.optional
)

/** The folder that was asked for, or one that is removed in the end. */
const folderFor = Effect.fnUntraced(function*(asked: Option.Option<string>) {
  if (Option.isNone(asked)) {
    const files = yield* FileSystem.FileSystem
    return yield* files.makeTempDirectoryScoped({ prefix: "lockstep-nemesis-" })
  }
  return yield* emptyDirectory(asked.value)
})

const faultsNamed = (names: Option.Option<string>, known: typeof ownFaults) =>
  Option.isNone(names)
    ? Effect.succeed(known)
    : Effect.forEach(names.value.split(","), (name) => {
      const fault = known.find((one) => one.name === name)
      return fault === undefined
        ? Effect.fail(badInput(`--faults: no fault ${name} (there are ${known.map(({ name }) => name).join(", ")})`))
        : Effect.succeed(fault)
    })

/** What another database calls serializable is `stale` here. */
const readsNamed = (names: Option.Option<string>) =>
  Option.isNone(names)
    ? Effect.succeed(undefined)
    : Effect.forEach(names.value.split(","), (name) => {
      const mode = name === "serializable" ? "stale" : name
      return isReadMode(mode) ? Effect.succeed(mode) : Effect.fail(badInput(`--reads: expected some of ${readModes.join(", ")}, got ${name}`))
    })

const readsOfOthers = (name: string) => {
  const kind = readKinds.find((one) => one === name)
  return kind === undefined ? Effect.fail(badInput(`--reads: expected ${readKinds.join(" or ")}, got ${name}`)) : Effect.succeed(kind)
}

/** Another database, whose program is installed. */
const targetNamed = Effect.fnUntraced(function*(name: string) {
  const found = yield* Effect.tryPromise({ try: () => loadTarget(name), catch: (error) => badInput((error as Error).message) })
  if (found === undefined) return yield* badInput(`--target: expected ${Object.keys(targets).join(", ")} or a module such as ./mine.ts, got ${name}`)
  return found
})

/** Nothing is started before it is clear that the program is there. */
const withProgram = ({ command, name }: Target) => {
  const nowhere = { id: "s1", data: "", clientPort: 0, peerPort: 0, dialPort: 0 }
  const [program = ""] = command(nowhere, [nowhere])
  return findProgram([program]) === undefined ? Effect.fail(missingTool(`${name} isn't installed: there is no ${program} on the PATH`)) : Effect.void
}

interface Found {
  readonly run: Tormented
  /** Servers of others have no traces. */
  readonly validated?: Validated
}

export const nemesis = Command.make("nemesis", { seconds, servers, seed, faults: only, clients, sharded, groups, workload, target, reads, data, html, json }, (flags) =>
  Effect.scoped(Effect.gen(function*() {
    yield* within("seconds", flags.seconds, 5, 86_400)
    yield* within("servers", flags.servers, 3, 7)
    yield* within("clients", flags.clients, 2, 64)
    const groups = Option.getOrElse(flags.groups, () => 2)
    yield* within("groups", groups, 2, 5)
    if (Option.isSome(flags.groups) && !flags.sharded) return yield* badInput("--groups requires --sharded")
    const other = Option.isNone(flags.target) ? undefined : yield* targetNamed(flags.target.value)
    if (other !== undefined && flags.sharded) return yield* badInput("--sharded cannot be used with --target")
    if (other !== undefined && flags.workload !== "map") return yield* badInput("--workload cannot be used with --target")
    const usual = other !== undefined ? plainFaults : flags.sharded ? shardedFaults : ownFaults
    const asked = yield* faultsNamed(flags.faults, Option.isNone(flags.faults) || other !== undefined ? usual : [...usual, ...clockFaults])
    const lying = asked.find(({ clock }) => clock !== undefined)
    if (lying !== undefined && findFaketime() === undefined) return yield* missingTool(`${lying.name} needs libfaketime: install faketime`)
    if (flags.workload !== "map" && Option.isSome(flags.reads)) return yield* badInput(`--reads requires --workload map, not ${flags.workload}`)
    const [modes, kind] = other === undefined
      ? [yield* readsNamed(flags.reads), undefined]
      : [undefined, yield* readsOfOthers(Option.getOrElse(flags.reads, () => "serializable"))]
    if (other !== undefined) yield* withProgram(other)
    yield* claimReports(flags)
    const folder = yield* folderFor(flags.data)
    const { clients, seconds, seed, servers, sharded } = flags
    const options = { servers, seconds, seed, thorough: true, faults: asked, folder, onProgress: progress }
    const plain = Math.floor(clients / 5)
    const work = other === undefined
      ? Effect.gen(function*() {
        const run = yield* torment({ ...options, clerks: clients - plain, plain, sharded, groups, reads: modes, workload: flags.workload === "map" ? undefined : flags.workload })
        return { run, validated: yield* validateRun(run, progress) } as Found
      })
      : Effect.map(runTarget({ ...options, target: other, clients, reads: kind! }), (run): Found => ({ run }))
    const { value } = yield* honouringInterrupts((signal) => Effect.raceFirst(work, Effect.as(aborted(signal), undefined)))
    progress("")
    if (value === undefined) return yield* interrupted
    const { run, validated } = value
    const report = reportOf(run, validated?.verdict ?? "", asked, seconds)
    const { duration, leaders, linearizable, started, struck, wrong } = run
    const facts = { seed, servers: run.servers, started, duration, struck, leaders, wrong }
    const what = other === undefined ? {} : { target: other.name, reads: kind }
    const { details, failures, summary } = linesOf(run, validated, report)
    yield* result(
      flags.json,
      { ...what, ...facts, linearizable: linearizable.verdict, ...run.transactions && { transactions: run.transactions }, ...validated === undefined ? {} : { trace: validated }, ...report },
      [...details, ...summary, ...failures].join("\n")
    )
    // A terminal shows the end of a text, and a page its start.
    yield* writePage(flags.html, () => nemesisPicture(run, report), [...failures, ...summary, "", ...details].join("\n"))
    if (report.violations.length > 0) return yield* violated
    if (report.gaps.length > 0) return yield* undecided
  })))

const verdictWords = { ok: "linearizable", illegal: "NOT LINEARIZABLE", unknown: "undecided" } as const

const linesOf = (run: Tormented, validated: Validated | undefined, { failovers, felt, gaps, migrations, operations, violations }: Report): Record<"details" | "summary" | "failures", ReadonlyArray<string>> => {
  const seconds = (ms: number) => (ms / 1000).toFixed(1)
  const { all, answered, median, overlap, refused, slow, unknown } = operations
  const { keys, verdict } = run.linearizable
  const details = [
    table(
      ["from s", "to s", "recovered s", "fault", "detail", "observed effect"],
      run.struck.map(({ bit, evidence, from, label, name, recovered, to }) => [
        seconds(from),
        seconds(to),
        recovered === null ? "never" : seconds(recovered),
        name,
        label,
        bit ? evidence : `NO EFFECT: ${evidence}`
      ])
    ),
    "",
    ...firstViolation(run)
  ]
  const summary = [
    `${amount(run.servers.length, "server")}, ${seconds(run.duration)} s, seed ${run.seed}: `
    + `${amount(run.struck.length, "fault")}, ${amount(failovers, "failover")}`,
    `faults with an effect: ${Object.entries(felt).map(([name, times]) => `${name} ${times}`).join(", ") || "nothing"}`,
    ...migrations === undefined ? [] : [`shards moved ${amount(migrations.all, "time")}, ${migrations.underLoad} of them under load`],
    `${amount(all, "operation")}: ${grouped(answered)} completed (median ${median.toFixed(1)} ms, 99 % within ${slow.toFixed(0)} ms), `
    + `${grouped(refused)} without effect, ${grouped(unknown)} unknown (${(100 * unknown / all).toFixed(1)} %); the median operation overlapped ${amount(overlap, "other")} on its key`,
    `history: ${verdictWords[verdict]}, ${amount(keys.length, "key")}, all read again at the end`,
    ...run.reads === undefined ? [] : [`reads: ${run.reads.map(([mode, count]) => `${grouped(count)} ${mode}`).join(", ")}`],
    ...run.refused === undefined ? [] : [`locks: ${amount(run.refused, "write")} refused, because the lock was no longer held`],
    ...run.transactions === undefined ? [] : transactionLines(run.transactions),
    ...validated === undefined ? [] : [`traces: ${validated.text}`]
  ]
  const failures = [...violations.map((line) => `VIOLATED  ${line}`), ...gaps.map((line) => `TOO LITTLE  ${line}`)]
  return { details, summary, failures }
}

/** Of the keys that are not linearizable the first one is explained. */
const firstViolation = ({ history, linearizable }: Tormented): ReadonlyArray<string> => {
  for (const { key, operations, ...found } of linearizable.keys) {
    if (found.verdict !== "illegal" || found.explanation === undefined) continue
    return [explanationText(history, kv, { key, operations, explanation: found.explanation }), ""]
  }
  return []
}
