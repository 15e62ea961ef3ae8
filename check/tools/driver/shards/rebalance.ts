/** Judges the student's `rebalance` on all small inputs, and on larger random ones. */
import { isDeepStrictEqual } from "node:util"
import type { Random } from "../../support/Random.ts"
import type { Timeline } from "../service/Timeline.ts"
import { valueText } from "./shapes.ts"
import type { Sharded } from "./Sharded.ts"

type Numbers = ReadonlyArray<number>
type Problem = readonly [text: string, consequence: string]

const randomInputs = 300

const sequences = (length: number): ReadonlyArray<Numbers> =>
  length === 0 ? [[]] : sequences(length - 1).flatMap((rest) => [1, 2, 3].map((group) => [...rest, group]))

const subsets = (ids: Numbers): ReadonlyArray<Numbers> =>
  ids.reduce<ReadonlyArray<Numbers>>((all, id) => [...all, ...all.map((some) => [...some, id])], [[]])

function* inputs(random: Random): Generator<readonly [owners: Numbers, groups: Numbers]> {
  for (const length of [2, 3, 4]) {
    for (const groups of subsets([1, 2, 3, 4]).slice(1)) for (const owners of sequences(length)) yield [owners, groups]
  }
  const some = (most: number): Numbers => Array.from({ length: 1 + random.below(most) }, () => 1 + random.below(12))
  for (let left = randomInputs; left > 0; left--) {
    const old = some(5)
    const groups = new Set([...old.filter(() => random.percent(80)), ...some(6)])
    yield [Array.from({ length: 5 + random.below(8) }, () => random.of(old)), [...groups]]
  }
}

const countOf = (owners: Numbers, group: number): number => owners.filter((owner) => owner === group).length

/** A group keeps at most its share, and the larger shares go to the groups that have the most. */
const fewestMoves = (owners: Numbers, groups: Numbers): number => {
  const counts = groups.map((group) => countOf(owners, group)).sort((a, b) => b - a)
  const share = (n: number): number => Math.ceil((owners.length - n) / groups.length)
  return counts.reduce((moves, count, n) => moves - Math.min(count, share(n)), owners.length)
}

const problemOf = (owners: Numbers, groups: Numbers, result: unknown): Problem | undefined => {
  if (!Array.isArray(result) || result.length !== owners.length) {
    return [`does not return an array with ${owners.length} owners`, "Each shard needs an owner."]
  }
  const orphan = result.findIndex((owner) => !groups.includes(owner))
  if (orphan >= 0) {
    const text = `gives shard ${orphan} to group ${valueText(result[orphan])}, which is not in \`groups\``
    return [text, "No group would serve that shard."]
  }
  const sorted = groups.toSorted((a, b) => countOf(result, b) - countOf(result, a))
  const [most, least] = [sorted[0]!, sorted.at(-1)!]
  if (countOf(result, most) > countOf(result, least) + 1) {
    const text = `is uneven: group ${most} gets ${countOf(result, most)} shards, and group ${least} gets`
    return [`${text} ${countOf(result, least)}`, "The groups' numbers of shards may differ by at most 1."]
  }
  const [moves, fewest] = [owners.filter((owner, shard) => result[shard] !== owner).length, fewestMoves(owners, groups)]
  return moves > fewest
    ? [`moves ${moves} of the shards, although it needs to move ${fewest}`, "Each move pauses the clients of a shard."]
    : undefined
}

/** Blames the first wrong result in the timeline, which then has only that input's calls, and returns its consequence. */
export const judgeRebalance = ({ rebalance }: Sharded, timeline: Timeline, random: Random): string | undefined => {
  const problemAt = (owners: Numbers, groups: Numbers): Problem | undefined => {
    const results: Array<unknown> = []
    for (const order of [groups, groups.toReversed(), [...groups.slice(1), groups[0]!]]) {
      const given = [...owners]
      timeline.invoke("--", "rebalance", `[${owners.join(", ")}], [${order.join(", ")}]`, () => {
        const result = rebalance(given, [...order])
        results.push(structuredClone(result))
        timeline.effect({ text: `returns ${Array.isArray(result) ? `[${result.join(", ")}]` : valueText(result)}` })
      })
      if (!isDeepStrictEqual(given, owners)) {
        return [
          "changes its argument `owners`",
          "The previous configuration would change, which slow groups still need."
        ]
      }
      if (!isDeepStrictEqual(results[0], results.at(-1))) {
        return ["gives two results for the same owners and groups", "The controller's servers would disagree."]
      }
      const problem = problemOf(owners, order, results[0])
      if (problem !== undefined) return problem
    }
    return undefined
  }
  for (const [owners, groups] of inputs(random)) {
    timeline.events.length = 0
    const problem = problemAt(owners, groups)
    if (problem === undefined) continue
    timeline.blame({ text: problem[0], section: "controller" })
    return problem[1]
  }
  return undefined
}
