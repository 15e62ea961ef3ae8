/** The outcome of `lockstep prove`: plain data for `--json`, and its text. */
import { amount, grouped, seconds, table, wrap } from "../../tools/pages/text.ts"
import { nameIn } from "./code/index.ts"
import { counterexampleText } from "./counterexample/index.ts"
import type { Counterexample } from "./counterexample/index.ts"
import type { Source } from "./obligations/index.ts"
import { mostExhausted } from "./prove.ts"
import type { Uncovered } from "./uncovered.ts"
import { unprovedRules } from "./unproved.ts"
import type { ObligationResult, Verdict } from "./Verdict.ts"

export interface ProofReport {
  /** `refuted` needs a counterexample that was checked, or an input on which a trusted function differs. */
  readonly verdict: Verdict
  /** Only some obligations were selected, so `proved` says nothing of the properties. */
  readonly partial: boolean
  readonly interrupted: boolean
  readonly sources: ReadonlyArray<Source>
  readonly solver: string
  readonly seed: number
  readonly limit: number
  readonly obligations: ReadonlyArray<ObligationResult>
  /** The obligations that were not tried, because others of their theorem had used up their steps. Absent if none. */
  readonly skipped?: ReadonlyArray<Pick<ObligationResult, "name" | "source">>
  /** Input that could not be translated, with its file and line. */
  readonly refusals: ReadonlyArray<string>
  /** The tests of the code's trusted functions against their TLA+ counterparts. */
  readonly trusted: ReadonlyArray<{ readonly name: string; readonly cases: number; readonly mismatch?: string }>
  /** The code of the store that the proof does not read. Present if obligations of sessions were proved of the code. */
  readonly uncovered?: Uncovered
  readonly counterexamples: ReadonlyArray<{ readonly source: Source; readonly counterexample: Counterexample }>
  readonly seconds: number
}

const directories = { spec: "spec", code: "src/raft" } as const
const width = 100
const mostListed = 20

const paragraph = (text: string): string => wrap(text.split(" "), width).join("\n")

const unproved = ({ obligations }: ProofReport) => obligations.filter(({ verdict }) => verdict !== "proved")

/** A line for each thing that prevents a proof, the most certain first. */
export const obstaclesOf = (report: ProofReport): ReadonlyArray<string> => [
  ...report.trusted.flatMap(({ mismatch, name }) =>
    mismatch === undefined ? [] : [`refuted (code): ${name} differs from its TLA+ counterpart`]
  ),
  ...report.counterexamples.map(({ counterexample, source }) => `refuted (${source}): ${counterexample.refutes}`),
  ...report.refusals.map((message) => `refused: ${message}`),
  ...unproved(report).map(({ answer, name, source, steps }) =>
    `not proved (${source}): ${name}: ${answer} after ${amount(steps, "step")}`
  )
]

const skippedText = ({ skipped = [] }: ProofReport): string =>
  [...Map.groupBy(skipped, ({ name, source }) => `(${source}): ${name.split(" ")[0]}`)]
    .map(([theorem, { length }]) =>
      `not tried ${theorem}: ${amount(length, "obligation")}, after ${mostExhausted} others had used up their steps`
    ).join("\n")

const groupTable = ({ obligations }: ProofReport): string =>
  table(
    ["obligations", "source", "number", "proved", "most steps"],
    [...Map.groupBy(obligations, ({ group, source }) => `${group} ${source}`).values()].map((rows) => [
      rows[0]!.group,
      rows[0]!.source,
      grouped(rows.length),
      grouped(rows.filter(({ verdict }) => verdict === "proved").length),
      grouped(Math.max(...rows.map(({ steps }) => steps)))
    ])
  )

/** The further theorems, by the group of their obligations. */
const theorems: Readonly<Record<string, string>> = {
  served: "ServedReadsAreFresh holds: the index of a confirmed round of reads, at a leader or a follower, covers every "
    + "entry that was committed when the round began, if the server matches replies to rounds as spec/proof/Served.tla "
    + "assumes.",
  fold: "SnapshotIsFold holds: a snapshot is the image of the committed log up to its index, if TakeSnapshot gets the "
    + "image of the applied log.",
  validity: "Validity holds: a client has submitted each command in a log, and a request appends its commands once, "
    + "in order.",
  tail: "These theorems also hold if leaders send entries while they save them, and a crash loses those entries, as "
    + "spec/proof/Tails.tla describes.",
  lease: "LeasesAreFresh holds: while a leader has a lease, no later term has a leader, so a read at its commit index "
    + "is fresh, if clocks and timers behave as spec/proof/Leases.tla assumes.",
  sessions: "The rule of sessions executes each command at most once, for any log.",
  migration: "Shard migration is safe for any number of groups, shards, configurations and chunks: at most one log "
    + "serves a shard, with the content and the replies of a store that never moves it, and deleting the source's "
    + "copy loses nothing, if the chunks add up to their shard and the server keeps the other assumptions of "
    + "spec/proof/Migration.tla.",
  once: "A command takes effect at most once, however often its shard migrates.",
  atomicity:
    "A committed transaction is one step of an ideal map, at which all its comparisons hold. Each operation on one "
    + "shard is one step too, and a read of several shards whose versions have not changed sees that map at one moment. "
    + "A transaction that aborts changes nothing, and its caller is told the truth. All this holds if the server and "
    + "the client keep the assumptions of spec/proof/Atomicity.tla. Listings are not covered, and a Redis command of "
    + "several operations, such as DEL a b, is not atomic outside a transaction."
}

