// Goal: the byte reader takes lines as common programs write them, and agrees with the general reader.
// Method: the same operations as lines and as an array, which only the general reader takes.
import { expect, test } from "vitest"
import type { FormatReader, Read, Reading } from "../../../../../../check/tools/linearizability/files/formats/Format.ts"
import { JsonlReader } from "../../../../../../check/tools/linearizability/files/formats/jsonl.ts"
import { jsonOperations } from "../../../../../../check/tools/linearizability/files/formats/jsonOperations.ts"
import { noteOf } from "../../../../../../check/tools/linearizability/pictures/Words.ts"

const fromBytes = (reading: Reading): FormatReader => new JsonlReader(reading)

/** What the reader emits, or `undefined` if it leaves a line to the general reader. */
const read = async (open: (reading: Reading) => FormatReader, text: string): Promise<object | undefined> => {
  const found: Array<Read> = []
  const reader = open({ file: "h", emit: (one) => found.push(one) })
  const bytes = Buffer.from(`${text}\n`)
  if (reader.read(bytes, bytes.length, true) < bytes.length) return undefined
  reader.end()
  const { history, ...rest } = found[0]!
  const { keyNames, length, texts, values } = history
  const rows = Array.from({ length }, (_, row) => [
    history.operation(row),
    texts.text(values[row]!),
    history.clientName(history.clients[row]!),
    noteOf(history, row)
  ])
  return { ...rest, keyNames, rows, hasHalves: texts.hasHalves }
}

const expectAgreement = async (lines: ReadonlyArray<string>): Promise<void> =>
  expect(await read(fromBytes, lines.join("\n"))).toEqual(await read(jsonOperations, `[${lines.join(",\n")}]`))

const write = (key: string, value: string): string =>
  `{"client": 1, "op": "write", "key": ${key}, "value": ${value}, "call": 1, "return": 2}`

test.each(["client", "key", "return"])("both readers agree on lines without %s", async (field) => {
  const line = JSON.stringify({ ...JSON.parse(write('"k"', "1")), [field]: undefined })
  await expectAgreement([line, line])
})

test("both readers agree on escapes in keys and values, and on spaces in arrays", async () => {
  const codes = "0000 000a 0022 005c 007f 0080 00e9 00E9 07ff 0800 2028 d7ff d83d de00 dfff e000 ffff".split(" ")
  const parts = ["", "é", ", ", "\\n", "\\/", '\\"', "\\\\", "u00e9", ...codes.map((code) => `\\u${code}`)]
  for (const first of [...parts, "\\u4e2d".repeat(1400)]) {
    const strings = parts.map((second) => `"${first}${second}"`)
    await expectAgreement(strings.flatMap((text) => [write(text, text), write('"k"', `[${text}, null, " ", -1]`)]))
  }
})

const withField = (field: string): string => `${write('"k"', "1").slice(0, -1)}, ${field}}`

test.each([
  ...["7", "-7", "18446744073709551615", "null", '"7"', '"\\u00e9"'].flatMap((x) => [`"key": ${x}`, `"client": ${x}`]),
  '"client": 140230145623744',
  '"applied": null, "stale": null, "final": null, "firstClient": null, "note": null',
  '"applied": false, "applied": null, "stale": true, "final": true',
  '"note": "a \\"b\\""',
  '"note": { "a" : [ 1.5e-3, -0.25, 1E+2, {}, [ ], true ], "b": {"id": 18446744073709551615} }'
])("the byte reader takes %s", (field) => expectAgreement([withField(field), withField(field)]))

test.each(["01", "1.", "1e", "-", ".5", "[1,]", "[1}", '{"a"}', '{"a":1,}', "{1:2}", "{", "[", "NaN", "tru", ""])(
  "the general reader gets the invalid note %j",
  async (text) => expect(await read(fromBytes, withField(`"note": ${text}`))).toBeUndefined()
)

test.each(['"\\x"', '"\\u00e"', '"\\u00eg"', '"\\U00e9"', '"\\"', '"\\\n"', "[1, ]", "[1 2]"])(
  "the general reader gets the invalid %j",
  async (text) => {
    expect(await read(fromBytes, write('"k"', text))).toBeUndefined()
    expect(await read(fromBytes, write(text, "1"))).toBeUndefined()
  }
)
