// Goal: custom bounds apply to the code and the specification alike, and impossible bounds are refused.
// Method: set each bound to its current value, change one at a time, and compare some custom models with TLC.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import { boundNames, boundsOf, withBounds } from "../../../../check/models/compare/Bounds.ts"
import { compareModel } from "../../../../check/models/compare/checkModel.ts"
import { loadModels } from "../../../../check/models/table/load.ts"
import { hasJava } from "../../../support/hasJava.ts"

const models = loadModels()
const named = (name: string) => models.find((model) => model.name === name)!

describe("Custom bounds", () => {
  it("keep a model's definition if they equal its current bounds", () => {
    for (const model of models) {
      const { pinned: _, ...rest } = model
      // An absent lease is a lease of 0.
      const lease = model.layer === "clocks" ? { settings: { lease: 0, ...model.settings } } : {}
      expect(withBounds(model, boundsOf(model))).toEqual({ ...rest, ...lease, edges: false })
    }
  })

  it("each have a flag, and change no other bound", () => {
    for (const model of models.filter(({ root }) => root.length === 0)) {
      for (const [name, n] of Object.entries(boundsOf(model))) {
        expect(boundNames).toHaveProperty(name)
        const other = name === "pieces" && n === 2 ? 1 : n + 1
        const changed = boundsOf(withBounds(model, { [name]: other }))
        expect(changed).toEqual({ ...boundsOf(model), [name]: other })
      }
    }
  })

  it("are refused with the reason if they are unknown or impossible", () => {
    const refused = (name: string, bounds: Record<string, number>, line: RegExp) =>
      expect(() => withBounds(named(name), bounds)).toThrow(line)
    refused("election", { clients: 2 }, /^--clients: election has no such bound \(it has servers, terms, /)
    refused("election", { servers: 10 }, /^--servers 10: expected 1 to 9$/)
    refused("election", { restarts: -1 }, /^--restarts -1: expected 0 to 1000$/)
    refused("election", { terms: 0 }, /^--terms 0: within these bounds nothing can happen in election$/)
    refused(
      "figure-8",
      { servers: 2 },
      /^--servers 2: not possible in figure-8, which starts after "elect s1 by s2; .*": no server s3/
    )
    refused(
      "kv-failover",
      { servers: 1 },
      /^--servers 1: not possible in kv-failover, .* LearnAction_s2 isn't possible/
    )
    refused(
      "election",
      { requests: 1000, heartbeats: 1000, restarts: 1000, snapshots: 1000 },
      /these bounds together are too large/
    )
  })

  it.skipIf(!hasJava).each([
    ["election", { servers: 2, terms: 2, requests: 1, values: 2, together: 2 }],
    ["lost-batch", { requests: 1, restarts: 1 }],
    ["kv-retry", { clients: 2, opens: 2, retries: 0, clocks: 2, entries: 2, snapshots: 1 }]
  ])("%s: TLC has the same states and edges within %o (needs Java)", async (name, bounds) => {
    const found = await Effect.runPromise(
      compareModel(withBounds(named(name), bounds), true).pipe(Effect.provide(NodeServices.layer))
    )
    expect([found.tlc?.outcome, found.typescript.complete, found.differences]).toEqual(["ok", true, []])
    expect(found.typescript.distinct).toBeGreaterThan(100)
  })
})
