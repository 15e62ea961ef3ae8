import { expect, test } from "vitest"
import { lastOf, transports } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { actionsOf, perform } from "../../../../../check/tools/driver/moves/actions.ts"
import { play } from "../../../../../check/tools/driver/moves/play.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { exampleWith } from "../campaign/exampleWith.ts"

const begin = (): Promise<Run> => Run.begin(exampleWith(), { servers: 3, seed: 1 })

test("moves involve only the servers that they name, and stop at their goal", async () => {
  const run = await begin()
  expect(await play(run, { move: "elect", server: 1, voters: [2] })).toBe(true)
  expect(await play(run, { move: "write", server: 1, count: 1 })).toBe(true)
  expect(await play(run, { move: "replicate", server: 1, peers: [2], until: "stored" })).toBe(true)
  expect([lastOf(run.state(2))[0], run.state(1).commit]).toEqual([1, 0])
  expect(await play(run, { move: "replicate", server: 1, peers: [2], until: "committed" })).toBe(true)
  expect([run.state(1).commit, run.state(3).term]).toEqual([1, 0])
  expect(await play(run, { move: "elect", server: 3, voters: [1, 2] })).toBe(false)
})

test.for(transports)("a held link over %s neither delivers nor loses until its release", async (transport) => {
  const run = await Run.begin(exampleWith({ traits: { transport } }), { servers: 3, seed: 1 })
  await play(run, { move: "hold", from: 2, to: 1 })
  await play(run, { move: "campaign", server: 1 })
  await play(run, { move: "settle", servers: [1, 2] })
  await play(run, { move: "isolate", server: 1 })
  expect([run.state(2).vote, run.state(1).leader]).toEqual([1, false])
  expect(await play(run, { move: "release" })).toBe(true)
  expect(run.state(1).leader).toBe(true)
})

test.for(transports)("elect loses what a voter sends over %s while its clock passes stickyMs", async (transport) => {
  const run = await Run.begin(exampleWith({ traits: { transport, stickyMs: 300 } }), { servers: 3, seed: 1 })
  for (const server of [1, 2, 3]) {
    const since = run.transcript.length
    expect(await play(run, { move: "elect", server, voters: run.servers })).toBe(true)
    await play(run, { move: "settle", servers: run.servers })
    const requests = run.transcript.slice(since).filter(({ message }) => message?.text.startsWith("RequestVote"))
    const ofVoters = requests.filter(({ message }) => message!.from !== server)
    expect(new Set(ofVoters.map(({ step }) => step.op))).toEqual(new Set(server === 1 ? [] : ["lose"]))
  }
})

test("actions find their messages after a deletion has changed the ids", async () => {
  const run = await begin()
  await play(run, { move: "campaign", server: 3 })
  await play(run, { move: "elect", server: 1, voters: [2] })
  const shorter = await begin()
  await perform(shorter, actionsOf(run).filter((action) => !("server" in action) || action.server !== 3))
  expect([shorter.state(1).leader, shorter.state(3).term]).toEqual([true, 0])
  expect(shorter.steps.at(-1)).not.toEqual(run.steps.at(-1))
})
