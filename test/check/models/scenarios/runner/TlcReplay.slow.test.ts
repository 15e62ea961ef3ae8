import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { cpSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, test } from "vitest"
import { specDirectory } from "../../../../../check/models/table/load.ts"
import { projectJar } from "../../../../../check/models/compare/TlcModel.ts"
import { entryAt, lastIndex } from "../../../../../src/raft/Server.ts"
import { runScenario } from "../../../../../check/models/scenarios/runner/Scenario.ts"
import type { Course } from "../../../../../check/models/scenarios/runner/Scenario.ts"
import { replayInTlc } from "../../../../../check/models/scenarios/runner/TlcReplay.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const run = <A, E>(effect: Effect.Effect<A, E, NodeServices.NodeServices>) =>
  Effect.runPromise(Effect.provide(effect, NodeServices.layer))

const replay = (courses: ReadonlyArray<Course>, library?: string) =>
  run(Effect.flatMap(projectJar, (jar) => replayInTlc(courses, jar, library)))

const told = (file: string) => {
  const path = new URL(`../../../../../check/models/scenarios/${file}`, import.meta.url)
  return runScenario(readFileSync(path, "utf8"), file)
}

/** The course with one of its steps changed. */
const altered = (course: Course, step: number, change: (s: Course["steps"][number]) => Course["steps"][number]): Course => ({
  ...course,
  steps: course.steps.map((s, n) => n === step - 1 ? change(s) : s)
})

test.skipIf(!hasJava)("TLC follows a story step by step, on every course that it takes", async () => {
  const { courses } = told("stale-snapshot-and-truncation.txt")
  expect(courses.length).toBe(3)
  expect(await replay(courses)).toEqual([])
})

test.skipIf(!hasJava)("TLC gets stuck where a story says something else than the specification", async () => {
  const [course] = told("leader-completeness-by-commit-term.txt").courses
  const wrong = altered(course!, 9, (s) => ({ ...s, after: { ...s.after, currentTerm: s.after.currentTerm + 1 } }))
  const short = altered(course!, 12, (s) => ({ ...s, label: "ApplyAction", message: undefined }))
  expect((await replay([course!, wrong, short])).map(({ course, step }) => [course, step])).toEqual([[1, 9], [2, 12]])
})

test.skipIf(!hasJava)("what is violated is said of the story in which it is, and of no other", async () => {
  const library = temporaryDirectory()
  cpSync(fileURLToPath(specDirectory), library, { recursive: true })
  const file = join(library, "Properties.tla")
  const text = readFileSync(file, "utf8")
  const false_ = text.replace(/^ElectionSafety ==\n/m, 'ElectionSafety ==\n  servers["s3"].role # "candidate" /\\\n')
  expect(false_).not.toBe(text)
  writeFileSync(file, false_)
  // In the first s3 is a follower all the time; the second begins with its campaign.
  const [other] = told("append-inside-the-snapshot.txt").courses
  const [course] = told("install-over-a-conflict.txt").courses
  const wrong = { step: 1, reason: "ElectionSafety" }
  expect(await replay([course!, other!, course!], library)).toEqual([{ course: 0, ...wrong }, { course: 2, ...wrong }])
})

test("Leader Completeness with the term in which an entry was written is false on the way, and Raft is right", () => {
  const { courses: [course] } = told("leader-completeness-by-commit-term.txt")
  const servers = new Map(course!.servers.map((s) => [s.id, s]))
  let false_ = 0
  for (const { after } of course!.steps) {
    servers.set(after.id, after)
    const all = [...servers.values()]
    for (const s of all) {
      for (let k = 1; k <= s.commitIndex; k++) {
        const { term } = entryAt(s.log, k)
        const lacks = (l: typeof s) => k > lastIndex(l.log) || entryAt(l.log, k).term !== term
        if (all.some((l) => l.role === "leader" && l.currentTerm > term && lacks(l))) false_++
      }
    }
  }
  expect(false_).toBeGreaterThan(0)
})

test("the index that re-appears: s3's log holds w, then y, then w at index 3", () => {
  const { courses: [course] } = told("reappearing-index.txt")
  const seen: Array<string> = []
  for (const { after } of course!.steps) {
    if (after.id !== "s3" || lastIndex(after.log) < 3) continue
    const { value } = entryAt(after.log, 3)
    if (seen.at(-1) !== value) seen.push(value)
  }
  expect(seen).toEqual(["w", "y", "w"])
})
