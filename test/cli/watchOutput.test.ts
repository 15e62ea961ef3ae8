// Goal: each change is one unambiguous line, which cannot control a terminal.
import { expect, test } from "vitest"
import { asJson, asText } from "../../cli/common/watchOutput.ts"
import type { WatchUpdate } from "../../src/client/PrefixView.ts"

const bytes = (text: string): string => Buffer.from(text).toString("latin1")
const update = (key: string, value: string | null, restored = false): WatchUpdate => ({
  entries: new Map(),
  changes: [{ key, value }],
  restored
})

test.for(
  [
    ["a", '{"b": 1}', 'put a {"b": 1}'],
    [bytes("ключ"), null, "delete ключ"],
    ["a b", "", String.raw`put "a b" ""`],
    ["", '"x\\', String.raw`put "" "\"x\\"`],
    ["a", "x ", String.raw`put a "x "`],
    ["a\n", bytes("é\x1b[2J\x9b\u202e"), String.raw`put "a\n" "é\x1b[2J\xc2\x9b\xe2\x80\xae"`],
    ["\xff", "a\xc3\n", String.raw`put "\xff" "a\xc3\n"`]
  ] as const
)("a change of %j to %j is printed as one unambiguous line", ([key, value, line]) => {
  expect([...asText(update(key, value))]).toEqual([`${line}\n`])
})

test("a restore has a line of its own", () => {
  expect([...asText(update("a", null, true))]).toEqual(["restored\n", "delete a\n"])
})

test("JSON output includes the bytes of text that is not UTF-8", () => {
  const both = {
    ...update("", null, true),
    changes: [{ key: "\xff", value: "\xfe" }, { key: bytes("é"), value: null }]
  }
  expect(JSON.parse([...asJson(both)].join(""))).toEqual({
    changes: [{ key: "\ufffd", value: "\ufffd", keyBase64: "/w==", base64: "/g==" }, { key: "é", value: null }],
    restored: true
  })
})
