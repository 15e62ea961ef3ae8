import { describe, expect, it } from "vitest"
import type { RaftMoment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { historyBarsOf } from "../../../check/playground/page/stage/historyBars.ts"
import type { Bar } from "../../../check/playground/page/stage/historyBars.ts"
import { paragraphsOf } from "./paragraphs.ts"
import type { Played } from "./paragraphs.ts"

const [correct, stale, challenge] = ["14a-linearizability", "14b-not-linearizable", "14c-blue-then-red"]
  .map((id) => paragraphsOf<RaftMoment>(id))

const barsAt = ({ engine, m }: Played<RaftMoment>): ReadonlyArray<Bar> =>
  historyBarsOf(engine, m).lanes.flatMap(({ bars }) => bars)

const nameOf = ({ operation: { op, output, value } }: Bar): string => `${op} ${String(value ?? output)}`

describe("the clients' timeline", () => {
  it("puts a bar left of another only if its operation returned before the other began", () => {
    for (const bars of [...correct!, ...stale!, ...challenge!].map(barsAt)) {
      for (const a of bars) {
        expect(a.to).toBeGreaterThan(a.from)
        for (const b of bars) expect(a.to < b.from).toBe((a.operation.return ?? Infinity) < b.operation.call)
      }
    }
  })

  it("has the stars inside their bars, in the order that the lesson reads out", () => {
    const paragraph = correct![5]!
    const bars = barsAt(paragraph).toSorted((a, b) => a.star! - b.star!)
    expect(bars.map(({ from, star, to }) => from < star! && star! < to)).toEqual([true, true, true, true])
    expect(paragraph.text).toContain(`the stars say: ${bars.map(nameOf).join(", ")}.`)
  })

  it("has no star in a history that is not linearizable, and marks the reads that cause this", () => {
    const ends = [stale!, challenge!].map((paragraphs) => barsAt(paragraphs.at(-1)!))
    expect(ends.flat().filter(({ star }) => star !== undefined)).toEqual([])
    expect(ends.map((bars) => bars.filter(({ isInConflict }) => isInConflict).map(nameOf)))
      .toEqual([["get red"], ["get blue", "get red"]])
  })

  it("gives a client a second lane for operations that overlap", () => {
    const { engine, m } = correct![1]!
    const { lanes } = historyBarsOf(engine, engine.step(m, "client 1 get colour at s1").at(-1)!)
    expect(lanes.map(({ bars, client }) => [client, bars.length])).toEqual([["client 1", 2], ["client 1", 1]])
  })
})
