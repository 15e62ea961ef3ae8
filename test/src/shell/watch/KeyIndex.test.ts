import { expect, it } from "vitest"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { written } from "../../../../src/kv/Map.ts"
import type { Data, Said } from "../../../../src/kv/Map.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { KeyIndex } from "../../../../src/shell/watch/KeyIndex.ts"
import type { Task } from "../../../../src/shell/watch/Worker.ts"
import { long } from "../../../support/long.ts"
import { many } from "./FakeReplica.ts"

const finish = <A>(task: Task<A>, between: () => void = () => {}): A => {
  for (;; between()) {
    const step = task.next()
    if (step.done === true) return step.value
  }
}

const under = (data: Data, prefixes: ReadonlyArray<string>): string =>
  [...Table.walk(data)].filter(([key]) => prefixes.some((prefix) => key.startsWith(prefix))).map(String)
    .toSorted().join(" ")

/** Both have the same hash. */
const colliding = ["costarring", "liquid"]

it.each([[12, 400], [600, 200], [24_000, 24]])(
  "finds what a scan finds, in any version of a table of up to %i keys, while an update runs",
  long,
  (range, steps) => {
    const [chance, index] = [new Chance(range), new KeyIndex()]
    const keyOf = (n: number): string => colliding[n] ?? `k${n}`.padEnd(n % 3 * 20, "\xff")
    const versions: Array<Data> = [Table.empty]
    for (let step = 0; step < steps; step++) {
      const deletes = step % 12 < 6 ? 10 : 95
      const write = (): Said => [keyOf(chance.below(range)), chance.percent(deletes) ? null : `${step}`]
      versions.push(written(versions.at(-1)!, Array.from({ length: step % 2 === 0 ? range : 3 }, write)))
      const update = index.update(versions.at(-1)!)
      const prefixes = ["c", "li", `k${chance.below(100)}`, `k${chance.below(12)}`].slice(0, 3 + chance.below(2))
      for (const data of [versions.at(-1)!, chance.percent(25) ? chance.pick(versions) : versions.at(-2)!])
        expect(under(finish(index.select(data, prefixes), () => update.next()), prefixes)).toBe(under(data, prefixes))
    }
  }
)

it("selects only the keys of a sparse prefix, and sorts nothing again after a write", () => {
  const [index, data] = [new KeyIndex(), written(Table.empty, [...many("k", 40_000, "v"), ...many("k2/", 9, "v")])]
  finish(index.update(data))
  let steps = 0
  expect(finish(index.select(written(data, [["k2/new", "v"]]), ["k2/"]), () => steps++).size).toBe(10)
  expect(steps).toBeLessThan(2)
})
