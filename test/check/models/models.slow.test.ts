// Goal: TLC and the explorer find the same state graph for a model of spec/models.json.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import { compareModel, holds } from "../../../check/models/compare/checkModel.ts"
import { loadModels } from "../../../check/models/table/load.ts"
import { hasJava } from "../../support/hasJava.ts"

describe.skipIf(!hasJava)("With TLC (skipped where there is no Java)", () => {
  const oneServer = loadModels().find((m) => m.name === "one-server")!

  it("the explorer finds the same states and labelled edges for one-server", async () => {
    const comparison = await Effect.runPromise(compareModel(oneServer, true).pipe(Effect.provide(NodeServices.layer)))
    expect(comparison.edges).toBe(true)
    expect(comparison.tlc?.outcome).toBe("ok")
    expect(holds(comparison)).toBe(true)
  })
})
