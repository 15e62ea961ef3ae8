// Goal: a model gets its pins from spec/pins.json.
import { expect, test } from "vitest"
import { loadPins, modelsIn, pinsIn, raftModels, withPins } from "../../../../check/models/table/load.ts"

const spec = raftModels().find(({ name }) => name === "one-server")!
const pins = loadPins()["one-server"]!

test("a model has the pins of spec/pins.json", () => {
  expect(spec).toMatchObject({ pinned: pins.safety!, liveness: { scope: "check", ...pins.liveness! } })
})

test("a pin in the table is refused", () => {
  const { liveness, pinned, ...entry } = spec
  expect(modelsIn(JSON.stringify([entry]))).toEqual([entry])
  expect(() => modelsIn(JSON.stringify([{ ...entry, pinned }]))).toThrow(/"pinned"/)
  expect(() => modelsIn(JSON.stringify([{ ...entry, liveness }]))).toThrow(/"reads"/)
})

test("a liveness pin without an entry in the table has the scope deep", () => {
  const { liveness: _, ...without } = spec
  expect(withPins(without, pins)).toMatchObject({ liveness: { scope: "deep", ...pins.liveness! } })
})

test("malformed pins are refused in one line, with the model and the field", () => {
  expect(() => pinsIn('{"election":{"liveness":{"distinct":"two"}}}'))
    .toThrow(/^spec\/pins\.json: .*\["election"\]\["liveness"\]\["distinct"\]$/)
  expect(() => pinsIn("<<<<<<< HEAD\n{}")).toThrow(/^spec\/pins\.json: .*JSON.*$/)
})
