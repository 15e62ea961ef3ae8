// Goal: the ways in which correct Rafts differ raise no alarm, and excuse no bug. Method: each variant as a correct
// run, and with a bug close to it.
import { describe, expect, it } from "vitest"
import { judge } from "../../../../check/tools/conformance/judge.ts"
import type { Fields } from "../../../../check/tools/conformance/parseLine.ts"
import { begun, see, start, temporaryRuns } from "../../runs/conformance/testRuns.ts"
import type { Lines } from "../../runs/conformance/testRuns.ts"

const { fileOf, found } = temporaryRuns()
const ids = ["s1", "s2", "s3"]
const accepted = ["accepted"]
const [for1, for3] = [{ vote: "s1" }, { vote: "s3" }]
const [s1Leads, s3Leads] = [{ ...for1, leader: true }, { ...for3, leader: true }]
const notes = async (lines: Lines): Promise<string> => (await judge([fileOf(lines)])).notes.join("\n")

/** s1 has entries 2 to 4 of term 1 alone; s3 leads in term 2 with entry 1 of term 1 and entry 2 of term 2. */
const overtaken = [
  ...begun,
  see("s3", 1, [1, 1]),
  see("s1", 1, [4, 1], { ...s1Leads, commit: 1 }),
  see("s3", 2, [1, 1], for3),
  see("s2", 2, [1, 1], for3),
  see("s3", 2, [2, 2], s3Leads)
]

describe("a conflicting tail", () => {
  it("may be deleted one entry at a time, down to the conflict and no further", async () => {
    const down = (...indexes: ReadonlyArray<number>) => indexes.map((k) => see("s1", 2, [k, 1], { commit: 1 }))
    expect(await found([...overtaken, ...down(4, 3, 2, 1), see("s1", 2, [2, 2], { commit: 1 })])).toEqual(accepted)
    expect(await found([...overtaken, ...down(3), see("s1", 2, [0, 0], { commit: 1 })])).toEqual(["Fig2.AE3", 15, 14])
  })

  it("may be half deleted on the line that shows a vote", async () => {
    const vote = [see("s3", 3, [2, 2], for3), see("s1", 3, [3, 1], { ...for3, commit: 1 })]
    expect(await found([...overtaken, ...vote])).toEqual(accepted)
  })
})

describe("bootstrap entries", () => {
  const run = (index: number, term: number, elected: number): ReadonlyArray<Fields> => [
    ...ids.map((id) => see(id, 0, [index, term])),
    see("s2", 0, [index, term], { restart: true, commit: index }),
    see("s1", elected, [index, term], for1),
    see("s3", elected, [index, term], for1),
    see("s1", elected, [index + 1, elected], s1Leads),
    see("s3", elected, [index + 1, elected], { ...for1, commit: 1 })
  ]

  it.for([[1, 0, 1], [3, 0, 1], [1, 1, 1], [4, 1, 1], [4, 1, 2]] as const)(
    "%i of term %i before an election in term %i are accepted, and later entries are judged",
    async ([index, term, elected]) => {
      const lines = run(index, term, elected)
      const commit = (k: number) => see("s1", elected, [k, elected], { ...s1Leads, commit: k })
      expect(await found([...lines, commit(index + 1)])).toEqual(accepted)
      expect(await notes(lines)).toContain(`up to entry ${index}, which is taken as bootstrap`)
      expect(await found([...lines, commit(index + 2)])).toEqual(["Fig2.L4", 9])
      expect((await found([...lines, see("s2", elected, [0, 0], { restart: true })]))[0]).toBe("log")
      expect((await found([...lines, see("s2", elected, [index + 1, 0], { commit: index })]))[0]).toBe("Fig2.AE2")
    }
  )

  it("may be written after a server's first line", async () => {
    expect(await found([...start, ...run(2, 1, 1)])).toEqual(accepted)
    expect(await found([...start, ...ids.map((id) => see(id, 1, [2, 1])), ...run(2, 1, 2).slice(4)])).toEqual(accepted)
  })

  it("don't excuse a follower that takes a leader's entry without its term", async () => {
    expect(await found([...begun, see("s3", 0, [1, 1])])).toEqual(["Fig2.A2", 9, 3])
  })

  it("may not be made again by a leader that lacks them", async () => {
    expect(await found([...start.slice(0, 2), see("s3", 0, [1, 1]), ...begun.slice(3)])).toEqual(["LogMatching", 6])
  })

  it("are not assumed where term 0 has a leader", async () => {
    const lines = [see("s1", 0, [1, 0], s1Leads), ...start.slice(1), see("s1", 0, [2, 0], s1Leads)]
    const commit = see("s1", 0, [2, 0], { ...s1Leads, commit: 2 })
    expect(await found([...lines, see("s2", 0, [2, 0]), commit])).toEqual(accepted)
    expect(await found([...lines, commit])).toEqual(["Fig2.L4", 5])
  })
})

