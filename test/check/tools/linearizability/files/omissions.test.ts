// Goal: a field of the JSON lines format may be omitted exactly where that has one meaning. Method: small files.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { verifyFiles } from "../../../../../check/tools/linearizability/files/verify.ts"
import type { VerifyOptions } from "../../../../../check/tools/linearizability/files/verify.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const directory = temporaryDirectory()

const put = { client: 0, op: "put", key: "k", value: "a", call: 0, return: 1 }
const get = { client: 1, op: "get", key: "k", call: 2, return: 3, output: "a" }
const lock = (op: string, client: number, call: number): object => ({ client, op, key: "k", call, return: call + 1 })

describe.each<[string, (operations: ReadonlyArray<object>) => string]>([
  ["lines", (operations) => operations.map((x) => JSON.stringify(x)).join("\n")],
  ["an array", (operations) => JSON.stringify(operations, null, 1)]
])("omitted fields in %s", (_, write) => {
  const found = (operations: ReadonlyArray<object>, options: VerifyOptions = {}): Promise<string> => {
    const file = join(directory, "history")
    writeFileSync(file, write(operations))
    return verifyFiles([file], options).then(({ verdict }) => verdict, (error: Error) => error.message)
  }

  test("a value or an output that the operation does not have is null", async () => {
    expect(await found([put, get])).toBe("ok")
    expect(await found([put, { ...get, output: "b" }])).toBe("illegal")
    expect(await found([put, get, { ...get, return: null, output: undefined }])).toBe("ok")
    expect(await found([lock("acquire", 0, 0), lock("release", 0, 2), lock("acquire", 1, 4)])).toBe("ok")
    expect(await found([lock("acquire", 0, 0), lock("acquire", 1, 4)])).toBe("illegal")
  })

  test("a value or an output with several possible meanings is refused", async () => {
    expect(await found([put, { ...get, output: undefined }])).toContain('get has no "output"')
    expect(await found([{ ...put, op: "write", value: undefined }])).toContain('write has no "value"')
    expect(await found([{ ...lock("delete", 0, 0), output: true }, lock("delete", 0, 2)])).toContain('has no "output"')
  })

  test("an operation without a return and an output has an unknown outcome", async () => {
    expect(await found([{ ...put, return: undefined }, { ...get, output: null }, { ...get, call: 4, return: 5 }]))
      .toBe("ok")
    expect(await found([put, { ...get, return: undefined }])).toContain('get has an "output" but no "return"')
  })

  test.each(["key", "client"])("the %s is omitted by all operations or by none", async (field) => {
    const without = (x: object): object => ({ ...x, [field]: undefined })
    expect(await found([put, get].map(without))).toBe("ok")
    expect(await found([put, { ...get, output: null }].map(without))).toBe("illegal")
    expect(await found([put, without(get)])).toContain(`get has no "${field}", but other operations have one`)
  })

  test("a check that depends on clients needs them", async () => {
    const without = (x: object): object => ({ ...x, client: undefined })
    expect(await found([put, get].map(without), { consistency: "sequential" })).toContain('needs the "client"')
    expect(await found([lock("acquire", 0, 0)].map(without), { model: "lock" })).toContain('lock needs the "client"')
  })
})
