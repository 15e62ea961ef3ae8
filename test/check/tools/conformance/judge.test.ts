// Goal: exactly the lines that Raft cannot produce are rejected, each with its rule and the line that it contradicts.
// Method: runs of a few lines, most of them with one bug.
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { judge } from "../../../../check/tools/conformance/judge.ts"
import type { Fields } from "../../../../check/tools/conformance/parseLine.ts"
import { begun, see, start, temporaryRuns } from "../../runs/conformance/testRuns.ts"

const { fileOf, folder, found } = temporaryRuns()

const sample = (name: string) =>
  fileURLToPath(new URL(`../../../../examples/conformance/${name}.ndjson`, import.meta.url))

it("a run with Figure 8 in it is accepted, and rejected where an old entry is committed by counting", async () => {
  expect(await judge([sample("raft")])).toMatchObject({ status: "accepted", lines: 33, terms: 4, committed: 3 })
  expect((await judge([sample("figure-8")])).broken).toMatchObject({ rule: "Fig2.L4", look: { line: 29 } })
})

describe("each rule names the line that breaks it", () => {
  const mistakes: ReadonlyArray<readonly [string, ReadonlyArray<Fields>, ReadonlyArray<unknown>]> = [
    ["a term that falls", [see("s2", 0, [0, 0])], ["currentTerm", 9, 7]],
    ["a second vote in a term", [see("s2", 1, [1, 1], { vote: "s3" })], ["votedFor", 9, 7]],
    [
      "a vote for a shorter log",
      [see("s3", 2, [0, 0], { vote: "s3" }), see("s2", 2, [1, 1], { vote: "s3" })],
      ["Fig2.RV2", 10, 9]
    ],
    [
      "a leader without a majority",
      [see("s3", 2, [0, 0], { vote: "s3" }), see("s3", 2, [1, 2], { vote: "s3", leader: true })],
      ["Fig2.C2", 10]
    ],
    ["a second leader of a term", [see("s3", 1, [0, 0], { vote: "s3", leader: true })], ["ElectionSafety", 9, 6]],
    [
      "a leader that deletes",
      [see("s1", 1, [0, 0], { vote: "s1", leader: true, commit: 1 })],
      ["LeaderAppendOnly", 9, 8]
    ],
    ["an entry that no leader has made", [see("s3", 1, [2, 1])], ["Fig2.AE2", 9, 6]],
    ["an entry deleted without a conflict", [see("s2", 1, [0, 0], { vote: "s1" })], ["Fig2.AE3", 9, 7]],
    [
      "a commit that no leader knows",
      [see("s1", 1, [2, 1], { vote: "s1", leader: true, commit: 1 }), see("s2", 1, [2, 1], { vote: "s1", commit: 2 })],
      ["Fig2.AE5", 10]
    ],
    ["a commitIndex that falls", [see("s1", 1, [1, 1], { vote: "s1", leader: true })], ["commitIndex", 9, 8]],
    ["a commit without a majority", [see("s1", 1, [2, 1], { vote: "s1", leader: true, commit: 2 })], ["Fig2.L4", 9]]
  ]
  it.for(mistakes)("%s", async ([, lines, expected]) => {
    expect(await found(begun)).toEqual(["accepted"])
    expect(await found([...begun, ...lines])).toEqual(expected)
  })
})

