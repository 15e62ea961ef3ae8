import * as fc from "fast-check"
import { inspect } from "node:util"
import { expect, test, vi } from "vitest"
import { runDetailsOf } from "../../../../../check/tools/support/fastCheck.ts"
import { sequential } from "../../../../../entries/linearizability.ts"
import { linearizable } from "../../../../../check/tools/linearizability/testing/concurrently.ts"

test.for([String, inspect, (error) => error.stack])(
  "shrinking explains only the error that is read: %#",
  async (read) => {
    const describeState = vi.fn(String)
    const model = { ...sequential(0, { next: (n) => [n + 1, n] }), describeState }
    const commands = fc.constant({ op: "next", key: "k", run: async () => 0 })
    const { errorInstance: error } = await runDetailsOf(linearizable(model, { system: () => null, commands }))
    expect(describeState).not.toHaveBeenCalled()
    expect(read(error)).toMatch(/^NotLinearizable: "k" is not linearizable: .* but the model returns 1.*The program:/s)
    expect(describeState).toHaveBeenCalled()
    error.message = "edited"
    expect(error.message).toBe("edited")
  }
)
