// Goal: a cut is accepted exactly if a cluster that is restored from it has each shard once. Method: cuts of random
// histories, from one moment or from several; the oracle counts the copies and runs the migrations to their end.
import { expect, test } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { Config } from "../../../../src/shards/Configs.ts"
import { awaited, hasArrived } from "../../../../src/shards/Group.ts"
import { placementOf, whyMissing, whyNotWhole } from "../../../../src/shell/backup/cutCompleteness.ts"
import { mixedStates, randomHistory, received, reconfigured, shards, withSomeLost } from "./shardHistory.ts"
import type { States } from "./shardHistory.ts"

const isAccepted = (configs: ReadonlyArray<Config>, states: States): boolean =>
  whyNotWhole(configs, new Map([...states].map(([group, state]) => [group, placementOf(state, group)]))) === undefined

/** The copies that are served or will be: a frozen copy counts until it has arrived, and so does one yet to be created. */
const liveCopies = (configs: ReadonlyArray<Config>, states: States, shard: number): number =>
  [...states].flatMap(([group, state]) => [
    Table.get(state.shards, shard) !== undefined,
    state.config.num === 0 && configs[0]?.holder[shard - 1] === group,
    ...state.leaving.map(({ dest, num, shard: frozen }) =>
      frozen === shard && states.has(dest) && !hasArrived(states.get(dest)!, dest, shard, num)
    )
  ]).filter(Boolean).length

const finishes = (configs: ReadonlyArray<Config>, cut: States): boolean => {
  const states = new Map(cut)
  for (let round = 0; round <= configs.length * cut.size; round++) {
    for (const [group, state] of states) {
      states.set(group, reconfigured(state, group, configs))
      for (const l of state.leaving) if (states.has(l.dest)) states.set(l.dest, received(states.get(l.dest)!, l))
    }
  }
  return [...states].every(([group, state]) =>
    state.config.num === configs.length && awaited(state, group).length === 0
  )
}

const isWhole = (configs: ReadonlyArray<Config>, states: States): boolean =>
  (configs.length === 0 || shards.every((shard) => liveCopies(configs, states, shard) === 1))
  && (configs.at(-1)?.groups ?? []).every((group) => states.has(group))
  && finishes(configs, states)

test("the cut at any single moment of a history is complete", () => {
  const random = new Random(1)
  const moments = Array.from({ length: 50 }, () => randomHistory(random, 60)).flat()
  expect(moments.filter(({ configs, states }) => !isAccepted(configs, states))).toEqual([])
})

test.each(["groups of several moments", "lost groups"])(
  "a cut with %s is accepted exactly if it is complete",
  (kind) => {
    const random = new Random(2)
    const verdicts = { true: 0, false: 0 }
    for (let run = 0; run < 200; run++) {
      const history = randomHistory(random, 20 + random.below(80)).slice(-20)
      for (let n = 0; n < 10; n++) {
        const { configs, states } = random.of(history)
        const cut = kind === "lost groups" ? withSomeLost(random, states) : mixedStates(random, history)
        const whole = isWhole(configs, cut)
        expect(isAccepted(configs, cut), `run ${run}, cut ${n}`).toBe(whole)
        verdicts[`${whole}`]++
      }
    }
    expect(Math.min(verdicts.true, verdicts.false)).toBeGreaterThan(200)
  }
)

test("a cut needs a member without shards, and the last holder after all groups have left", () => {
  expect(whyMissing([{ num: 1, groups: [1, 2], holder: [1] }], [1])).toMatch(/^group 2 is missing/)
  expect(whyMissing([{ num: 1, groups: [], holder: [3] }], [1])).toMatch(/^group 3 is missing/)
  expect(whyMissing([{ num: 1, groups: [1], holder: [1, null] }], [1])).toBeUndefined()
})

test.each([
  ["this migration", { shard: 1, num: 4 }, true],
  ["an earlier migration of the shard", { shard: 1, num: 2 }, false],
  ["another shard", { shard: 2, num: 4 }, false]
])("a shard in flight counts only by its own frozen copy: the source keeps that of %s", (_, kept, isKept) => {
  const configs = [1, 2, 1, 2].map((group, n): Config => ({ num: n + 1, groups: [1, 2], holder: [group, group] }))
  const placements = new Map([
    [1, { config: 4, awaits: [], leaving: [kept] }],
    [2, {
      config: 4,
      awaits: [1],
      leaving: []
    }]
  ])
  expect(whyNotWhole(configs, placements) === undefined).toBe(isKept)
})
