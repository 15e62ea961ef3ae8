import { describe, expect, test } from "vitest"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import { type Reply, type Request, transports } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { scenarios } from "../../../../../check/tools/driver/scenarios/index.ts"
import { long } from "../../../../support/long.ts"
import { exampleWith } from "../campaign/exampleWith.ts"
import { stepsToLoss } from "./playing.ts"

/** A follower saves appended entries at its next tick, and sends nothing until then. */
const withSlowFollowers = (adapter: Adapter): Adapter => {
  const disks = new Map<number, { saved: number; waiting: NonNullable<Reply["sent"]> }>()
  const ask = async (request: Request): Promise<Reply> => {
    const reply = await adapter.ask(request) as Reply
    if (request.op === "reset") {
      disks.clear()
      return reply
    }
    const state = reply.state!
    const [first] = state.snapshot!
    const last = first + state.log.length
    const disk = disks.get(request.server) ?? { saved: last, waiting: [] }
    const sent = [...request.op === "start" ? [] : disk.waiting, ...reply.sent ?? []]
    const saves = request.op === "tick" || request.op === "start" || state.leader || last <= disk.saved
    const saved = saves ? last : Math.max(first, disk.saved)
    disks.set(request.server, { saved, waiting: saved < last ? sent : [] })
    return { ...reply, state: { ...state, saved }, sent: saved < last ? [] : sent }
  }
  return { ...adapter, ask }
}

describe.each(transports)("followers with slow disks, over %s", (transport) => {
  test.each(scenarios)("$name reaches its point if it does with fast disks", async ({ play, servers }) => {
    const reaches = async (adapter: Adapter) => play(await Run.begin(adapter, { servers, seed: 1 }))
    const example = () => exampleWith({ traits: { transport } })
    expect(await reaches(withSlowFollowers(example()))).toBe(await reaches(example()))
  })

  test("old-replies shows a lost write if the leader counts old replies", async () => {
    const adapter = withSlowFollowers(exampleWith({ bug: "old-reply", traits: { transport } }))
    expect(await stepsToLoss("old-replies", adapter, 5)).toBeLessThan(300)
  })
})

test("a correct Raft with slow disks passes, and recovers in every run", long, async () => {
  const { summary, verdict } = await drive(withSlowFollowers(exampleWith({})), { runs: 50 })
  expect(verdict).toBe("passed")
  expect(summary.recovery).toMatchObject({ recovered: 50, unjudged: 0 })
})