describe("the files of a run", () => {
  it("need no common order, and a line that no other file justifies is rejected", async () => {
    const of = (node: string) => begun.filter((line) => line["node"] === node)
    const paths = ["s3", "s2", "s1"].map((node) => fileOf(of(node)))
    expect(await judge(paths)).toMatchObject({ status: "accepted", committed: 1 })
    const wrong = [
      ...paths.slice(0, 2),
      fileOf([...of("s1"), see("s1", 1, [2, 1], { vote: "s1", leader: true, commit: 2 })])
    ]
    expect((await judge(wrong)).broken).toMatchObject({ rule: "Fig2.L4", look: { node: "s1", line: 5 } })
  })

  it("may be read in any order: a defeated candidate is not mistaken for the leader", async () => {
    const second = { vote: "s2" }
    const paths = [
      [
        see("s1", 0, [0, 0]),
        see("s1", 1, [0, 0], { vote: "s1" }),
        see("s1", 1, [2, 1], { vote: "s1", leader: true }),
        see("s1", 2, [2, 1], { vote: "s1" }),
        see("s1", 2, [2, 2], { vote: "s1" })
      ],
      [
        see("s2", 0, [0, 0]),
        see("s2", 1, [0, 0], { vote: "s1" }),
        see("s2", 1, [1, 1], { vote: "s1" }),
        see("s2", 2, [1, 1], second),
        see("s2", 2, [2, 2], { ...second, leader: true })
      ],
      [see("s3", 0, [0, 0]), see("s3", 2, [0, 0], second)]
    ].map(fileOf)
    for (const order of [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]]) {
      expect(await judge(order.map((n) => paths[n]!))).toMatchObject({ status: "accepted", lines: 12, terms: 2 })
    }
  })

  it("are accepted if a candidate's entries suggest that it led, but another file shows the real leader", async () => {
    const members = ["s1", "s2", "s3", "s4", "s5"]
    const lines = [
      // Both have voted for s1 in term 1 before, and saved that with the next vote.
      [see("s5", 2, [0, 0], { vote: "s5" })],
      [see("s2", 2, [0, 0], { vote: "s5" })],
      [see("s3", 2, [0, 0], { vote: "s5" })],
      [see("s4", 1, [0, 0], { vote: "s4" }), see("s4", 1, [1, 1], { vote: "s4" })],
      [see("s1", 1, [0, 0], { vote: "s1" }), see("s1", 1, [1, 1], { vote: "s1", leader: true })]
    ]
    const paths = lines.map((those) => fileOf([see(`${those[0]!["node"]}`, 0, [0, 0]), ...those]))
    expect(new Set(lines.flat().map(({ node }) => node))).toEqual(new Set(members))
    for (const files of [paths, paths.toReversed()]) expect((await judge(files)).status).toBe("accepted")
  })

  it("are rejected if their lines depend on each other, with all such lines and the likeliest bug first", async () => {
    const paths = [
      [
        see("s1", 0, [0, 0]),
        see("s1", 1, [0, 0], { vote: "s1" }),
        see("s1", 1, [1, 1], { vote: "s1", leader: true }),
        see("s1", 1, [1, 1], { vote: "s1", leader: true, commit: 1 })
      ],
      [see("s2", 0, [0, 0]), see("s2", 1, [0, 0], { vote: "s1" }), see("s2", 1, [1, 1], { vote: "s1", commit: 1 })],
      [see("s3", 0, [0, 0])]
    ].map(fileOf)
    for (const files of [paths, paths.toReversed()]) {
      const { broken, others } = await judge(files)
      expect([broken, ...others].map((wrong) => [wrong?.rule, wrong?.look.node])).toEqual([
        ["Fig2.L4", "s1"],
        ["Fig2.AE5", "s2"]
      ])
    }
    await expect(judge([paths[0]!, paths[0]!])).rejects.toThrow("is given twice")
    await expect(judge([folder])).rejects.toThrow("is a folder: name its files")
  })

  it("may have lines out of order, as threads write them, within the look-ahead limit", async () => {
    const [ask, vote, ...rest] = begun.slice(3)
    const lines = [...start, vote!, ask!, ...rest]
    expect(await found(lines)).toEqual(["accepted"])
    expect(await found(lines, { ahead: 0 })).toEqual(["Fig2.RV2", 4])
  })

  it("may begin in the middle of a run", async () => {
    const middle = [
      see("s1", 7, [40, 7], { vote: "s1", leader: true, commit: 39 }),
      see("s2", 7, [38, 7], { commit: 38 }),
      see("s3", 6, [30, 5], { commit: 20 }),
      see("s2", 7, [40, 7], { commit: 39 }),
      see("s1", 7, [41, 7], { vote: "s1", leader: true, commit: 40 }),
      see("s3", 7, [35, 6], { commit: 35 })
    ]
    expect(await found(middle)).toEqual(["accepted"])
    expect(await found([...middle, see("s3", 7, [50, 7])])).toEqual(["Fig2.AE2", 7, 1])
  })

  it("may end in a torn line, also before a restart, and nowhere else", async () => {
    const text = begun.map((line) => `${JSON.stringify(line)}\n`)
    expect((await judge([fileOf([...text, '{"node":"s2","te'])])).notes).toContainEqual(
      expect.stringMatching(/:9 is torn/)
    )
    const again = see("s2", 1, [1, 1], { vote: "s1", restart: true })
    expect(await found([...text, '{"node":"s2","te\n', again])).toEqual(["accepted"])
    await expect(found([...text, '{"node":"s2","te\n', begun.at(-1)!])).rejects.toThrow(/:9: expected a JSON object/)
  })

  it("may lack a member's lines, and its votes and entries are then assumed", async () => {
    const two = begun.filter(({ node }) => node !== "s2")
    const verdict = await judge([fileOf(two.map((line) => ({ ...line, members: ["s1", "s2", "s3"] })))])
    expect(verdict).toMatchObject({ status: "accepted", committed: 1 })
    expect(verdict.notes).toContainEqual(expect.stringContaining("no lines of s2"))
  })

  it("have nothing to judge if no server leads", async () => {
    expect(await judge([fileOf(start)])).toMatchObject({ status: "nothing", notes: [] })
    await expect(found([])).rejects.toThrow("no lines")
  })
})

