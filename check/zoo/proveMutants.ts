/** Fills the column `proof`. Z3 gets only the queries that a mutant changes, and the likely failures first. */
import { posix } from "node:path"
import { orRefusal } from "../models/proof/checkProof.ts"
import { helpers } from "../models/proof/code/index.ts"
import { checkTwins } from "../models/proof/concrete/index.ts"
import { explainRules } from "../models/proof/counterexample/index.ts"
import type { Solver } from "../models/proof/logic/Solver.ts"
import { obligations, queryOf } from "../models/proof/obligations/index.ts"
import type { Source, Sources } from "../models/proof/obligations/index.ts"
import { projectSources } from "../models/proof/projectSources.ts"
import { attempt, defaultLimit } from "../models/proof/prove.ts"
import { withSolvers } from "../models/proof/SolverThread.ts"
import { Untranslatable } from "../models/proof/tla/index.ts"
import { mutate } from "./mutants/Mutant.ts"
import type { Edit, Mutant } from "./mutants/Mutant.ts"
import { expectedOf } from "./ProofColumn.ts"
import type { ProofCell, ProofRow } from "./ProofColumn.ts"

/** Steps of the first attempt. A failure uses all the steps that it gets. */
const quickly = 300_000
/** A second attempt gets this many times the steps of the unmutated query. */
const margin = 5
/** Random runs in the search for a counterexample: fewer than in `lockstep prove`. */
const runs = 40

/** The topics that a bug in a module most likely breaks. This only decides the order. */
const likelyTopics: Readonly<Record<string, RegExp>> = {
  Raft: /^rule .*(Restart|RequestVoteRequest)/,
  Server: /^rule .*(RequestVoteResponse|AppendEntriesResponse)/,
  Election: /^rule .*RequestVote/,
  Replication: /^rule .*AppendEntries/,
  Commit: /^rule .*AppendEntriesResponse/,
  Snapshot: /^rule .*Snapshot/,
  Membership: /^rule .*Change/,
  Unsaved: /^tail /,
  Read: /^reads [A-Z]/,
  Vouch: /^served /,
  ReadRound: /^served /
}

/** The unmutated proof from one source. */
interface Baseline {
  readonly queries: ReadonlySet<string>
  readonly byName: ReadonlyMap<string, string>
  readonly files: ReadonlySet<string>
}

const baselineOf = (source: Source): Baseline => {
  const files = new Set<string>()
  const read = (path: string): string => {
    files.add(path)
    return projectSources.read(path)
  }
  const all = Array.from(obligations({ read }, source), (each) => [each.name, queryOf(each)] as const)
  return { queries: new Set(all.map(([, query]) => query)), byName: new Map(all), files }
}

class Prover {
  readonly #solver: Solver
  readonly #signal: AbortSignal | undefined
  readonly #baselines: Partial<Record<Source, Baseline>> = {}
  /** The steps of unmutated queries. */
  readonly #steps = new Map<string, number>()

  constructor(solver: Solver, signal: AbortSignal | undefined) {
    this.#solver = solver
    this.#signal = signal
  }

