// Goal: each kind of directory has its verdict, before and after a start. Method: chosen identities.
import { expect, test } from "vitest"
import { Begin, Blank, KnownOf } from "../../../../src/shell/identity/DiskIdentity.ts"
import type { Folder } from "../../../../src/shell/identity/DiskIdentity.ts"
import { verdictOf } from "../../../../src/shell/identity/Verdict.ts"
import type { Evidence, Verdict } from "../../../../src/shell/identity/Verdict.ts"

const used: Folder = { ...Begin(Blank, "aaaa"), standing: "counts", end: 5 }

test.each<[string, Verdict, Folder, Evidence]>([
  ["an empty directory", "new", Blank, { end: 0 }],
  ["a directory after a crash", "intact", used, { end: 6 }],
  ["a copy after a clean shutdown", "intact", { ...used, copied: true, stopped: true }, { end: 5 }],
  ["a copy after a crash", "another", { ...used, copied: true }, { end: 5 }],
  ["an older directory of a group", "another", used, { end: 5, known: KnownOf(Begin(used, "bbbb")) }],
  ["a log that ends too early", "shortened", used, { end: 4 }],
  ["a moved log that ends too early", "shortened", { ...used, copied: true, stopped: true }, { end: 4 }],
  ["a log that lacks what a leader has reported", "shortened", { ...used, outdated: true }, { end: 5 }]
])("%s is %s", (_, verdict, folder, evidence) => {
  expect([verdictOf(folder, evidence), verdictOf(Begin(folder, "cccc"), evidence)]).toEqual([verdict, verdict])
})