it("a leader that sends while it saves may lose only its unsaved entries in a crash", async () => {
  const sending = [...begun, see("s1", 1, [4, 1], { vote: "s1", leader: true, commit: 1, saved: 2 })]
  const restarted = (index: number) => see("s1", 1, [index, 1], { vote: "s1", restart: true })
  expect(await found([...sending, restarted(2)])).toEqual(["accepted"])
  expect(await found([...sending, restarted(1)])).toEqual(["log", 10, 9])
  const unsaved = { vote: "s1", leader: true, commit: 2, saved: 1 }
  expect(
    await found([
      ...begun,
      see("s1", 1, [2, 1], { ...unsaved, commit: 1 }),
      see("s2", 1, [2, 1], { vote: "s1" }),
      see("s1", 1, [2, 1], unsaved)
    ])
  ).toEqual(["Fig2.L4", 11])
})

it("a restart may be the first evidence that a single server led, or that a leader had committed", async () => {
  const again = see("s1", 1, [1, 1], { vote: "s1", restart: true })
  expect(await found([see("s1", 0, [0, 0]), again])).toEqual(["accepted"])
  expect(await found([...start, again])).toEqual(["Fig2.AE4", 4])
  const second = [
    ...begun.slice(0, -1),
    see("s2", 2, [1, 1], { vote: "s2" }),
    see("s1", 2, [1, 1], { vote: "s2" }),
    see("s2", 2, [2, 2], { vote: "s2", leader: true })
  ]
  const committed = see("s2", 2, [2, 2], { vote: "s2", commit: 1, restart: true })
  expect(await found([...second, see("s1", 2, [2, 2], { vote: "s2" }), committed])).toEqual(["accepted"])
  expect(await found([...second, committed])).toEqual(["Fig2.AE5", 11])
})

it("joint consensus needs both majorities, and a change of the members ends before the next begins", async () => {
  const lead = { vote: "s1", leader: true, commit: 1 }
  const joint = { members: [["s1", "s2", "s3"], ["s3"]] }
  const grown = [
    ...begun,
    see("s1", 1, [2, 1], { ...lead, ...joint, from: 2, entries: [[1, "joint", true]] }),
    see("s2", 1, [2, 1], { vote: "s1" })
  ]
  expect(await found([...grown, see("s1", 1, [2, 1], { ...lead, ...joint, commit: 2 })])).toEqual(["Fig2.L4", 11])
  expect(await found([...grown, see("s3", 1, [2, 1]), see("s1", 1, [2, 1], { ...lead, ...joint, commit: 2 })])).toEqual(
    ["accepted"]
  )
  expect(await found([...grown, see("s1", 1, [3, 1], { ...lead, ...joint, from: 3, entries: [[1, "new", true]] })]))
    .toEqual(["Diss.4.1", 11, 9])
})

it.for<readonly [string, Fields | string, string]>([
  ["a field that is missing", { node: "s1", term: 1 }, ":1: last: expected [index, term], and found nothing"],
  ["a negative term", see("s1", -1, [0, 0]), ":1: term: expected a whole number from 0 on, and found -1"],
  ["a list", "[1]\n", ":1: the line: expected a JSON object, and found [1]"],
  ["text that is not JSON", "hello\n", ":1: expected a JSON object on each line, and found hello"]
])("%s is bad input, with its line", async ([, line, message]) => {
  await expect(found([line])).rejects.toThrow(message)
})
