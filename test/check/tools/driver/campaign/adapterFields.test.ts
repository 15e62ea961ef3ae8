// Goal: a field that an adapter omits or misnames neither hides a bug nor puts the blame on a correct Raft.
import { expect, test } from "vitest"
import { drive } from "../../../../../entries/drive.ts"
import { createAdapter } from "../../../../../examples/adapters/typescript/adapter.ts"

/** Drives the example, whose replies pass through `state` and `traits`. */
const driven = ({ bug, runs = 3, state = (it) => it, traits = (it) => it }) => {
  const example = createAdapter(bug)
  const ask = (request) => {
    const reply = example.ask(request)
    return reply.traits ? { traits: traits(reply.traits) } : { ...reply, state: reply.state && state(reply.state) }
  }
  return drive({ ask, close: () => {} }, { runs })
}

const renaming = (field, name) => ({ [field]: value, ...others }) => ({ ...others, [name]: value })

test.for([
  ["traits.restart is missing", { bug: "unsaved-vote", traits: (it) => ({ ...it, restart: undefined }) }],
  ['state has "votedFor" but no "vote"', { state: renaming("vote", "votedFor") }],
  ['state has "voted_for" but no "vote"', { state: renaming("vote", "voted_for") }],
  ['state has "lastIncluded" but no "snapshot"', { state: renaming("snapshot", "lastIncluded") }],
  ['state has "stableIndex" but no "saved"', { state: (it) => ({ ...it, stableIndex: 0 }) }]
])("the adapter fails with: %s", async ([text, changes]) => {
  expect(await driven(changes))
    .toMatchObject({ verdict: "failed", failure: { message: expect.stringContaining(text) } })
})

test("an unsaved vote is a violation", async () => {
  expect(await driven({ bug: "unsaved-vote", runs: 20 })).toMatchObject({ verdict: "violated" })
})

const withoutEmptyVote = ({ vote, ...others }) => vote ? { ...others, vote } : others

test.for([
  ["says that servers do not restart", { traits: (it) => ({ ...it, restart: false }) }],
  ["has fields for debugging", { state: (it) => ({ ...it, role: "any", lastApplied: 0, votedFor: it.vote }) }],
  ["omits an empty vote", { state: withoutEmptyVote }],
  ["omits an empty vote, and repeats it", { state: (it) => ({ ...withoutEmptyVote(it), votedFor: it.vote ?? -1 }) }],
  ["has flags with similar names", { state: (it) => ({ ...withoutEmptyVote(it), preVote: true, durable: true }) }],
  ["has null for saved, beside a similar name", { state: (it) => ({ ...it, saved: null, savedTerm: it.term }) }]
])("a correct Raft passes if its adapter %s", async ([, changes]) => {
  expect(await driven(changes)).toMatchObject({ verdict: "passed" })
})
