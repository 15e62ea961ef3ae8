// Goal: applying entries does not delay a follower's fsync. Method: virtual time, and the order of events.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"

test("a follower starts to save new entries, and applies the committed ones during that save", () =>
  onVirtualCluster(counter, {}, function*({ leader, members, now }) {
    const first = yield* leader()
    const follower = members.find((one) => one !== first)!
    yield* Effect.sleep(200)
    yield* first.replica.ask(1)
    const events: Array<readonly [string, number]> = []
    const start = now()
    const record = (event: string): void => void events.push([event, Math.round(now() - start)])
    follower.onSave = () => record("save")
    follower.replica.onApplied(() => record("apply"))
    yield* first.replica.ask(1)
    expect(events).toEqual([["save", 1], ["apply", 1]])
  }))

test("a follower pauses while too many steps wait for its disk, and resumes when the disk responds", () =>
  onVirtualCluster(counter, { settings: { ...servedSettings, maxInflight: 20_000 } }, function*({ leader, members }) {
    const first = yield* leader()
    const { disk, replica } = members.find((one) => one !== first)!
    yield* Effect.sleep(200)
    disk.closeUnsafe()
    yield* Effect.replicateEffect(first.replica.ask(1), 10_000, { concurrency: "unbounded" })
    yield* Effect.sleep(200)
    const { commitIndex, lastApplied } = yield* replica.status
    expect(commitIndex - lastApplied).toBeGreaterThan(1000)
    disk.openUnsafe()
    yield* Effect.sleep(10)
    expect((yield* replica.applied).state).toBe(10_000)
  }))
