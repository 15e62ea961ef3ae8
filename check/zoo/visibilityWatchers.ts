/** Plausible bugs in the checker of monotonic atomic view, read atomic and causal consistency. See Negatives.ts. */
import type { Watcher } from "./mutants/Mutant.ts"

/** `file` is below check/tools/transactions. */
const bug = (
  id: string,
  title: string,
  noticedBy: string,
  [file, from, to]: readonly [string, string, string]
): Watcher => ({
  id,
  title,
  edits: [{ file: `check/tools/transactions/${file}.ts`, from, to }],
  noticedBy: `transactions: ${noticedBy}`,
  needsTlc: false,
  scope: "deep"
})

export const visibilityWatchers: ReadonlyArray<Watcher> = [
  bug("WV1", "a read of a list observes only the writer of its last element", "random, lists", [
    "visibility/direct",
    "walkers[v] !== t; v = chains.before[v]!",
    "walkers[v] !== t; v = NONE"
  ]),
  bug("WV2", "a read after an own append observes nothing", "random, lists", [
    "visibility/Obligations",
    "!isList && sources[r] === t",
    "sources[r] === t"
  ]),
  bug("WV3", "the order of appends counts as a cause", "random, lists", [
    "visibility/causes",
    "emit(lists + v, makerOf(placement, v), ON)",
    `emit(lists + v, makerOf(placement, v), ON)
      const earlier = makerOf(placement, chains.before[v]!)
      if (earlier !== NONE && earlier !== makerOf(placement, v)) emit(makerOf(placement, v), earlier, WR)`
  ]),
  bug("WV4", "an inferred order of writes counts as a cause", "random, registers", [
    "visibility/decideVisibility",
    `if (isolation === "causal") seeCauses(placement, accesses, causes(), obligations)`,
    `if (isolation === "causal") {
    seeObserved(placement, accesses, true, obligations)
    graph = union(causes(), inferredGraph(placement, obligations))
    seeCauses(placement, accesses, causes(), obligations)
  }`
  ]),
  bug("WV5", "a read must see its process's write of unknown outcome", "random, casual registers", [
    "visibility/direct",
    "if (history.outcomes.at(t) !== COMMITTED) continue",
    ""
  ]),
  bug("WV6", "each reader is judged alone", "random, registers", [
    "visibility/decideVisibility",
    "if (obligations.length === 0) return undefined",
    `const all = Array.from({ length: obligations.length }, (_, n) => obligations.at(n))
  const isWrongAlone = Map.groupBy(all, ({ read }) => owners[read]).values().some((ofReader) => {
    const alone = new Obligations(placement)
    for (const { read, write } of ofReader) alone.add(read, write)
    return sortAfter(causes(), inferredGraph(placement, alone), history.returns.whole().keys(), patience).isCyclic
  })
  if (!isWrongAlone) return undefined`
  ]),
  bug("WV7", "writes of a register commit in the order of the file", "random, registers", [
    "visibility/Obligations",
    ": source === NONE",
    ": source < write"
  ]),
  bug("WV8", "each reader walks all keys of a huge writer", "the work for a huge writer", [
    "visibility/direct",
    "const FEW_KEYS = 16",
    "const FEW_KEYS = Infinity"
  ]),
  bug("WV9", "the three levels are only other names of read committed", "random, registers", [
    "decide/Decisions",
    `if (committed !== "ok") return committed`,
    `if (committed !== "ok" || isOfVisibility(level)) return committed`
  ]),
  bug("WV10", "a non-repeatable read refutes monotonic atomic view without a check", "random, registers", [
    "decide/Decisions",
    "this.#faults.some(({ breaks }) => includes(level, breaks))",
    "this.#faults.some(({ breaks }) => includes(level, breaks) || isOfVisibility(level))"
  ])
]
