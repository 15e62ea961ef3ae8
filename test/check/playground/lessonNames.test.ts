// Goal: the lessons follow the course, and released links keep working. `#snapshots` and `--lesson snapshots` use a
// lesson's name. A shared run and the stored progress use its id.
import { expect, test } from "vitest"
import { lessonIds } from "../../../check/playground/lessonIds.ts"
import {
  chapterNames,
  chapterOf,
  inCourseOrder,
  lessonNamed,
  namesNear
} from "../../../check/playground/lessonNames.ts"
import digests from "./releasedLessons.json" with { type: "json" }

const released = Object.keys(digests)
const ids = lessonIds()

test("each released name leads to its released id", () => {
  expect(released.map((id) => lessonNamed(id.slice("00a-".length), ids))).toEqual(released)
})

test("the lessons pass through each chapter once, in the order of the course", () => {
  expect(ids.map(chapterOf).filter((chapter, n, all) => chapter !== all[n - 1])).toEqual(chapterNames)
  expect(ids.indexOf("14a-linearizability")).toBeLessThan(ids.indexOf("11a-sessions"))
})

test.each([
  ["Snapshots", ["snapshots"]],
  ["figure8", ["figure-8"]],
  ["lease", ["leases", "long-lease"]],
  ["stael-read", ["stale-read"]],
  ["a", []]
])("the names near %s are %j", (typed, names) => {
  expect(namesNear(typed, ids)).toEqual(names)
})

test("a lesson without a chapter is refused", () => {
  expect(() => inCourseOrder(["01a-election", "99a-new"])).toThrow("99a-new.txt has no chapter")
})
