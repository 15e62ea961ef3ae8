// Goal: the list of known bugs still fits the served code, and the search for one works.
// `node test/check/zoo/simulation/findMutants.ts` searches for all of them.
import { describe, expect, it } from "vitest"
import { searchFor } from "./findMutants.ts"
import { mistakes } from "./systemMutants.ts"

describe("A known bug", () => {
  const searched = [
    "shortened-log",
    "healthy-replay",
    "no-deadline",
    "whole-waits",
    "clock-ahead",
    "no-carry",
    "admits-all",
    "leaked-fetch",
    "no-epoch",
    "directory-term",
    "stale-cut",
    "no-first-epoch",
    "restarted-copy",
    "dead-home",
    "recreated-group",
    "endless-lease",
    "queue-kept-alive",
    "unapplied-write",
    "stale-watcher",
    "torn-delete",
    "torn-exists",
    "listed-flush",
    "listed-shard-flush",
    "digest-too-early",
    "oversized-entry",
    "listed-voters",
    "mixed-logs",
    "no-origins",
    "refused-joiner"
  ]

  it.each(searched)("is found, and replays: %s", { timeout: 600_000 }, (name) => {
    const { failure } = searchFor(name)
    expect(mistakes[name]!.properties).toContain(failure?.property)
    expect(failure).toMatchObject({ isReproducible: true, path: expect.stringMatching(/^\d+$/) })
  })
})
