// Goal: transactions get the right verdict as people record them. Method: a correct simulated database, with and
// without an injected anomaly, is recorded in several styles, and checked through the function and through a file.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { verifyFiles } from "../../../../../entries/linearizability.ts"
import { verifyTransactions } from "../../../../../entries/transactions.ts"
import type { Level, Transaction } from "../../../../../entries/transactions.ts"
import { transactionsAt } from "../../../../../check/tools/transactions/verify.ts"
import { seed } from "../../../../support/seed.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { sized } from "../../../../support/tier.ts"
import type { ClientEvent } from "../anomalyExamples.ts"
import { simulate } from "../generate.ts"

const file = join(temporaryDirectory(), "history.jsonl")

interface Style {
  /** The time of the event with this index. */
  readonly clock: (index: number) => unknown
  /** The `return` of an abort or an unknown outcome. */
  readonly noReturn: null | undefined
}

const EPOCH = Date.UTC(2020, 0)
const styles: Readonly<Record<string, Style>> = {
  "an exact clock": { clock: (index) => index, noReturn: null },
  "a coarse clock": { clock: (index) => EPOCH + Math.floor(index / 7), noReturn: null },
  "ISO strings, and omitted returns": {
    clock: (index) => new Date(EPOCH + index / 3).toISOString(),
    noReturn: undefined
  },
  "bigints above 2^53": { clock: (index) => 10n ** 18n + BigInt(index), noReturn: null }
}

/** Each client adds a transaction to the list when it has ended. */
const recorded = (events: ReadonlyArray<ClientEvent>, { clock, noReturn }: Style) => {
  const open = new Map<number, object>()
  return events.flatMap(({ client, operations, type }, index) => {
    const time = clock(index)
    if (type === "invoke") {
      open.set(client, { client, operations, call: time, return: noReturn })
      return []
    }
    return {
      ...open.get(client),
      ...type === "ok" && { operations, return: time },
      ...type === "fail" && { aborted: true }
    }
  }) as ReadonlyArray<Transaction>
}

const ofFile = async (events: ReadonlyArray<ClientEvent>, level: Level) => {
  const lines = events.map(({ client, operations, type }) => ({ process: client, type, f: "txn", value: operations }))
  writeFileSync(file, lines.map((line) => JSON.stringify(line)).join("\n"))
  return (await verifyFiles([file], { transactions: transactionsAt(level) })).verdict
}

/** A file of events has an order instead of a clock, so it has no style. */
const entries = [
  ["a file of events", ofFile],
  ...Object.entries(styles).map(([name, style]) => [
    `the function, with ${name},`,
    (events, level) => verifyTransactions(recorded(events, style), level).verdict
  ])
]

/** The anomaly, if any; the level; the verdict. */
const cases = [
  [undefined, "strict-serializable", "ok"],
  [undefined, "strong-session-snapshot-isolation", "ok"],
  ["G1a", "read-committed", "illegal"],
  ["G2-item", "serializable", "illegal"]
] as const

describe.for(["append", "register"] as const)("%s", (workload) => {
  const run = (n: number, plant?: string) => [
    ...simulate({
      workload,
      transactions: 80,
      clients: 3,
      keys: 3,
      open: 0.08,
      aborts: 0.1,
      goesOn: true,
      seed: seed + n,
      plant
    })
  ]

  test.for(entries)("%s has the right verdict", async ([, verdictOn]) => {
    for (let n = 0; n < sized(8, 200); n++) {
      for (const [plant, level, verdict] of cases) {
        expect(await verdictOn(run(n, plant), level), `run ${n} at ${level}`).toBe(verdict)
      }
    }
  })

  test("with one tick for the whole run, only real time is undecided", () => {
    const verdicts = cases.map(([plant, level]) =>
      verifyTransactions(recorded(run(0, plant), { clock: () => EPOCH, noReturn: null }), level).verdict
    )
    expect(verdicts).toEqual([expect.stringMatching(/^(ok|unknown)$/), "ok", "illegal", "illegal"])
  })

  test.for(entries)("%s finds a client that misses its own write", async ([, verdictOn]) => {
    const isAdded = ({ client }: ClientEvent) => client >= 1_000_000
    const events = run(0, "G-single-realtime").map((event) => isAdded(event) ? { ...event, client: 1_000_000 } : event)
    for (const level of ["strict-serializable", "strong-session-serializable"] as const) {
      expect(await verdictOn(events, level)).toBe("illegal")
    }
  })
})
