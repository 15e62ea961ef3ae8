// Goal: each rule about entries and members is necessary. Method: runs that are accepted without that rule, although
// servers apply different entries, or a leader lacks a committed entry.
import { expect, it } from "vitest"
import { Facts } from "../../../../check/tools/conformance/Facts.ts"
import { parseObservation } from "../../../../check/tools/conformance/parseLine.ts"
import type { Observation } from "../../../../check/tools/conformance/Observation.ts"
import { begin, take } from "../../../../check/tools/conformance/Observed.ts"
import type { RuleName } from "../../../../check/tools/conformance/Observed.ts"

type Fields = Readonly<Record<string, unknown>>

const see = (
  node: string,
  term: number,
  last: readonly [number, number],
  vote: string | null,
  rest: Fields = {}
): Fields => ({ node, term, last, vote, ...rest })

const looksOf = (servers: ReadonlyArray<string>, lines: ReadonlyArray<Fields>): ReadonlyArray<Observation> =>
  [...servers.map((node) => see(node, 0, [0, 0], null)), ...lines].map((line, n) =>
    parseObservation(JSON.stringify(line), "run", n + 1, [servers])
  )

/** The first line that is refused, and by which rule. */
const refused = (
  looks: ReadonlyArray<Observation>,
  ...aside: ReadonlyArray<RuleName>
): readonly [RuleName, Observation] | undefined => {
  const f = new Facts([...new Set(looks.map(({ node }) => node))])
  for (const look of looks) {
    if (!f.seen.has(look.node)) {
      begin(f, look)
      continue
    }
    const broken = take(f, look, new Set(aside))
    if (broken !== undefined) return [broken.by, look]
  }
  return undefined
}

/** What a server has applied in the end, by what its lines tell. */
const applied = (looks: ReadonlyArray<Observation>, id: string): ReadonlyArray<string | undefined> => {
  let values: Array<string | undefined> = []
  let count = 0
  for (const { commit, node, written } of looks) {
    if (node !== id) continue
    if (written !== undefined)
      values = [
        ...values.slice(0, written.from - 1),
        ...written.entries.map(({ value }) => value)
      ]
    count = commit
  }
  return values.slice(0, count)
}

const leads = { leader: true }
const three = ["s1", "s2", "s3"]
const elected = [see("s1", 1, [0, 0], "s1"), see("s2", 1, [0, 0], "s1")]
const first = see("s1", 1, [1, 1], "s1", { ...leads, from: 1, entries: [[1, "a"]] })

it.for<readonly [RuleName, ReadonlyArray<Fields>]>([
  ["Matching", [
    ...elected,
    first,
    see("s2", 1, [1, 1], "s1", { from: 1, entries: [[1, "b"]] }),
    see("s1", 1, [1, 1], "s1", { ...leads, commit: 1 }),
    see("s2", 1, [1, 1], "s1", { commit: 1 })
  ]],
  ["Fitting", [
    ...elected,
    first,
    see("s2", 2, [0, 0], "s2"),
    see("s3", 2, [0, 0], "s2"),
    see("s2", 2, [2, 2], "s2", { ...leads, from: 1, entries: [[2, "b"], [2, "c"]] }),
    // Nobody has compared what comes before.
    see("s1", 2, [2, 2], null, { from: 2, entries: [[2, "c"]] }),
    see("s2", 2, [2, 2], "s2", { ...leads, commit: 2 }),
    see("s1", 2, [2, 2], null, { commit: 2 })
  ]]
])("without %s, servers apply different entries", ([rule, lines]) => {
  const looks = looksOf(three, lines)
  expect(refused(looks)?.[0]).toBe(rule)
  expect(refused(looks, rule)).toBeUndefined()
  const [one, other] = [applied(looks, "s1"), applied(looks, "s2")]
  expect(one).toHaveLength(other.length)
  expect(one).not.toEqual(other)
})

it("without OneChange, a leader lacks a committed entry", () => {
  const members = (count: number) => ({ members: ["s1", "s2", "s3", "s4", "s5"].slice(0, count) })
  const vote = { ...members(3) }
  const both = { ...members(5), from: 1, entries: [[1, "with s4", true], [1, "with s5", true]] }
  const looks = looksOf(members(5).members, [
    see("s3", 1, [0, 0], "s3", vote),
    see("s2", 1, [0, 0], "s3", vote),
    see("s3", 1, [2, 1], "s3", { ...leads, ...both }),
    see("s4", 1, [2, 1], null, both),
    see("s5", 1, [2, 1], null, both),
    see("s3", 1, [2, 1], "s3", { ...leads, ...members(5), commit: 2 }),
    see("s1", 2, [0, 0], "s1", vote),
    see("s2", 2, [0, 0], "s1", vote),
    see("s1", 2, [1, 2], "s1", { ...leads, ...vote })
  ])
  expect(refused(looks)?.[0]).toBe("OneChange")
  expect(refused(looks, "OneChange")).toEqual(["Complete", looks.at(-1)])
})
