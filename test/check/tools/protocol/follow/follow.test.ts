import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { gzipSync } from "node:zlib"
import { describe, expect, test } from "vitest"
import { textOf } from "../../../../../check/tools/protocol/finding/index.ts"
import { follow } from "../../../../../check/tools/protocol/follow/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { utf16Forms } from "../../../../support/encodings.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { calls, fakeSpec, randomTable, stateOf, tableSpec } from "../seen/fakeSpec.ts"

/** A random walk, told in part, with a mistake now and then. */
const randomLog = (random, table, unlogged) => {
  const lines = []
  for (let [n, left] = [0, 6]; left > 0; left--) {
    const k = random.below(calls.length)
    if (table[n][k].length === 0 && random.percent(90)) continue
    n = table[n][k].length === 0 || random.percent(8) ? random.below(table.length) : random.of(table[n][k])
    if (unlogged.includes(calls[k][0]) && random.percent(70)) continue
    lines.push({
      ...random.percent(75) && { action: calls[k][0] },
      ...random.percent(50) && { args: [calls[k][1]] },
      state: Object.fromEntries(Object.entries(stateOf(n)).filter(() => random.percent(55)))
    })
  }
  return lines
}

/** The verdict and its line, by enumerating the paths without merging them. */
const bruteForce = (table, init, bad, unlogged, lines) => {
  const steps = (path, wanted) =>
    calls.flatMap((call, k) => wanted(call) ? table[path.at(-1)][k].map((to) => [...path, to]) : [])
  // One return to a state is enough to pass the bad one in between.
  const silent = (path, from) => [
    path,
    ...steps(path, ([name]) => unlogged.includes(name))
      .filter((longer) => longer.slice(from).filter((n) => n === longer.at(-1)).length <= 2)
      .flatMap((longer) => silent(longer, from))
  ]
  let paths = init.map((n) => [n])
  for (const [k, { action, args, state }] of lines.entries()) {
    paths = paths.flatMap((path) => silent(path, path.length - 1))
      .flatMap((path) => [
        ...action === undefined && args === undefined ? [path] : [],
        ...steps(path, ([name, arg]) => (action ?? name) === name && (args?.[0] ?? arg) === arg)
      ])
      .filter((path) => Object.entries(state).every(([name, value]) => stateOf(path.at(-1))[name] === value))
    if (paths.length > 300) return undefined
    if (paths.every((path) => path.includes(bad)))
      return { verdict: "violated", lines: k + 1, isSafe: paths.length === 0 }
  }
  const showsStep = paths.every((path) => path.length > 1)
  return {
    verdict: showsStep && !paths.some((path) => path.includes(bad)) ? "holds" : "undecided",
    lines: lines.length,
    isSafe: true
  }
}

test("the verdict and its line are those of brute force, and a bound on unlogged steps never changes a violation", async () => {
  const met = new Set()
  for (let seed = 0; seed < 600; seed++) {
    const random = new Random(seed)
    const table = randomTable(random, 3 + random.below(5), 2)
    const [init, bad, unlogged] = [
      seed % 5 === 0 ? [0, 1] : [0],
      seed % 3 === 0 ? 2 : undefined,
      seed % 2 === 0 ? ["C"] : []
    ]
    const lines = randomLog(random, table, unlogged)
    const expected = bruteForce(table, init, bad, unlogged, lines)
    if (expected === undefined) continue
    const spec = tableSpec(table, { bad, init })
    const { counts, property, verdict } = await follow(spec, lines, { unlogged })
    expect({ seed, verdict, lines: counts.lines, isSafe: verdict !== "violated" || property === undefined }).toEqual({
      seed,
      ...expected
    })
    const bounded = await follow(spec, lines, { unlogged, maxUnlogged: 1 })
    if (bounded.verdict !== "undecided")
      expect([seed, bounded.verdict === "violated"]).toEqual([seed, verdict === "violated"])
    met.add(`${verdict} ${property}`).add(`bounded ${bounded.verdict === verdict}`)
  }
  expect(met.size).toBe(7)
})

const spec = fakeSpec({
  actions: ["Tick", "Add"],
  init: [{ clock: 0, items: new Set() }],
  steps: ({ clock, items }) => [
    ["Tick", [], { clock: clock + 1, items }],
    ...["a", "é"].filter((item) => !items.has(item)).map(
      (item) => ["Add", [item], { clock, items: new Set([...items, item]) }]
    )
  ]
})

test.each([
  [[], "undecided", /the log is empty/],
  [[{ action: "Init" }, {}, { state: {} }], "undecided", /no line shows a step/],
  [
    [{ action: "Init", state: { clock: 1 } }],
    "violated",
    /line 1 is not an initial state.*clock: specification 0, log 1/s
  ],
  [
    [{ action: "Tick" }, { action: "Tick", state: { clock: 3 } }],
    "violated",
    /line 2 is not a step.*clock: specification 2, log 3/s
  ],
  [[{ args: ["a"] }, { action: "Add", args: ["a"] }], "violated", /line 2 .*Fake.tla:1: FALSE.*enabled: Add\("é"\)/s]
])("the log %j gets the expected verdict and message", async (lines, verdict, text) => {
  const finding = await follow(spec, lines)
  expect(finding.verdict).toBe(verdict)
  expect(textOf(finding)).toMatch(text)
})

