// Goal: a row says what was found out, and no more. Method: checks that end in every way, and the table of their rows.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import { loadModels } from "../../../check/models/table/load.ts"
import type { ModelSpec, Pinned } from "../../../check/models/table/Table.ts"
import { TlcCrashed } from "../../../check/tools/tlc/Tlc.ts"
import { usualJar } from "../../../check/tools/tlc/Jar.ts"
import { modelRow } from "../../../check/suite/rows/models.ts"
import { row } from "../../../check/suite/rows/Row.ts"
import type { Check, Outcome, Row } from "../../../check/suite/rows/Row.ts"
import { summary } from "../../../check/suite/Summary.ts"
import { hasJava } from "../../support/hasJava.ts"

const run = (check: Check<NodeServices.NodeServices>): Promise<Row> =>
  Effect.runPromise(Effect.provide(check.run, NodeServices.layer))

describe("A check", () => {
  test("that the machine has no room for is undecided; one that finds a mistake, or dies of one, fails", async () => {
    const status = async (work: Effect.Effect<Outcome, { readonly message: string }>) =>
      (await run(row("s", "c", work))).status
    expect(await status(Effect.fail(new TlcCrashed({ message: "TLC ended with exit code 137" })))).toBe("undecided")
    expect(await status(Effect.fail({ message: "Election.tla:3: unknown operator" }))).toBe("failed")
    expect(await status(Effect.die(new TypeError("no")))).toBe("failed")
  })
})

describe("A model whose result of TLC is pinned", () => {
  const spec = loadModels().find(({ name }) => name === "install-suffix")!
  const pinned = spec.pinned!
  const options = {
    deep: false,
    requireTlc: false,
    seed: 1,
    signal: new AbortController().signal,
    onProgress: () => {},
    onRow: () => {}
  }
  const outcome = async (pinned: Pinned, jar: string | undefined = undefined): Promise<Row> =>
    run(modelRow({ ...spec, pinned } as ModelSpec, options, jar))

  test("is as pinned while specification, jar and graph are the same, with TLC at hand or not", async () => {
    expect(await outcome(pinned)).toMatchObject({ status: "pinned" })
    expect(await outcome(pinned, usualJar)).toMatchObject({ status: "pinned" })
  })

  test("is undecided without TLC when one of them is another", async () => {
    for (const stale of [{ reads: "0" }, { graph: "0" }]) {
      expect(await outcome({ ...pinned, ...stale })).toMatchObject({
        status: "undecided",
        found: expect.stringContaining("no current pin")
      })
    }
  })

  test("fails when the code has other numbers than the specification that is still the same", async () => {
    expect(await outcome({ ...pinned, distinct: pinned.distinct + 1 })).toMatchObject({
      status: "failed",
      found: expect.stringMatching(/^distinct: /)
    })
  })

  test.skipIf(!hasJava)("fails with a wrong number in its pin, also when TLC runs (needs Java)", async () => {
    const small = loadModels().find(({ name }) => name === "one-server")!
    const wrong = { ...small, pinned: { ...small.pinned!, distinct: 1 } }
    expect(await run(modelRow(wrong, { ...options, requireTlc: true }, usualJar)))
      .toMatchObject({ status: "failed", found: expect.stringMatching(/^distinct: /) })
  })
})

test("The summary has at most 100 columns, and says what pinned means where something is", () => {
  const rows: ReadonlyArray<Row> = [
    {
      section: "random executions",
      check: "a name of some length that doesn't fit",
      status: "ran",
      found: "1,234 events, ".repeat(12),
      seconds: 1234.5
    },
    {
      section: "models",
      check: "election",
      status: "pinned",
      found: "21,771 states, 245,953 generated, depth 18",
      seconds: 0.3
    },
    {
      section: "models",
      check: "restart",
      status: "undecided",
      found: "TLC was stopped",
      detail: "lockstep equal restart",
      seconds: 3
    }
  ]
  const text = summary(rows, 1300, 100)
  expect(Math.max(...text.split("\n").map((line) => line.length))).toBeLessThanOrEqual(100)
  expect(text).toContain("as pinned: TLC did not run")
  expect(text).toContain("2 of 3 hold, 1 of them as pinned, 1 undecided")
  expect(text).toContain("UNDECIDED models: restart: TLC was stopped\nlockstep equal restart")
  expect(summary(rows.slice(0, 1), 1, 100)).not.toContain("pinned")
})
