// Goal: a change in the specification is found through TLC's evaluator, whatever its JVM has evaluated before.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { describe, expect, test } from "vitest"
import { compareModel, holds } from "../../../../check/models/compare/checkModel.ts"
import { loadModels } from "../../../../check/models/table/load.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { mutatedSpec, swapTwoActions } from "../mutatedSpec.ts"
import { hasJava } from "../../../support/hasJava.ts"

const directory = temporaryDirectory()

const spec = loadModels().find(({ name }) => name === "one-server")!
const compare = (options: Parameters<typeof compareModel>[2]) =>
  Effect.runPromise(Effect.provide(compareModel(spec, true, options), NodeServices.layer))

describe.skipIf(!hasJava)("a model's edges (needs Java)", () => {
  test("swapped labels are a difference although all counts agree, even between two comparisons that hold", async () => {
    expect(holds(await compare({}))).toBe(true)
    const { differences, tlc } = await compare({ library: mutatedSpec(directory, swapTwoActions) })
    expect(tlc).toMatchObject({ outcome: "ok", distinct: spec.pinned!.distinct, generated: spec.pinned!.generated })
    expect(differences).toMatchObject([{ what: expect.stringContaining("TimeoutAction_s1") }])
    expect(holds(await compare({}))).toBe(true)
  })

  test("a violated invariant of the specification is reported with TLC's counterexample", async () => {
    const falsify = (text: string) => text.replace(/^ElectionSafety ==/m, "$& left.restarts > 0\nUnused ==")
    const found = await compare({ library: mutatedSpec(directory, falsify, "Properties") })
    expect(found.tlc).toMatchObject({ outcome: "invariant", violated: "ElectionSafety", counterexample: {} })
    expect(holds(found)).toBe(false)
  })

  test("a comparison that is stopped does not hold", async () => {
    const found = await compare({ stop: Effect.void })
    expect([found.tlc?.outcome, holds(found)]).toEqual(["stopped", false])
  })
})