test("endless unlogged steps are cut off, and a rejection is then undecided", async () => {
  const at = (clock, options) => follow(spec, [{ action: "Add", state: { clock } }], { unlogged: ["Tick"], ...options })
  expect((await at(20)).verdict).toBe("holds")
  expect(await at(21)).toMatchObject({
    verdict: "undecided",
    title: expect.stringContaining("at most 20 unlogged steps")
  })
  expect(await at(21, { maxUnlogged: 1_000, maxStates: 50 })).toMatchObject({
    limit: "maxStates",
    title: expect.stringContaining("line 1")
  })
})

test("properties are undecided if unlogged steps were cut off", async () => {
  const counter = fakeSpec({
    actions: ["Tick", "Reset"],
    init: [{ n: 0 }],
    steps: ({ n }) => [["Tick", [], { n: Math.min(n + 1, 3) }], ["Reset", [], { n: 0 }]],
    bad: ({ n }) => n > 3
  })
  const followed = (options) => follow(counter, [{ action: "Reset" }], { unlogged: ["Tick"], ...options })
  expect(await followed({ maxUnlogged: 2 })).toMatchObject({
    verdict: "undecided",
    title: expect.stringContaining("the properties were checked with at most 2 unlogged steps")
  })
  expect((await followed({ maxUnlogged: 3 })).verdict).toBe("holds")
  expect((await followed({ maxUnlogged: 2, properties: false })).verdict).toBe("holds")
})

test("the signal ends a log that waits for its next line", async () => {
  const controller = new AbortController()
  async function* lines() {
    yield { action: "Tick" }
    await new Promise(() => controller.abort())
  }
  expect(await follow(spec, lines(), { signal: controller.signal })).toMatchObject({
    limit: "signal",
    counts: { lines: 1 }
  })
})

describe("a file", () => {
  const directory = temporaryDirectory()
  const followed = (content, options) => {
    writeFileSync(join(directory, "log.ndjson"), content)
    return follow(spec, join(directory, "log.ndjson"), options)
  }
  const text =
    '{"action":"Add","args":["é"],"state":{"items":{"#set":["é"]}}}\n\n{"action":"Tick","args":null,"state":{"clock":{"#bigint":"1"}}}\n'

  test.each([
    ["as it is", text],
    ["without the last line feed", text.trim()],
    ["with a byte-order mark and CRLF", `\uFEFF${text.replaceAll("\n", "\r\n")}`],
    ["compressed", gzipSync(text)],
    ["with a line across blocks", " ".repeat(2 ** 20 - 26) + text]
  ])("is read %s", async (_, content) => {
    expect(await followed(content)).toMatchObject({ verdict: "holds", counts: { lines: 2 }, notes: [] })
  })

  test("may have the replacement character", async () => {
    expect((await followed('{"note":"\uFFFD","action":"Tick"}', { ignore: ["note"] })).verdict).toBe("holds")
  })

  test.for(utf16Forms)("is refused in %s", async ([, encode]) => {
    await expect(followed(encode('{"action":"Tick"}\n'))).rejects.toThrow("log.ndjson:1: not UTF-8: save it as UTF-8")
  })

  test.for([
    ["between characters", `${text}{"state":{"items":["}}`],
    ["inside a character", Buffer.from(`${text}{"state":{"items":["€`).subarray(0, -1)]
  ])("may end in a line that is torn %s, which is noted", async ([, content]) => {
    expect(await followed(content)).toMatchObject({
      verdict: "holds",
      notes: [expect.stringContaining("log.ndjson:4")]
    })
  })

  test("may have fields that are ignored by name", async () => {
    expect((await followed('{"time":5,"action":"Tick"}', { ignore: ["time"] })).verdict).toBe("holds")
  })

  test("is rejected with its name and line", async () => {
    expect((await followed(text + text)).title).toMatch(/log.ndjson:4 is not a step of Fake$/)
  })

  test.each([
    ['{"acton":"Tick"}', 'unknown field "acton"'],
    ['{"action":"Tock"}', '"Tock" is not an action: expected Tick, Add'],
    ['{"action":"Add","args":[1,2]}', "Add has 1 argument, and the line gives 2"],
    ['{"action":"Init"}', "Init has no arguments, and only the first line"],
    ['{"state":{"clok":1}}', '"clok" is not a variable'],
    ['{"args":"a"}', "args is not an array"],
    ['{"state":{"items":{"#set":1}}}', '"#set" is not followed by an array'],
    ['[{"action":"Tick"}]', "expected one object"],
    ['{"action":"Ti\n{}', "expected one JSON object"],
    ['{"action":"Tick"}{"action":"Tick"}', "expected one JSON object"],
    ['{"action":"Tick"}\r{"action":"Tick"}', "the lines end in CR"],
    ['{"state":{"clock":NaN}}', "expected one JSON object on each line: Unexpected token 'N'"],
    [Buffer.from('{"args":["é"]}', "latin1"), "not UTF-8: save it as UTF-8"],
    [Buffer.from('{"args":["é"', "latin1"), "not UTF-8: save it as UTF-8"],
    [Buffer.from('{"args":["é\n{}', "latin1"), "not UTF-8: save it as UTF-8"]
  ])("is bad input with its line: %s", async (line, reason) => {
    await expect(followed(Buffer.concat([Buffer.from(text), Buffer.from(line)]))).rejects.toThrow(
      `log.ndjson:4: ${reason}`
    )
  })
})
