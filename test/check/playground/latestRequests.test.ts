import { describe, expect, it } from "vitest"
import type { RaftMoment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { latestRequestsOf } from "../../../check/playground/page/stage/latestRequests.ts"
import { paragraphsOf } from "./paragraphs.ts"

const sessions = paragraphsOf<RaftMoment>("11a-sessions")

describe("the latest request of a client", () => {
  it("keeps its number in a retry, and has its reply only when the client does", () => {
    const requests = sessions.map(({ engine, m }) => latestRequestsOf(engine, m)[0]!)
    expect(requests.map(({ isRetry, reply, seq, server }) => [seq, isRetry, server, reply?.text])).toEqual([
      [undefined, undefined, "s1", "session 2"],
      [1, false, "s1", undefined],
      [1, false, "s1", undefined],
      [1, false, "s1", undefined],
      [1, true, "s2", undefined],
      [1, true, "s2", "OK"],
      [2, false, "s2", "x"]
    ])
  })

  it("is not replaced by a late copy of an earlier request", () => {
    const { engine, m } = sessions.at(-1)!
    expect(latestRequestsOf(engine, engine.step(m, "client 1 echo 2 at s2").at(-1)!))
      .toEqual(latestRequestsOf(engine, m))
  })

  it("has a lost reply only after the server has applied it", () => {
    const paragraphs = paragraphsOf<RaftMoment>("14a-linearizability").slice(2, 4)
    expect(paragraphs.map(({ engine, m }) => latestRequestsOf(engine, m)[0]!.isReplyLost)).toEqual([false, true])
  })
})
