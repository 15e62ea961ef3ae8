// Goal: a model gets its pins from spec/pins.json, or else from its own entry in the table.
import { expect, test } from "vitest"
import { loadPins, modelsIn, pinsIn, raftModels, withPins } from "../../../../check/models/table/load.ts"

const spec = raftModels().find(({ name }) => name === "one-server")!
const pins = loadPins()["one-server"]!

test("a model has the pins of spec/pins.json", () => {
  expect(spec).toMatchObject({ pinned: pins.safety!, liveness: { scope: "check", ...pins.liveness! } })
})

test("a pin in the table is still read, unless spec/pins.json has one", () => {
  const entry = { ...spec, pinned: { ...pins.safety, distinct: 7 }, liveness: { scope: "check", distinct: 8 } }
  const [read] = modelsIn(JSON.stringify([entry]))
  expect(withPins(read!)).toEqual(entry)
  expect(withPins(read!, pins)).toEqual(spec)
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
