// Goal: applying entries does not delay a follower's fsync. Method: virtual time, and the order of events.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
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