  /** `undefined` if the mutant doesn't concern the proof from this source. */
  async cellOf(mutant: Mutant, source: Source): Promise<ProofCell | undefined> {
    const own = source === "code" ? mutant.edits : mutant.spec ?? []
    const baseline = this.#baselines[source] ??= baselineOf(source)
    const isRead = own.some(({ file }) => baseline.files.has(file))
    // An unsafe mutant in a file that the proof fails to read must show as proved.
    if (own.length === 0 || (!isRead && expectedOf(mutant) === "either")) return undefined
    const texts = mutate(mutant.id, [...mutant.given?.[source] ?? [], ...own], projectSources.read)
    const sources: Sources = { read: (path) => texts.get(path) ?? projectSources.read(path) }
    const failure = await orRefusal(() => this.#firstFailure(sources, source, own, expectedOf(mutant) === "not proved"))
    if (source === "code" && typeof failure !== "string") {
      const twins = await orRefusal(() => checkTwins(sources, { trusted: helpers, seed: 0 }))
      const differing = twins instanceof Untranslatable
        ? undefined
        : twins.find(({ mismatch }) => mismatch !== undefined)
      if (differing !== undefined) return { status: "refuted", where: `${differing.name} differs from its counterpart` }
      if (twins instanceof Untranslatable && failure === undefined) return { status: "refused", where: twins.message }
    }
    if (failure === undefined) return { status: "proved", where: "" }
    const where = failure instanceof Untranslatable ? failure.message : failure
    const run = await orRefusal(() => explainRules(sources, source, this.#signal, runs))
    if (run === undefined || run instanceof Untranslatable) {
      return { status: failure instanceof Untranslatable ? "refused" : "not proved", where }
    }
    return { status: "refuted", where: run.refutes === where ? where : `${run.refutes} (the proof stops at ${where})` }
  }

  /** The name of the first obligation that Z3 doesn't prove. */
  async #firstFailure(
    sources: Sources,
    source: Source,
    edits: ReadonlyArray<Edit>,
    isUnsafe: boolean
  ): Promise<string | undefined> {
    const { byName, queries } = this.#baselines[source]!
    const isLikely = (topic: string) => edits.some(({ file }) => likelyTopics[posix.parse(file).name]?.test(topic))
    const rankOf = (topic: string) => isLikely(topic) ? 0 : topic.startsWith("rule ") ? 1 : 2
    for (const rank of [0, 1, 2]) {
      const hard: Array<{ readonly name: string; readonly query: string; readonly limit: number }> = []
      for (const obligation of obligations(sources, source, (topic) => rankOf(topic) === rank)) {
        const [name, query] = [obligation.name, queryOf(obligation)]
        if (queries.has(query)) continue
        const { verdict } = await attempt(this.#solver, query, { limit: isUnsafe ? quickly : defaultLimit })
        if (verdict === "unsat") continue
        if (verdict === "sat" || !isUnsafe) return name
        const limit = margin * await this.#stepsOf(byName.get(name))
        if (limit <= quickly) return name
        hard.push({ name, query, limit })
      }
      for (const { limit, name, query } of hard.sort((a, b) => a.limit - b.limit)) {
        if ((await attempt(this.#solver, query, { limit })).verdict !== "unsat") return name
      }
    }
    return undefined
  }

  /** An obligation that only the mutant has counts as one that takes all of a first attempt. */
  async #stepsOf(query: string | undefined): Promise<number> {
    if (query === undefined) return quickly
    if (!this.#steps.has(query)) this.#steps.set(query, (await attempt(this.#solver, query)).steps)
    return this.#steps.get(query)!
  }
}

export interface ProofColumnOptions {
  /** Includes the mutants of which the column expects nothing. */
  readonly all: boolean
  readonly signal?: AbortSignal
  readonly onProgress?: (line: string) => void
  readonly onRow?: (row: ProofRow) => void
}

/** An interrupted run returns the finished rows. Rejects with `SolverMissing` if Z3 isn't installed. */
export const proveMutants = async (
  mutants: ReadonlyArray<Mutant>,
  { all, onProgress, onRow, signal }: ProofColumnOptions
): Promise<ReadonlyArray<ProofRow>> => {
  const wanted = mutants.filter((mutant) => all || expectedOf(mutant) !== "either")
  const rows: Array<ProofRow> = []
  await withSolvers(1, signal, async ([solver]) => {
    const prover = new Prover(solver!, signal)
    for (const [n, mutant] of wanted.entries()) {
      onProgress?.(`${n} of ${wanted.length}: ${mutant.id}`)
      const [spec, code] = [await prover.cellOf(mutant, "spec"), await prover.cellOf(mutant, "code")]
      if (spec === undefined && code === undefined) continue
      rows.push({ id: mutant.id, expected: expectedOf(mutant), ...spec && { spec }, ...code && { code } })
      onRow?.(rows.at(-1)!)
    }
  }).catch((error: unknown) => {
    if (signal?.aborted !== true) throw error
  })
  return rows
}
