// Goal: the checks find bugs in the serving code of `lockstep/replica`. Method: the runs of `simulate`, and scripted
// scenarios for the cases that those runs never generate.
import { describe, expect, it } from "vitest"
import { searchFor } from "./findMutants.ts"
import { replicaMistakes } from "./replicaMutants.ts"
import { runMutated } from "./runMutated.ts"
import { stories } from "./replicaStories.ts"

const slow = { timeout: 600_000 }

describe("A bug injected into lockstep/replica", () => {
  it.each(Object.keys(replicaMistakes))("is found by simulate, and replays: %s", slow, (name) => {
    const { failure } = searchFor(name)
    expect(replicaMistakes[name]!.properties).toContain(failure?.property)
    expect(failure?.isReproducible).toBe(true)
  })
})

describe("A scripted scenario detects the bug", () => {
  const surveyor = "src/replica/versions/Surveyor.ts"
  const reading = "src/replica/node/reading.ts"
  const bugs = [{
    title: "a new survey keeps the reports of the last one",
    edit: { file: surveyor, from: "Record(NewSurvey(round), id,", to: "Record({ ...survey, round }, id," },
    story: "early report",
    outcomes: { right: false, wrong: true }
  }, {
    title: "a report counts for the survey in which it arrives",
    edit: { file: surveyor, from: "Record(survey, source, round,", to: "Record(survey, source, survey.round," },
    story: "late report",
    outcomes: { right: false, wrong: true }
  }, {
    title: "a forwarded command is taken twice",
    edit: { file: "src/replica/node/forwarding.ts", from: `arrival !== "new"`, to: `arrival === "unknown"` },
    story: "late copy",
    outcomes: { right: 1, wrong: 11 }
  }, {
    title: "a leader's token is only its term",
    edit: { file: reading, from: "token: epoch.reply + term", to: "token: term" },
    story: "restores",
    outcomes: { right: true, wrong: false }
  }, {
    title: "a leader gets a token without a majority",
    edit: { file: reading, from: `read("linearizable", epochOf)`, to: `read("stale", epochOf)` },
    story: "isolated leader",
    outcomes: { right: null, wrong: 1 }
  }, {
    title: "an empty server without oldestVersion reads older data as its own",
    edit: { file: "src/replica/machine/lineage.ts", from: "oldestVersion = 0,", to: "oldestVersion = 1," },
    story: "empty server",
    outcomes: { right: [[1, 12], [1, 12]], wrong: [[1, 12], [1, 12], [1, 12]] }
  }, {
    title: "a move without previous takes no snapshot",
    edit: { file: "src/replica/versions/withVersions.ts", from: "= readsOlderData(machine)", to: "= hasPrevious" },
    story: "deleted oldestVersion",
    outcomes: { right: 3, wrong: 0 }
  }] as const

  it.each(bugs)("if $title", slow, ({ edit, outcomes, story }) => {
    const wrong = runMutated("story", [edit], new URL("replicaStories.ts", import.meta.url), story)
    expect({ right: stories[story](), wrong }).toEqual(outcomes)
  })
})
