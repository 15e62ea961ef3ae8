// Goal: the formats of other tools are read correctly. Method: write generated histories in each format, read them
// back, and compare the operations and the verdicts.
import { describe, expect, test } from "vitest"
import { eventFormats, inFormat } from "../../../runs/histories/eventFormats.ts"
import type { EventFormat } from "../../../runs/histories/eventFormats.ts"
import { simulate } from "../../../../../check/runs/histories/objects/simulate.ts"
import type { Settings } from "../../../../../check/runs/histories/objects/simulate.ts"
import { decideLinearizability } from "../../../../../check/tools/linearizability/check/check.ts"
import type { Operation } from "../../../../../check/tools/linearizability/history/History.ts"
import { readHistories } from "../../../../../check/tools/linearizability/files/read.ts"
import type { ReadOptions } from "../../../../../check/tools/linearizability/files/read.ts"

const read = async (text: string, options: Partial<ReadOptions> = {}) => {
  const [found, ...others] = await Array.fromAsync(readHistories([Buffer.from(text)], { file: "h", ...options }))
  expect(others).toEqual([])
  return found!
}

/** All but the times, of which only the order is kept. */
const plain = (x: Operation, isKeyed: boolean) => ({
  ...x,
  key: isKeyed ? x.key : "",
  call: 0,
  return: x.return === null ? null : 0
})

const written: ReadonlyArray<
  { readonly format: EventFormat; readonly settings: Partial<Settings>; readonly options?: Partial<ReadOptions> }
> = [
  { format: "porcupine", settings: { model: "append", keys: 5, fault: "lost" } },
  { format: "porcupine", settings: { model: "kv", keys: 1, values: 3, fault: "stale" } },
  { format: "jepsen-log", settings: { model: "cas", values: 5, fault: "badcas" } },
  ...(["jepsen-edn", "jepsen-json"] as const).flatMap((format) => [
    // Reads of nil are reads of anything there, so there are none.
    {
      format,
      settings: { model: "cas" as const, keys: 4, values: 5, fault: "stale" as const },
      options: { fail: "answered-no" as const }
    },
    { format, settings: { model: "queue" as const, fault: "dup" as const } },
    { format, settings: { model: "counter" as const } },
    { format, settings: { model: "gset" as const, ops: 100 } }
  ])
]

describe("a generated history is read back unchanged from another tool's format", () => {
  test("the cases cover every such format", () => {
    expect(new Set(written.map(({ format }) => format))).toEqual(new Set(eventFormats))
  })

  test.each(written)("$format, $settings.model", async ({ format, options = {}, settings }) => {
    const verdicts = new Set<string>()
    for (const fault of ["", settings.fault ?? ""] as const) {
      const operations = [...simulate({ ops: 400, timeout: 0.03, seed: 3, faults: 20, at: 0.2, ...settings, fault })]
        .filter((x) => !(x.op === "read" && x.output === null && x.return !== null))
      const isKeyed = format === "porcupine" || (settings.keys ?? 1) > 1
      const { format: found, history, model } = await read(inFormat(operations, format), options)
      expect(found).toBe(format)
      expect(history.operations().map((x) => plain(x, isKeyed))).toEqual(operations.map((x) => plain(x, isKeyed)))
      const { verdict } = decideLinearizability(history, model, { explanations: false })
      expect(verdict).toBe(decideLinearizability(operations, model, { explanations: false }).verdict)
      verdicts.add(verdict)
    }
    expect([...verdicts]).toEqual(settings.fault === undefined ? ["ok"] : ["ok", "illegal"])
  })
})
