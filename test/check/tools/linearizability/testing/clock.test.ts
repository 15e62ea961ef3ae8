// Goal: the calls of two recorders keep their order if fake timers set the clock back.
import { expect, onTestFinished, test, vi } from "vitest"
import { checkLinearizable, kv, Recorder } from "../../../../../entries/linearizability.ts"

test.for([["a", "ok"], [null, "illegal"]])(
  "a read of %j after another recorder's put is %s",
  async ([reply, verdict]) => {
    const recorders = [new Recorder(), new Recorder()]
    const calls = { put: (value) => ({ op: "put", key: "k", value }), get: () => ({ op: "get", key: "k" }) }
    const [reader, writer] = recorders.map((recorder) =>
      recorder.wrap({ put: async () => {}, get: async (value) => value }, calls)
    )
    await reader.get(null)
    await writer.put("a")
    const clock = vi.spyOn(process.hrtime, "bigint").mockReturnValue(0n)
    onTestFinished(() => clock.mockRestore())
    await reader.get(reply)
    expect(checkLinearizable(recorders.flatMap((recorder) => recorder.history().operations()), kv).verdict).toBe(
      verdict
    )
  }
)
