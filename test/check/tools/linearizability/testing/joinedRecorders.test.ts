// Goal: the concatenated operations of two recorders are one history, with one clock and distinct clients. Method: two
// recorders take turns, in one process and in two.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterEach, describe, expect, test, vi } from "vitest"
import { checkLinearizable, kv, lock, Recorder, verifyFiles } from "../../../../../entries/linearizability.ts"
import { execFileSync } from "../../../../../check/tools/support/childProcess.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const directory = temporaryDirectory()
const library = new URL("../../../../../entries/linearizability.ts", import.meta.url).href

/** A new recorder records each `[op, value, output]`. The function also runs in another process, as its source text. */
const record = async (recorder, calls) => {
  const { send } = recorder.wrap(
    { send: async (call) => call[2] },
    { send: ([op, value]) => ({ op, key: "x", value }) }
  )
  for (const call of calls) await send(call)
  return recorder.history().operations()
}

const recorders = {
  "one process": (...calls) => record(new Recorder(), calls),
  "two processes": (...calls) => {
    const script = `import { Recorder } from ${JSON.stringify(library)}
      console.log(JSON.stringify(await (${record})(new Recorder(), ${JSON.stringify(calls)})))`
    return JSON.parse(execFileSync(process.execPath, ["--input-type=module", "-e", script], { encoding: "utf8" }))
  }
}

const verdictOnFile = async (operations, model) => {
  const file = join(directory, "history.jsonl")
  writeFileSync(file, operations.map((x) => JSON.stringify(x)).join("\n"))
  return (await verifyFiles([file], { model, timeoutMs: Infinity })).verdict
}

describe.for(Object.keys(recorders))("in %s", (name) => {
  const recorded = recorders[name]

  test("a stale read is found, and a fresh one passes", async () => {
    const writes = await recorded(["put", "a", null], ["put", "b", null])
    const [read] = await recorded(["get", null, "b"])
    expect(read.call).toBeGreaterThan(writes[1].return)
    expect(await verdictOnFile([...writes, read], "kv")).toBe("ok")
    expect(await verdictOnFile([...writes, { ...read, output: "a" }], "kv")).toBe("illegal")
  })

  test("the first client of one recorder does not own the lock of the other's", async () => {
    const [acquire] = await recorded(["acquire", null, true])
    const [release] = await recorded(["release", null, false])
    expect(await verdictOnFile([acquire, release], "lock")).toBe("ok")
    expect(checkLinearizable([acquire, { ...release, output: true }], lock).verdict).toBe("illegal")
  })
})

test("a recorder's clients are the same in each of its histories", async () => {
  const recorder = new Recorder()
  const first = await record(recorder, [["get", null, null]])
  expect(recorder.history().operations()).toEqual(first)
})

describe("with a clock that stands still", () => {
  afterEach(() => void vi.restoreAllMocks())

  test.for([0n, 365n * 86_400n * 10n ** 9n])(
    "at %s ns, the times of two recorders are distinct nanoseconds",
    async (start) => {
      await record(new Recorder(), [["get", null, null]])
      const clock = vi.spyOn(process.hrtime, "bigint").mockReturnValue(start)
      const writes = await record(new Recorder(), [["put", "a", null], ["put", "b", null]])
      const [first] = await record(new Recorder(), [["get", null, "b"]])
      clock.mockReturnValue(start + 10n ** 9n)
      const [second] = await record(new Recorder(), [["get", null, "b"]])
      const all = [...writes, first, second]
      const times = all.flatMap((x) => [x.call, x.return])
      expect(times).toEqual([...new Set(times)].sort((a, b) => a - b))
      expect(second.call - writes[0].call).toBeCloseTo(1e9, -3)
      expect([await verdictOnFile(all, "kv"), checkLinearizable(all, kv).verdict]).toEqual(["ok", "ok"])
    }
  )
})
