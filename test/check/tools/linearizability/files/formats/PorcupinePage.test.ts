// Goal: the page of a failing MIT lab gets the verdict of its history, and any other page is refused with the cause.
// Method: minimal pages around data in the three layouts that Porcupine has had.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { verifyFiles } from "../../../../../../check/tools/linearizability/files/verify.ts"
import type { HistoryReport } from "../../../../../../check/tools/linearizability/files/verify.ts"
import { temporaryDirectory } from "../../../../../support/temporary.ts"

const file = join(temporaryDirectory(), "porcupine-123.html")

const page = (data: string): string =>
  `\n<!DOCTYPE html>\n<title>Porcupine</title>\n<script>\n${"throw 1\n".repeat(1000)}const data = ${data}\n</script>\n`

/** The operations are in sequence. Each is in a partition of its own, which the reader need not trust. */
const partitions = (descriptions: ReadonlyArray<string>, times: (start: number, end: number) => string): string =>
  `[${
    descriptions.map((text, i) =>
      `{"History":[{"ClientId":${i},${times(2 * i, 2 * i + 1)},"Description":${JSON.stringify(text)}}]}`
    ).join(",")
  }]`

/** As doubles, these nanoseconds are all equal. */
const nanoseconds = (time: number): bigint => 1_650_000_000_000_000_000n + BigInt(time)

const asList = (descriptions: ReadonlyArray<string>): string =>
  partitions(descriptions, (start, end) => `"Start":${nanoseconds(start)},"End":${nanoseconds(end)}`)

const annotated = (descriptions: ReadonlyArray<string>): string =>
  `{"Partitions":${asList(descriptions)},"Annotations":[{"Tag":"tester","Description":"a crash"}]}`

const renumbered = (descriptions: ReadonlyArray<string>): string => {
  const times = (start: number, end: number): string =>
    `"Start":${100 * start},"OriginalStart":"${start}","End":${100 * end},"OriginalEnd":"${end}"`
  return `{"Partitions":${partitions(descriptions, times)},"Annotations":[]}`
}

const verify = async (text: string): Promise<HistoryReport> => {
  writeFileSync(file, text)
  return (await verifyFiles([file])).histories[0]!
}

describe.each([["a list", asList], ["annotations", annotated], ["renumbered times", renumbered]])(
  "a page with %s",
  (_, layout) => {
    const verifyAll = (...descriptions: ReadonlyArray<string>): Promise<HistoryReport> =>
      verify(page(layout(descriptions)))

    test("has the store of the labs until 2024", async () => {
      const before = ["get('k') -> ''", "put('k', 'it's\n')", "append('k', '(é)')"]
      expect(await verifyAll(...before, "get('k') -> 'it's\n(é)'", "get('j') -> ''"))
        .toMatchObject({ format: "porcupine-html", model: "kv-empty", verdict: "ok", operations: 5, keys: 2 })
      expect((await verifyAll(...before, "get('k') -> 'it's\n'")).verdict).toBe("illegal")
    })

    test("has the versioned store of the labs since 2025", async () => {
      const before = ["get('k') -> ('', '0', 'ErrNoKey')", `put('k', '{"V":1}', '0') -> ('ErrMaybe')`]
      const read = `get('k') -> ('{"V":1}', '1', 'OK')`
      expect(await verifyAll(...before, read, "put('k', 'b', '0') -> ('ErrVersion')"))
        .toMatchObject({ model: "versioned-kv", verdict: "ok", operations: 4 })
      expect((await verifyAll(...before, read, "put('k', 'b', '0') -> ('OK')")).verdict).toBe("illegal")
    })
  }
)

test("a page with only annotations is undecided", async () => {
  expect(await verify(page(annotated([])))).toMatchObject({
    verdict: "unknown",
    nothing: "there is no operation to check; passed over: an annotation"
  })
})

test.each([
  "<invalid>",
  "enqueue(3)",
  "delete('k')",
  "append('k', 'v') -> 'old'",
  "put('k', 'v') -> ('OK')",
  "put('k', 'v') -> Err('full')",
  "put('k', 'a', 'b')",
  "get('k') -> ('v', 'one', 'OK')",
  "get('k') -> ('v', '1', 'OK')"
])("the description %s is refused by name", async (description) => {
  await expect(verify(page(asList(["put('k', 'v')", description])))).rejects.toThrow(`:1005: "${description}"`)
})

test("a reply that the store does not have is refused with its operation", async () => {
  await expect(verify(page(asList(["put('k', 'v', '0') -> ('ErrWrongLeader')"])))).rejects
    .toThrow(/html: the output of put must be .*put "k" \["v",0\] -> "ErrWrongLeader"/)
})

test.each([
  [page(asList(["put('k', 'v')"])).slice(0, -20), "truncated"],
  [page("process.exit(1)"), "not one line of JSON"],
  [page("{}"), "no Partitions"],
  [page("[null]"), "no History"],
  [page('[{"History":[{}]}]'), "no Description"],
  [page(`[{"History":[{"Start":1,"Description":"put('k', 'v')"}]}]`), "integers as times"],
  ["<html><title>Porcupine</title></html>", "the page has no history"],
  ["<html><title>Another page</title></html>", "not a history in any known format"]
])("a damaged page is refused (%#)", async (text, reason) => {
  await expect(verify(text)).rejects.toThrow(reason)
})
