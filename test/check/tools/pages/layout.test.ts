// The geometry of a page, without a browser: every character is 7 pixels wide.
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { cycleLayout } from "../../../../check/tools/pages/browser/CycleLayout.ts"
import type { Box, Place } from "../../../../check/tools/pages/browser/CycleLayout.ts"
import { circleDrawing } from "../../../../check/tools/pages/browser/CycleScene.ts"
import { laneDepth, laneLabels } from "../../../../check/tools/pages/browser/Labels.ts"
import type { Measure } from "../../../../check/tools/pages/browser/Labels.ts"
import type { Bar, Scene } from "../../../../check/tools/pages/browser/Scene.ts"
import { timeTicks } from "../../../../check/tools/pages/browser/TimeAxis.ts"
import { gutter, Viewport } from "../../../../check/tools/pages/browser/Viewport.ts"
import type { CircleSheet, Clock } from "../../../../check/tools/pages/Picture.ts"
import { sheetOf } from "../../../../check/tools/transactions/picture.ts"
import { transactionsOf } from "../../../../check/tools/transactions/input/Transaction.ts"
import { verifyTransactions } from "../../../../check/tools/transactions/verifyTransactions.ts"
import { fromNotation } from "../transactions/historyNotation.ts"

const widthOf = (text: string): number => 7 * text.length

const portOf = (scene: Scene, width: number): Viewport => {
  const port = new Viewport(scene)
  port.resize(width, 500)
  port.fit()
  return port
}

const sheetFor = (history: string): CircleSheet =>
  sheetOf(verifyTransactions(transactionsOf(fromNotation(history))).anomalies.find(({ steps }) => steps.length > 0)!)

const overlap = (a: Box, b: Box): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height

const touches = ({ height, width, x, y }: Box, place: Place): boolean =>
  place.x > x && place.x < x + width && (place.y === y || place.y === y + height)

const filler = Array.from({ length: 30 }, (_, n) => `w other${n} 1`).join(", ")

describe.each<readonly [string, string, ReadonlyArray<string>]>([
  ["write skew", "r x nil, w y 1\nr y nil, w x 2", ["r x nil (rw) w x 2", "r y nil (rw) w y 1"]],
  ["a long transaction", `r x 1, r y nil\n${filler}, w y 2, w x 1`, ["r y nil (rw) w y 2", "w x 1 (wr) r x 1"]],
  [
    "a write cycle",
    "append x 1, append y 2\nappend x 3, append y 4\nr x [1 3], r y [4 2]",
    ["append x 1 (ww) append x 3", "append y 4 (ww) append y 2"]
  ],
  ["a stale read", "w x 1\n> r x nil", ["frame (real time) frame", "r x nil (rw) w x 1"]],
  [
    "a long fork",
    "w x 1\nw y 2\nr x 1, r y nil\nr x nil, r y 2",
    ["r x nil (rw) w x 1", "r y nil (rw) w y 2", "w x 1 (wr) r x 1", "w y 2 (wr) r y 2"]
  ]
])("the cycle of %s", (_, history, expected) => {
  const layoutAt = (width: number) => cycleLayout(portOf(circleDrawing(sheetFor(history)).scene, width), widthOf)

  test("has labelled arrows between the correct steps", () => {
    const { arrows, transactions } = layoutAt(1200)
    const steps = transactions.flatMap((transaction) => transaction.steps)
    const at = (place: Place): string => steps.find((step) => touches(step, place))?.text ?? "frame"
    expect(arrows.map(({ label, line }) => `${at(line[0])} (${label.text}) ${at(line[3])}`).toSorted())
      .toEqual(expected)
  })

  test.each([380, 1200])("shows all its steps at %i pixels, and no label covers anything", (width) => {
    const { arrows, transactions } = layoutAt(width)
    const [labels, steps] = [arrows.map(({ label }) => label), transactions.flatMap((each) => each.steps)]
    const boxes = [...labels, ...steps]
    expect(boxes.filter((a) => boxes.some((b) => a !== b && overlap(a, b)))).toEqual([])
    expect(labels.filter((label) => transactions.some(({ frame }) => overlap(label, frame)))).toEqual([])
    expect(steps.filter((step) => step.x < gutter || step.x + step.width > width)).toEqual([])
  })
})

describe("the time axis", () => {
  const { scene } = circleDrawing(sheetFor("w x 1\n> r x nil"))
  const portAt = (times: ReadonlyArray<number>): Viewport =>
    portOf({ ...scene, times: Float64Array.from(times), columns: times.length }, 1000)
  const textsOf = (times: ReadonlyArray<number>, clock: Clock): ReadonlyArray<string> =>
    timeTicks(portAt(times), clock, gutter, widthOf).map(({ text }) => text)

  test("has round times since the start", () => {
    const start = 1_700_000_000_000_123
    const texts = textsOf([start, start + 1_037_411, start + 2_071_903], { unit: "microsecond", start })
    expect(texts).toEqual(expect.arrayContaining(["0 s", "1 s", "2 s"]))
    expect(texts.filter((text) => !/^\d(?:\.\d\d?)? s$/.test(text))).toEqual([])
    expect(textsOf([0, 1, 2, 3], { unit: "event", start: 0 })).toEqual(["+0", "+1", "+2", "+3"])
  })

  test("has labels that never overlap, each between the columns around its time", () => {
    let seed = 977
    const below = (n: number): number => (seed = seed * 48_271 % 2_147_483_647) % n
    for (let round = 0; round < 200; round++) {
      let time = below(10 ** below(10))
      const times = Array.from({ length: 2 + below(300) }, () => time += below(10 ** (1 + below(7))))
      const port = portAt(times)
      port.isByTime = below(2) === 0
      port.zoom(1 + below(4))
      const ticks = timeTicks(port, { unit: "tick", start: 0 }, gutter, widthOf)
      expect(ticks.length).toBeGreaterThan(0)
      for (const [n, { text, x }] of ticks.entries()) {
        expect(x + widthOf(text)).toBeLessThan(ticks[n + 1]?.x ?? port.width)
        const named = Number(text.replaceAll(",", ""))
        expect(port.xOf(times.findLastIndex((t) => t < named))).toBeLessThanOrEqual(x + 1e-6)
        expect(port.xOf(times.findIndex((t) => t >= named))).toBeGreaterThanOrEqual(x - 1e-6)
      }
    }
  })
})

