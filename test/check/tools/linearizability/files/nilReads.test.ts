// Goal: a read of nil found nothing, whatever the format. Method: the same operations in each format of events.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { verifyFiles } from "../../../../../check/tools/linearizability/files/verify.ts"
import type { HistoryReport, VerifyOptions } from "../../../../../check/tools/linearizability/files/verify.ts"
import type { Json } from "../../../../../check/tools/linearizability/history/Texts.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const file = join(temporaryDirectory(), "history")

/** A name, the value of the invocation, and that of the completion if it is another. */
type Call = readonly [string, Json, Json?]

const edn = (value: Json): string => JSON.stringify(value).replaceAll("null", "nil").replaceAll(",", " ")

const writers: Record<string, (type: string, f: string, value: Json) => string> = {
  "jepsen-edn": (type, f, value) => `{:process 0, :type :${type}, :f :${f}, :value ${edn(value)}}`,
  "jepsen-json": (type, f, value) => JSON.stringify({ process: 0, type, f, value }),
  "jepsen-log": (type, f, value) => `0\t:${type}\t:${f}\t${edn(value)}`
}

describe.each(Object.entries(writers))("%s", (_, write) => {
  const verify = async (calls: ReadonlyArray<Call>, options: VerifyOptions): Promise<HistoryReport> => {
    const events = calls.flatMap(([f, value, reply = value]) => [write("invoke", f, value), write("ok", f, reply)])
    writeFileSync(file, events.join("\n"))
    return (await verifyFiles([file], options)).histories[0]!
  }

  describe.each<[string, Call, Call, VerifyOptions]>([
    ["a register", ["write", 1], ["read", null, 1], {}],
    ["a store", ["put", "a"], ["get", null, "a"], {}],
    ["a versioned register", ["write", [null, 5], [1, 5]], ["read", null, [1, 5]], {}],
    ["a set", ["add", 2], ["read", null, [2]], {}],
    ["a counter", ["add", 2], ["read", null, 2], {}],
    ["a pn-counter", ["add", 2], ["read", null, 2], { model: "pn-counter" }]
  ])("%s", (_, update, read, options) => {
    const nil: Call = [read[0], null]

    test("may read nil before the first update", async () => {
      expect((await verify([nil, update, read], options)).verdict).toBe("ok")
    })

    test("has lost its value if it reads nil later, unless nil is anything", async () => {
      const calls = [update, read, nil]
      const { hints, verdict } = await verify(calls, options)
      expect(verdict).toBe("illegal")
      expect(hints).toContainEqual(expect.stringContaining("with --nil anything "))
      expect((await verify(calls, { ...options, nil: "anything" })).verdict).not.toBe("illegal")
    })
  })

  test("nil is no fencing token", async () => {
    await expect(verify([["acquire", null, 1], ["release", null], ["acquire", null]], {})).rejects
      .toThrow("the output of acquire must be a number")
  })
})
