/** Real processes under torment. */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import { clockFaults } from "../../runs/nemesis/clockFaults.ts"
import { findFaketime } from "../../runs/nemesis/FaultyClocks.ts"
import { faults } from "../../runs/nemesis/Faults.ts"
import { ownFaults } from "../../runs/nemesis/MembershipFaults.ts"
import { shardedFaults } from "../../runs/nemesis/Migrations.ts"
import { torment } from "../../runs/nemesis/Nemesis.ts"
import { reportOf } from "../../runs/nemesis/Report.ts"
import { validateRun } from "../../runs/nemesis/validateRun.ts"
import { grouped } from "../../tools/support/figures.ts"
import { aborted } from "./Interrupt.ts"
import type { SuiteOptions } from "./Options.ts"
import { row } from "./Row.ts"
import { amount } from "../../tools/pages/text.ts"

const clients = { clerks: 15, plain: 3 }

const named = (...names: ReadonlyArray<string>) => faults.filter(({ name }) => names.includes(name))

/** What befalls the cluster, and what its clients do. */
const kinds = {
  members: { name: "", faults: ownFaults },
  shards: { name: ", shard migrations", faults: shardedFaults, sharded: true },
  transactions: { name: ", transactions during migrations", faults: shardedFaults, sharded: true, groups: 3, workload: "bank" },
  clocks: { name: ", clock faults", faults: [...named("kill-leader", "isolate-leader"), ...clockFaults] },
  locks: { name: ", locks with clock faults", faults: [...named("kill-leader", "stop-leader"), ...clockFaults], workload: "lock" }
} as const

/** All of them take more than the minutes that there are. */
export const nemesisKinds = ({ deep, requireTlc }: SuiteOptions): ReadonlyArray<keyof typeof kinds> =>
  deep || requireTlc ? ["members", "shards", "transactions", "clocks", "locks"] : ["members", "shards"]

/** Undecided when the torment wasn't felt, or too little of it. */
export const nemesisRow = ({ deep, onProgress, seed, signal }: SuiteOptions, kind: keyof typeof kinds) => {
  const [servers, seconds] = deep ? [5, 300] : [3, 15]
  const { faults: asked, name, ...more } = kinds[kind]
  return row("nemesis", `${servers} processes, ${seconds} s${name}`, Effect.scoped(Effect.gen(function*() {
    if (asked.some(({ clock }) => clock !== undefined) && findFaketime() === undefined) return { status: "skipped", found: "needs faketime" }
    const files = yield* FileSystem.FileSystem
    const folder = yield* files.makeTempDirectoryScoped({ prefix: "lockstep-nemesis-" })
    const found = yield* Effect.gen(function*() {
      const run = yield* torment({ servers, seconds, seed, thorough: true, faults: asked, ...clients, folder, onProgress, ...more })
      return { run, validated: yield* validateRun(run, onProgress) }
    }).pipe(Effect.raceFirst(Effect.as(aborted(signal), undefined)))
    if (found === undefined) return { status: "stopped", found: "interrupted" }
    const { run, validated } = found
    const { failovers, gaps, migrations, operations, violations } = reportOf(run, validated.verdict, asked, seconds)
    const [wrong] = [...violations, ...gaps]
    if (wrong !== undefined) {
      // A machine that is busy with other things can keep a fault from being felt: that is no fault of the servers.
      return { status: violations.length > 0 ? "failed" : "undecided", found: wrong, detail: [...violations, ...gaps].join("\n") }
    }
    const steps = typeof validated.verdict === "string" ? "no steps" : `${grouped(validated.steps)} steps`
    const moved = migrations === undefined ? "" : `${amount(migrations.underLoad, "migration")} under load, `
    return {
      status: "ran",
      found: `${amount(run.struck.length, "fault")}, ${amount(failovers, "failover")}, ${moved}${grouped(operations.all)} operations `
        + `(${grouped(operations.unknown)} unknown), ${steps} validated`
    }
  })))
}