/** One item for each file, with the names in it. */
const byFile = (ids: ReadonlyArray<string>): string =>
  [...Map.groupBy(ids.map((id) => id.split(":")), ([file]) => file)]
    .map(([file, rows]) => `${file} (${rows.map(([, name]) => name).join(", ")})`).join(", ")

const edgesOfSessions = ({ around, others, trusted }: Uncovered): ReadonlyArray<string> => [
  "The obligations of sessions read mapMachine.apply, which an unsharded store serves. "
  + `The proved code of the store trusts ${byFile(trusted)}.`,
  `Not covered, around the rule of sessions: ${byFile(around)}.`,
  `Nor are ${amount(others.length, "other definition")} of src/kv and src/shards covered, which --json lists.`
]

const claim = ({ obligations, sources, trusted }: ProofReport): ReadonlyArray<string> => [
  "ElectionSafety, LogMatching, LeaderCompleteness and StateMachineSafety hold of the rules in "
  + `${sources.map((source) => directories[source]).join(" and in ")}, for any number of servers, terms, entries and `
  + "membership changes, whatever the network loses, repeats or reorders.",
  ...[...new Set(obligations.map(({ group }) => group))].flatMap((group) => theorems[group] ?? []),
  "Trusted: Z3, the translation, the axioms of spec/proof, and the induction that joins the obligations."
  + (trusted.length === 0 ? "" : ` ${amount(trusted.length, "function")} of src/raft are not proved, but agree with `
    + `their TLA+ counterparts in ${amount(trusted.reduce((sum, { cases }) => sum + cases, 0), "test")}, `
    + "which go beyond every number in their text."),
  `Not covered: ${Object.entries(unprovedRules).map(([id, what]) => `${what} (${nameIn(id)})`).join(", ")}, liveness, `
  + "the map's operations, scans, Rebalance, disks, and the code around the rules. No tool joins the theorems of Raft, "
  + "migration and transactions. docs/check/proof.md states all assumptions."
]

const conclusion = (report: ProofReport, isPinning: boolean): ReadonlyArray<string> => {
  if (report.verdict === "refuted") {
    return ["The proof is wrong for these rules. That need not make them unsafe: a safe change may need a new proof."]
  }
  if (report.interrupted) return ["The run was interrupted, and establishes no property."]
  if (report.verdict === "undecided") {
    return [
      "No property is established, and no counterexample was found. An obligation is sat if it is false of some state, "
      + "which need not be reachable, and unknown if Z3 gave up. `lockstep explore` searches the models for a real run."
    ]
  }
  if (!report.partial) return claim(report)
  return isPinning
    ? ["This run has proved the parts whose pins were stale. The other parts have not changed."]
    : ["This run is partial: it proves the selected obligations, and no property."]
}

/** `isPinning`: the run has selected the parts with stale pins. */
export const reportText = (report: ProofReport, isPinning: boolean = false): string => {
  const { counterexamples, limit, obligations, partial, seed, solver, trusted, verdict } = report
  const obstacles = obstaclesOf(report)
  const more = obstacles.length > mostListed ? [`and ${obstacles.length - mostListed} more, which --json lists`] : []
  const proved = obligations.length - unproved(report).length
  return [
    obligations.length === 0 ? "" : groupTable(report),
    [...obstacles.slice(0, mostListed), ...more].join("\n"),
    skippedText(report),
    ...trusted.map(({ mismatch }) => mismatch ?? ""),
    ...counterexamples.map(({ counterexample }) => counterexampleText(counterexample)),
    [
      `${verdict === "proved" ? verdict : verdict.toUpperCase()}${partial ? " (partial)" : ""}: `
      + `${grouped(proved)} of ${amount(obligations.length + (report.skipped?.length ?? 0), "obligation")} proved in ${
        seconds(report.seconds)
      } `
      + `(${solver}, seed ${seed}, limit ${grouped(limit)})`,
      ...conclusion(report, isPinning).map(paragraph)
    ].join("\n"),
    report.uncovered === undefined ? "" : edgesOfSessions(report.uncovered).map(paragraph).join("\n")
  ].filter((part) => part !== "").join("\n\n")
}
