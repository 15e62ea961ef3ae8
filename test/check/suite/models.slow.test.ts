// Goal: a row reports no more than was checked. Method: checks with each kind of outcome.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import { loadModels } from "../../../check/models/table/load.ts"
import type { ModelSpec, Pinned } from "../../../check/models/table/Table.ts"
import { TlcCrashed } from "../../../check/tools/tlc/Tlc.ts"
import { explorerRow, modelRow } from "../../../check/suite/rows/models.ts"
import { row } from "../../../check/suite/rows/Row.ts"
import type { Check, Outcome, Row } from "../../../check/suite/rows/Row.ts"
import { hasJava } from "../../support/hasJava.ts"

const run = (check: Check<NodeServices.NodeServices>): Promise<Row> =>
  Effect.runPromise(Effect.provide(check.run, NodeServices.layer))

describe("A check", () => {
  test("is undecided if TLC is killed, and fails on any other error or exception", async () => {
    const status = async (work: Effect.Effect<Outcome, { readonly message: string }>) =>
      (await run(row("s", "c", work))).status
    expect(await status(Effect.fail(new TlcCrashed({ message: "TLC ended with exit code 137" })))).toBe("undecided")
    expect(await status(Effect.fail({ message: "Election.tla:3: unknown operator" }))).toBe("failed")
    expect(await status(Effect.die(new TypeError("no")))).toBe("failed")
  })
})

describe("A model with a pinned TLC result", () => {
  const spec = loadModels().find(({ name }) => name === "install-suffix")!
  const pinned = spec.pinned!
  const options = {
    deep: false,
    requireTlc: false,
    seed: 1,
    signal: new AbortController().signal,
    onProgress: () => {}
  }
  const outcome = (pinned: Pinned): Promise<Row> => run(explorerRow({ ...spec, pinned } as ModelSpec))

  test("is reported as pinned while specification, jar and graph are unchanged, with or without TLC", async () => {
    expect(await outcome(pinned)).toMatchObject({ status: "pinned" })
    expect(await run(modelRow(spec, options))).toMatchObject({ status: "pinned" })
  })

  test("is undecided without TLC if its inputs or its graph have changed", async () => {
    for (const stale of [{ reads: "0" }, { graph: "0" }]) {
      expect(await outcome({ ...pinned, ...stale })).toMatchObject({
        status: "undecided",
        found: expect.stringContaining("no current pin")
      })
    }
  })

  test("fails if the code's number of states differs from a current pin", async () => {
    expect(await outcome({ ...pinned, distinct: pinned.distinct + 1 })).toMatchObject({
      status: "failed",
      found: expect.stringMatching(/^distinct: /)
    })
  })

  test.skipIf(!hasJava)("is decided by TLC when the pin is stale (needs Java)", async () => {
    expect(await run(modelRow({ ...spec, pinned: { ...pinned, reads: "0" } }, options)))
      .toMatchObject({ status: "ran", compared: "edges" })
  })

  test.skipIf(!hasJava)("fails with a wrong number in its pin, also when TLC runs (needs Java)", async () => {
    const small = loadModels().find(({ name }) => name === "one-server")!
    const wrong = { ...small, pinned: { ...small.pinned!, distinct: 1 } }
    expect(await run(modelRow(wrong, { ...options, requireTlc: true })))
      .toMatchObject({ status: "failed", found: expect.stringMatching(/^distinct: /) })
  })
})
