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
  }] as const

  it.each(bugs)("if $title", slow, ({ edit, outcomes, story }) => {
    const wrong = runMutated("story", [edit], new URL("replicaStories.ts", import.meta.url), story)
    expect({ right: stories[story](), wrong }).toEqual(outcomes)
  })
})