it("a commit index may rise in steps, once a majority holds an entry of the leader's term", async () => {
  const lines = [
    ...begun.slice(0, 5),
    see("s1", 1, [3, 1], s1Leads),
    see("s3", 1, [3, 1]),
    see("s3", 2, [3, 1], for3),
    see("s2", 2, [0, 0], for3),
    see("s3", 2, [5, 2], s3Leads)
  ]
  const steps = [1, 2, 3, 4].map((commit) => see("s3", 2, [5, 2], { ...s3Leads, commit }))
  const stored = (last: readonly [number, number]) => see("s2", 2, last, for3)
  expect(await found([...lines, stored([4, 2]), ...steps])).toEqual(accepted)
  expect(await found([...lines, stored([4, 2]), see("s3", 3, [5, 2], { commit: 2 })])).toEqual(accepted)
  expect(await found([...lines, stored([3, 1]), ...steps])).toEqual(["Fig2.L4", 12])
})

describe("votes for a name without lines", () => {
  it.for([0, "0", "none", "None", "<nil>", "null", "-1", -2, false, 2 ** 64 - 1])("%s is no vote", async (vote) => {
    const lines = [...begun, see("s3", 1, [0, 0], { vote })]
    expect(await found([...lines, see("s3", 1, [0, 0], for1)])).toEqual(accepted)
    expect((await found([...lines, see("s3", 2, [7, 2], { vote })]))[0]).toBe("Fig2.AE2")
  })

  it("a candidate that receives entries isn't taken for the leader if its rival has no lines", async () => {
    const lines = [see("s1", 1, [0, 0], for1), see("s2", 1, [0, 0], for3), see("s1", 1, [2, 1], for1)]
    const commit = see("s2", 1, [3, 1], { ...for3, commit: 3 })
    const run = [...start.slice(0, 2), ...lines, commit].map((line) => ({ ...line, members: ids }))
    expect(await found(run)).toEqual(["nothing"])
  })

  it("any name that servers begin with in term 0 is no vote", async () => {
    const lines = [...begun.map((line) => ({ vote: "unset", ...line })), see("s3", 1, [0, 0], { vote: "unset" })]
    expect(await found([...lines, see("s3", 1, [0, 0], for1)])).toEqual(accepted)
    expect(await notes(lines)).toContain("a vote for unset is read as no vote")
  })

  it("another name is a server that needs a majority like any other", async () => {
    const follows = see("s3", 2, [2, 2], { vote: "s9" })
    const lines = [...begun, see("s3", 1, [1, 1], for1)]
    expect((await found([...lines, follows]))[0]).toBe("Fig2.AE2")
    expect(await found([...lines, see("s2", 2, [1, 1], { vote: "s9" }), follows])).toEqual(accepted)
  })
})

describe("first lines", () => {
  const four = [...start, see("s4", 0, [0, 0])]

  it("that come late relax the rules only for their own server", async () => {
    const alone = [see("s1", 1, [0, 0], for1), see("s1", 1, [1, 1], s1Leads)]
    const late = see("s5", 6, [0, 0])
    expect(await found([...four, ...alone, late])).toEqual(["Fig2.C2", 6])
    const elected = [...four, alone[0]!, see("s2", 1, [0, 0], for1), alone[1]!, see("s2", 1, [1, 1], for1)]
    expect(await notes([...elected, late])).toContain("before the first line of s5 (term 6)")
    const commit = see("s1", 1, [1, 1], { ...s1Leads, commit: 1 })
    expect(await found([...elected, commit, late])).toEqual(["Fig2.L4", 9])
    expect(await found([...elected, commit, see("s5", 6, [1, 1])])).toEqual(accepted)
  })

  it("that come late are judged by the lines before them", async () => {
    const two = begun.filter(({ node }) => node !== "s3")
    expect(await found([...two, see("s3", 4, [1, 1], { commit: 1 })])).toEqual(accepted)
    expect(await found([...two, see("s3", 4, [8, 3], { commit: 8 })])).toEqual(["Fig2.AE4", 8])
    expect(await found([...two, see("s3", 4, [1, 1], s3Leads)])).toEqual(["Fig2.C2", 8])
  })

  const led = [
    see("s1", 5, [9, 5], { ...s1Leads, commit: 4 }),
    see("s2", 5, [8, 5]),
    see("s3", 5, [4, 3], { commit: 4 })
  ]

  it.for<readonly [string, Lines, string]>([
    ["loses the leader's entries", [see("s2", 5, [7, 5], { restart: true })], "log"],
    ["loses committed entries", [see("s3", 5, [3, 3], { restart: true })], "log"],
    ["commits without a majority", [see("s1", 5, [9, 5], { ...s1Leads, commit: 9 })], "Fig2.L4"],
    ["commits before the leader", [see("s2", 5, [9, 5], { commit: 9 })], "Fig2.AE5"],
    ["begins as a second leader", [see("s4", 5, [9, 5], { vote: "s4", leader: true })], "ElectionSafety"]
  ])("with a leader don't excuse a server that %s", async ([, lines, rule]) => {
    expect(await found([...led, see("s1", 5, [9, 5], { ...s1Leads, commit: 8 })])).toEqual(accepted)
    expect((await found([...led, ...lines]))[0]).toBe(rule)
  })
})

