// Goal: the proof of migration fails for each unsafe edit, and for no harmless one. Method: the zoo's mutants.
import { describe, expect, test } from "vitest"
import { checkShardCoverage } from "../../../../../check/models/proof/coverage.ts"
import { eq, FALSE, not, number, smt } from "../../../../../check/models/proof/logic/index.ts"
import { obligationsOf, queryOf } from "../../../../../check/models/proof/obligations/index.ts"
import type { Obligation, Sources } from "../../../../../check/models/proof/obligations/index.ts"
import { attempt } from "../../../../../check/models/proof/prove.ts"
import { asTerm } from "../../../../../check/models/proof/symbolic/index.ts"
import { Untranslatable } from "../../../../../check/models/proof/tla/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { mutate } from "../../../../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../../../../check/zoo/mutants/mutants.ts"
import { inNode, inReader, randomInput } from "../code/shardRule.ts"
import { edited, read } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"

const group = "src/shards/Group.ts"

const obligationsIn = (sources: Sources, topics: RegExp): Iterable<Obligation> =>
  obligationsOf("shards", { sources, source: "code", wanted: (topic) => topics.test(topic) })

/** Each obligation of the unchanged code needs less than half of this. */
const limit = 1_000_000

/** The queries of the unchanged code, which `lockstep prove` checks. */
const unchanged = new Set([...obligationsIn(edited(), /^(migration|once) /)].map((each) => queryOf(each)))

/** The first obligation that is not proved, or the refusal. */
const failureOf = async (sources: Sources): Promise<string | undefined> => {
  try {
    for (const obligation of obligationsIn(sources, /^(migration|once) /)) {
      const query = queryOf(obligation)
      if (!unchanged.has(query) && (await attempt(solver!, query, { limit })).verdict !== "unsat")
        return obligation.name
    }
    return undefined
  } catch (error) {
    if (error instanceof Untranslatable) return `refused: ${error.message}`
    throw error
  }
}

/** These mutants harm only liveness. */
const safe = new Set(["G13b", "G13c"])

const ofGroups = mutants.filter(({ edits }) =>
  edits.some(({ file }) => /^src\/shards\/Group(Identity)?\.ts$/.test(file))
)

describe.skipIf(!solver)(`the proof of migration${withoutSolver}`, () => {
  test.each(ofGroups)("$id: $title", async ({ edits, id }) => {
    const texts = mutate(id, edits, read)
    const failure = await failureOf({ read: (path) => texts.get(path) ?? read(path) })
    console.info(`${id}: ${failure ?? "proved"}`)
    expect(failure === undefined).toBe(safe.has(id))
  })

  test.each([
    ["reuses a session's id", "next = content.opened + 1", "next = content.opened", "once Open"],
    ["does not count a lock", "isNumbered(request) ?", `request.type === "open" ?`, "LocksRaiseCounter"],
    ["resets the counter", "? next : content.opened,", "? next : 0,", "once Command / IdsAreCounted"],
    ["lowers the counter", "? next : content.opened,", "? next : content.opened - 1,", "once Command / IdsAreCounted"],
    ["reuses a token", "sessionIdAt(advanced, next)", "sessionIdAt(advanced, content.opened)", "TakesEffectOnce"],
    ["ignores an obstacle", "if (obstacle !== undefined) return Done(g, [obstacle])", "", "StopsAtObstacles"],
    ["misses a changed expiry", " || kv.ends !== advanced.ends", "", "CountsWrites"],
    ["changes the trusted joined", "opened: news.opened", "opened: content.opened", "joined is taken on trust"]
  ])("fails if Group.ts %s", async (_, from, to, where) => {
    expect(await failureOf(edited([group, from, to]))).toContain(where)
  })

  test("holds after a new comment, a renamed local and reordered statements", async () => {
    const sources = edited(
      [
        group,
        "  let { shards } = g\n  const leaving = [...g.leaving]\n",
        "  const leaving = [...g.leaving]\n  let { shards } = g\n"
      ],
      [group, "const hasWritten =", "// A comment.\n  const wrote ="],
      [group, "&& hasWritten", "&& wrote"]
    )
    expect(await failureOf(sources)).toBeUndefined()
  })

  test("has no action whose assumptions contradict each other", async () => {
    const byTopic = Map.groupBy(obligationsIn(edited(), /^(migration|once) /), ({ name }) => name.split(" / ")[0])
    expect(byTopic.size).toBeGreaterThan(12)
    for (const [topic, [first]] of byTopic) {
      const { verdict } = await attempt(solver!, queryOf({ ...first!, goal: FALSE }), { limit })
      expect(verdict, topic).not.toBe("unsat")
    }
  })

  test("reads a search as Node runs it", async () => {
    const body = "for (const x of xs) if (x > a) return x; return 9"
    const [random, rule] = [new Random(1), inReader(body)]
    for (let run = 0; run < 30; run++) {
      const input = randomInput(random)
      const isReal = eq(asTerm(rule(input)), number(inNode(body, input) as number))
      const isUnique = new Set(input.xs.filter((x) => x > input.a)).size < 2
      expect((await attempt(solver!, smt([[undefined, isReal]]).text)).verdict).toBe("sat")
      expect((await attempt(solver!, smt([[undefined, not(isReal)]]).text)).verdict).toBe(isUnique ? "unsat" : "sat")
    }
  })
})

test("an export that no theorem reads is refused", () => {
  const ids = new Set<string>()
  Array.from(obligationsOf("shards", { sources: edited(), source: "code", wanted: () => true, read: ids }))
  checkShardCoverage(edited(), ids)
  const sources = edited([group, "export const Forget", "export const Drop = (g) => g\nexport const Forget"])
  expect(() => checkShardCoverage(sources, ids)).toThrow(/^src\/shards\/Group.ts:\d+: Drop is exported, but no theorem/)
})
