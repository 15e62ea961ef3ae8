// Goal: `conform` reads UTF-8 and refuses any other text, in which two different entries could decode to the same.
import { writeFileSync } from "node:fs"
import { expect, test } from "vitest"
import { judge } from "../../../../check/tools/conformance/judge.ts"
import { utf16Forms } from "../../../support/encodings.ts"
import { see, start, temporaryRuns } from "../../runs/conformance/testRuns.ts"

const { fileOf } = temporaryRuns()

const textOf = (...lines) => lines.map((line) => `${JSON.stringify(line)}\n`).join("")

/** The leader's entry is on line 7, and its follower's copy on line 8. */
const trace = (ofLeader, ofFollower) =>
  textOf(
    ...start,
    see("s1", 1, [0, 0], { vote: "s1" }),
    see("s2", 1, [0, 0], { vote: "s1" }),
    see("s1", 1, [0, 0], { vote: "s1", leader: true }),
    see("s1", 1, [1, 1], { vote: "s1", leader: true, from: 1, entries: [[1, ofLeader]] }),
    see("s2", 1, [1, 1], { vote: "s1", from: 1, entries: [[1, ofFollower]] })
  )

const judged = (...parts) => {
  const file = fileOf([])
  writeFileSync(file, Buffer.concat(parts.map((part) => Buffer.from(part))))
  return judge([file])
}

const correct = trace("é", "é")
const cutInCharacter = Buffer.from('{"node":"s3","entries":[[1,"é').subarray(0, -1)
const notUtf8 = (line) => `.ndjson:${line}: not UTF-8: save it as UTF-8`

test.for([
  ["two entries differ in Latin-1", Buffer.from(trace("é", "è"), "latin1"), 7],
  ["only the last line has Latin-1", Buffer.from(trace("e", "è").trimEnd(), "latin1"), 8],
  ["an ignored field has Latin-1", Buffer.from(textOf({ ...start[0], site: "Zürich" }) + trace("x", "x"), "latin1"), 1],
  ...utf16Forms.map(([name, encode]) => [`it is ${name}`, encode(trace("e", "e")), 1])
])("a trace is refused if %s", async ([, bytes, line]) => {
  await expect(judged(bytes)).rejects.toThrow(notUtf8(line))
})

test("a trace is refused if its lines end in CR", async () => {
  await expect(judged(correct.replaceAll("\n", "\r"))).rejects.toThrow(":1: the lines end in CR")
})

test("two entries that differ in UTF-8 are a violation", async () => {
  expect((await judged(trace("é", "è"))).broken).toMatchObject({ look: { line: 8 } })
})

const long = "€".repeat(1_000_000)

test.for([
  ["a byte-order mark", `\uFEFF${correct}`],
  ["the replacement character", trace("\uFFFD", "\uFFFD")],
  ["CRLF", correct.replaceAll("\n", "\r\n")],
  ["no final line break", correct.trimEnd()],
  ["characters that span two blocks of the file", trace(long, long)]
])("a trace with %s is accepted", async ([, text]) => {
  expect(await judged(text)).toMatchObject({ status: "accepted", lines: 8 })
})

const restart = textOf(see("s3", 0, [0, 0], { restart: true }))

test.for([
  ["at the end", ""],
  ["before a restart", `\n${restart}`],
  ["before CRLF and a restart", `\r\n${restart}`]
])("a line that is cut off inside a character is torn %s", async ([, rest]) => {
  expect(await judged(correct, cutInCharacter, rest))
    .toMatchObject({ status: "accepted", notes: expect.arrayContaining([expect.stringContaining(":9 is torn")]) })
})

test("a line that is cut off inside a character is refused if no restart follows", async () => {
  await expect(judged(correct, cutInCharacter, `\n${textOf(start[2])}`)).rejects.toThrow(notUtf8(9))
})

test.for(["},", ",}"])("a faulty last line that ends in %s is refused, and not left out as torn", async (end) => {
  await expect(judged(trace("a", "b").replace(/\}\n$/, end))).rejects.toThrow(".ndjson:8: expected a JSON object")
})