describe("applied", () => {
  const leader = (rest: Fields) => see("s1", 1, [2, 1], { ...s1Leads, commit: 1, ...rest })

  it("follows the commit index, and falls only by a restart", async () => {
    const lines = [...begun, leader({ applied: 1 }), leader({})]
    expect(await found([...lines, see("s1", 1, [2, 1], { ...for1, restart: true, applied: 0 })])).toEqual(accepted)
    expect(await found([...lines, leader({ applied: 2 })])).toEqual(["Fig2.A1", 11])
    expect(await found([...lines, leader({ applied: 0 })])).toEqual(["lastApplied", 11, 10])
  })

  it("may be ahead of the commit index after a restart, by committed entries only", async () => {
    const restart = (applied: number) => see("s2", 1, [2, 1], { ...for1, restart: true, applied })
    expect(await found([...begun, leader({}), restart(1), see("s2", 2, [2, 1], { applied: 1 })])).toEqual(accepted)
    expect(await found([...begun, leader({}), restart(2)])).toEqual(["Fig2.A1", 10])
  })

  it("is judged as the commit index where no line has one", async () => {
    const applies = (applied: number) => [...begun.slice(0, -1), see("s1", 1, [2, 1], { ...s1Leads, applied })]
    expect(await found(applies(1))).toEqual(accepted)
    expect(await found(applies(2))).toEqual(["Fig2.L4", 8])
    expect(await notes(begun)).toContain("no line has applied")
  })
})

describe("a second run in a file", () => {
  const again = begun.map((line) => line["term"] === 0 ? { ...line, restart: true } : line)
  const idle = ["s4", "s5"].map((id) => see(id, 0, [0, 0]))

  it("is bad input, also with another number of servers", async () => {
    await expect(found([...begun, ...begun])).rejects.toThrow(":9: another run begins here")
    await expect(found([...begun, ...again, ...idle])).rejects.toThrow(":9: another run begins here")
    await expect(found([...idle, ...begun, ...again])).rejects.toThrow(":11: another run begins here")
    await expect(found([...begun, ...start.toReversed()])).rejects.toThrow(":9: another run begins here")
    const late = see("s1", 1, [0, 0], { ...for1, restart: true })
    await expect(found([...begun, ...again.slice(1, 3), late])).rejects.toThrow(":9: another run begins here")
    const files = ids.map((id) => fileOf([...begun, see("s3", 1, [0, 0]), ...begun].filter(({ node }) => node === id)))
    await expect(judge(files)).rejects.toThrow("another run begins here")
  })

  it("is distinguished from a server that loses its disk while others continue", async () => {
    expect(await found([...begun, again[1]!])).toEqual(["currentTerm", 9, 7])
    expect(await found([...begun, again[1]!, begun.at(-1)!, again[0]!, again[2]!])).toEqual(["currentTerm", 9, 7])
  })
})

describe("a misnamed field", () => {
  const renamed = (lines: ReadonlyArray<Fields>, field: string, name: string) =>
    lines.map(({ [field]: value, ...rest }) => ({ ...rest, [name]: value }))
  const restarted = [...begun, see("s1", 1, [1, 1], { ...for1, restart: true })]

  it.for([["vote", "voted_for"], ["restart", "wasRestarted"], ["term", "currentTerm"], ["node", "id"]] as const)(
    "%s as %s is bad input",
    async ([field, name]) => {
      await expect(found(renamed(restarted, field, name))).rejects.toThrow(`"${field}", and "${name}" is ignored`)
    }
  )

  it("is listed where the verdict doesn't depend on it", async () => {
    expect(await notes(renamed(begun, "commit", "commitIndex"))).toContain("ignored fields: commitIndex")
    expect(await found([...begun, see("s2", 1, [1, 1], { vote: "s3", peers: 2 })])).toEqual(["votedFor", 9, 7])
    await expect(found(renamed(begun, "vote", "choice"))).rejects.toThrow('no line has "vote", so')
  })
})

it("a rejection says how many lines were not judged", async () => {
  expect(await notes([...begun, see("s2", 1, [1, 1], for3), ...begun.slice(-2)])).toContain("rejection: 2 lines")
})
