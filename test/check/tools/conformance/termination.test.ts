// Goal: every input ends in a verdict or in one line about bad input. Method: seeded random lines for the rules, with a
// budget of look-ups; corrupt runs for the reader.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import { Facts } from "../../../../check/tools/conformance/Facts.ts"
import { judge } from "../../../../check/tools/conformance/judge.ts"
import { BadFile } from "../../../../check/tools/conformance/LineFile.ts"
import { observationFrom } from "../../../../check/tools/conformance/parseLine.ts"
import type { Fields } from "../../../../check/tools/conformance/parseLine.ts"
import { begin, rules, take } from "../../../../check/tools/conformance/Observed.ts"
import type { RuleName } from "../../../../check/tools/conformance/Observed.ts"
import { verdictPicture, verdictText } from "../../../../check/tools/conformance/report.ts"
import { begun, temporaryRuns } from "../../runs/conformance/testRuns.ts"

const { fileOf } = temporaryRuns()
const ids = ["s1", "s2", "s3"]
const ruleNames = Object.values(rules).flatMap((stage) => Object.keys(stage) as Array<RuleName>)

const numberOf = (random: Random): number => random.below(30) === 0 ? 2 ** 50 + random.below(3) : random.below(5)

const lineOf = (random: Random, node: string): Fields => {
  const index = numberOf(random)
  return {
    node,
    term: numberOf(random),
    vote: random.of([null, node, node, ...ids, "s4"]),
    leader: random.below(3) === 0,
    last: [index, index === 0 ? 0 : numberOf(random)],
    commit: random.of([0, index, numberOf(random)]),
    applied: random.of([null, null, numberOf(random)]),
    restart: random.below(5) === 0,
    ...index > 0 && random.below(4) === 0 ? { from: index, entries: [[numberOf(random), random.below(2), true]] } : {}
  }
}

/** Every loop of the rules looks up leaders: this makes an endless one throw. */
const limitLookUps = ({ leaders }: Facts): void => {
  let left = 100_000
  const counted = <A>(lookUp: (term: number) => A) => (term: number): A => {
    if (left-- === 0) throw new Error("the rules don't end")
    return lookUp(term)
  }
  Object.assign(leaders, { get: counted(leaders.get.bind(leaders)), has: counted(leaders.has.bind(leaders)) })
}

it("the rules terminate on random lines, also with any rule disabled", () => {
  let taken = 0
  for (let seed = 0; seed < 500; seed++) {
    const random = new Random(seed)
    const silent = new Set(random.below(2) === 0 ? [] : ["s4"])
    const members = [[...ids, ...silent]]
    const f = new Facts(ids, { silent, members, bootstrap: random.of([[], [[2, 1]], [[1, 0], [3, 1]]] as const) })
    limitLookUps(f)
    const aside = new Set(ruleNames.filter(() => random.below(3) < seed % 3))
    for (const id of ids) begin(f, observationFrom(lineOf(random, id), "", 0, members))
    for (let line = 1; line <= 40; line++) {
      if (take(f, observationFrom(lineOf(random, random.of(ids)), "", line, members), aside) === undefined) taken++
    }
  }
  expect(taken).toBeGreaterThan(1000)
})

const sample = readFileSync(join(import.meta.dirname, "../../../../examples/conformance/raft.ndjson"), "utf8").trimEnd()
  .split("\n")
const oddValues = [null, -1, 0, 1.5, 2 ** 53, "", "s9", true, [], [[]], [null], [0, 0], [9, 0], [[1], null], {}]
const fieldNames = [...Object.keys(lineOf(new Random(0), "s1")), "members", "saved", "from", "entries", "snapshot"]

const damaged = (random: Random, text: string): string => {
  const line = JSON.parse(text) as Fields
  return random.of([
    () => "",
    () => text.slice(0, random.below(text.length)),
    () => `${text}\n${random.of(sample)}`,
    () => JSON.stringify(lineOf(random, String(line["node"]))),
    () => JSON.stringify({ ...line, [random.of(fieldNames)]: random.of(oddValues) }),
    () => JSON.stringify({ ...line, [random.of(fieldNames)]: numberOf(random) })
  ])()
}

it("corrupt runs get a verdict, or one line about bad input", async () => {
  const endings = new Set<string>()
  for (let seed = 0; seed < 300; seed++) {
    const random = new Random(seed)
    const lines = sample.slice(random.of([0, 0, random.below(20)]))
      .map((text) => `${random.below(15) === 0 ? damaged(random, text) : text}\n`)
    const parts = seed % 3 === 0 ? Object.groupBy(lines, (text) => text.slice(0, 12)) : { lines }
    const paths = Object.values(parts).map((part) => fileOf(part!))
    try {
      const verdict = await judge(paths, { recent: 5 })
      expect(verdictText(paths, verdict)).not.toMatch(/undefined|NaN|term -/)
      expect(verdictPicture("run", verdict).sheets).toHaveLength(1)
      endings.add(verdict.status)
    } catch (error) {
      if (!(error instanceof BadFile)) throw error
      expect(error.message).toMatch(/^.*\.ndjson(:\d+)?: .+$/)
      endings.add("bad input")
    }
  }
  expect([...endings]).toEqual(expect.arrayContaining(["accepted", "rejected", "bad input"]))
})

it("an aborted signal stops the check", async () => {
  const controller = new AbortController()
  const options = { signal: controller.signal, onProgress: () => controller.abort() }
  await expect(judge([fileOf(begun)], options)).rejects.toThrow(/abort/)
})
