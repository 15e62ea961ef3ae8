// Goal: the lessons follow the course, and released links keep working. `#snapshots` and `--lesson snapshots` use a
// lesson's name. A shared run and the stored progress use its id.
import { expect, test } from "vitest"
import { lessonIds } from "../../../check/playground/lessonIds.ts"
import { chapterNames, chapterOf, inCourseOrder, lessonNamed } from "../../../check/playground/lessonNames.ts"

const released = `
  00a-one-server 00b-copies 00c-how-raft-agrees 01a-election 01b-split-vote 01c-no-leader 02a-replication
  02b-two-servers-down 02c-the-panels 03a-crash-and-restart 03b-forgotten-vote 04a-partition 04b-two-leaders
  04c-lost-write 05a-log-repair 05b-longest-log 06a-figure-8 06b-overwrite-a-majority 06c-commit-by-counting
  07a-snapshots 07b-force-a-snapshot 08a-disruption 08b-pre-vote 08c-check-quorum 08d-depose-a-leader
  08e-depose-with-pre-vote 09a-joint-consensus 09b-replace-all-servers 09c-split-the-cluster 10a-read-index
  10b-stale-read 10d-leases 10e-long-lease 11a-sessions 11b-apply-twice 12a-shard-migration 12b-transaction
  12c-old-value 13a-timer-reset 13b-timer-fixed 13c-truncation 13d-truncation-fixed 13e-late-reply
  13f-late-reply-fixed 13g-applied 13h-applied-fixed 13i-old-reply 14a-linearizability 14b-not-linearizable
  14c-blue-then-red 15a-paused-lock-holder 15b-lost-update
`.trim().split(/\s+/)

const ids = lessonIds()

test("each released name leads to its released id", () => {
  expect(released.map((id) => lessonNamed(id.slice("00a-".length), ids))).toEqual(released)
})

test("the lessons pass through each chapter once, in the order of the course", () => {
  expect(ids.map(chapterOf).filter((chapter, n, all) => chapter !== all[n - 1])).toEqual(chapterNames)
  expect(ids.indexOf("14a-linearizability")).toBeLessThan(ids.indexOf("11a-sessions"))
})

test("a lesson without a chapter is refused", () => {
  expect(() => inCourseOrder(["01a-election", "99a-new"])).toThrow("99a-new.txt has no chapter")
})