describe.each([380, 700, 1400])("the labels of bars at %i pixels", (width) => {
  const measure: Measure = (text, isSmall) => (isSmall ? 6 : 7) * text.length
  let seed = width
  const below = (n: number): number => (seed = seed * 48_271 % 2_147_483_647) % n
  // The first lane has four adjacent operations of the core. Some bars overlap.
  const lanes = Array.from({ length: 4 }, (_, lane) => {
    let end = 1
    return Array.from({ length: 20 }, (_, n): Bar => {
      const from = end + below(4) - 1
      const to = end = from + 1 + below(below(4) === 0 ? 30 : 2)
      const label = `write({"id":${n},${'"a":[1,2],'.repeat(below(9))}"b":"${"x".repeat(below(60))}"})`
      const mark = lane === 0 && n >= 8 && n < 12 ? "core" : "none"
      return { item: 20 * lane + n, lane, from, to, drawnTo: to, label, look: "change", mark }
    })
  })
  const bars = lanes.flat()
  const port = new Viewport({
    ...circleDrawing(sheetFor("w x 1\n> r x nil")).scene,
    lanes: lanes.map(() => ({ name: "", hint: "" })),
    bars,
    columns: Math.max(...bars.map(({ to }) => to)),
    laneHeight: 48,
    spareLines: 3
  })
  port.depthOf = (lane) => laneDepth(port, lanes[lane]!, measure)
  port.resize(width, 400)

  test("are whole, in view, in their lanes and joined to their bars, and the core has all of its", () => {
    let [inside, outside] = [0, 0]
    for (let round = 0; round < 200; round++) {
      port.fit()
      port.zoom(1 + below(10) ** 2)
      port.centre(below(port.scene.columns))
      port.pan(0, -below(100))
      const labels = lanes.flatMap((lane) => laneLabels(port, lane, measure))
      expect(labels.filter((a) => labels.some((b) => a !== b && overlap(a, { ...b, y: b.y + 0.1, height: 9 }))))
        .toEqual([])
      for (const { bar, height, isSmall, lines, stem, x, y } of labels) {
        const [from, to] = port.edgesOf(bar)
        const right = x + Math.max(...lines.map((line) => measure(line, isSmall)))
        expect(lines.join("")).toBe((bar.mark === "core" ? "◆ " : "") + bar.label)
        expect([port.laneAt(y + 0.1), port.laneAt(y + height - 0.1)]).toEqual([bar.lane, bar.lane])
        expect(x >= gutter && right <= width).toBe(true)
        expect(stem === undefined ? x >= from && right <= to : stem >= from && stem <= to).toBe(true)
        if (bar.mark === "none") expect(x).toBeGreaterThanOrEqual(from)
        if (stem === undefined) inside++
        else outside++
      }
      const core = bars.filter((bar) => {
        const [from, to] = port.edgesOf(bar)
        return bar.mark === "core" && to > gutter + 1 && from < width - 1
      })
      expect(labels.map(({ bar }) => bar)).toEqual(expect.arrayContaining(core))
    }
    expect(Math.min(inside, outside)).toBeGreaterThan(20)
  })
})

test.for([390, 700, 1280])("at %i pixels, a step has a label that fits, and that no other step has", async (width) => {
  const field = fc.constantFrom("0".repeat(30), "0", "1", " ", "😀")
  const text = fc.array(field, { minLength: 1, maxLength: 6 }).map((parts) => parts.join(""))
  const texts = fc.uniqueArray(text, { minLength: 4, maxLength: 30 })
  await fc.assert(
    fc.property(texts, ([x, y, a, b, ...others]) => {
      const more = others.map((key) => ["w", key, key])
      const transactions = [[["r", x, null], ...more, ["w", y, a]], [["r", y, null], ["w", x, b]]]
        .map((operations, client) => ({ client, call: 0, return: 1, operations }))
      const sheet = sheetOf(verifyTransactions(transactions, "serializable").anomalies[0])
      const boxes = cycleLayout(portOf(circleDrawing(sheet).scene, width), widthOf).transactions
        .flatMap(({ steps }) => steps)
      const labels = boxes.map((box) => box.text).filter((label) => !/^\+\d+$/.test(label))
      expect(new Set(labels).size).toBe(labels.length)
      expect(labels.filter((label) => !/^[rw] \S/.test(label) || !label.isWellFormed())).toEqual([])
      expect(boxes.filter((box) => box.isJoined)).toHaveLength(4)
      expect(boxes.filter((box) => box.x + box.width > width || box.width < widthOf(box.text))).toEqual([])
    }),
    { numRuns: 200 }
  )
})
