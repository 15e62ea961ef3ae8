// Goal: a server stops before a leader overwrites its committed entries, and only then. Method: virtual time. A leader
// takes writes and is cut off, and the other two servers elect a leader that lacks those writes.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { CommitConflictError } from "../../../../src/shell/digests/DivergenceError.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"

const [OLD, NEW] = [1, 2]

/**
 * Returns the first leader's failure, and the writes on its disk. With `isCommitted`, a follower saves the old writes,
 * and its disk then goes back in time.
 */
const rejoin = ({ isCommitted, newWrites, oldWrites }) =>
  onVirtualCluster(counter, {}, function*({ leader, members }) {
    const first = yield* leader()
    const [second, third] = members.filter((one) => one !== first)
    let failure
    yield* Effect.forkChild(Effect.catchDefect(first.replica.failed, (error) => Effect.sync(() => failure = error)))
    yield* Effect.sleep(200)
    const savedEarlier = second.records.length

    yield* third.stop
    if (!isCommitted) yield* second.stop
    yield* Effect.replicateEffect(first.replica.ask(OLD, 20), oldWrites)
    for (const one of members) one.delay = ({ message }) => one === first || message.source === first.id ? Infinity : 1
    yield* second.stop
    second.records.length = savedEarlier

    yield* second.start
    yield* third.start
    const next = yield* leader([second, third])
    yield* Effect.replicateEffect(next.replica.ask(NEW), newWrites)
    for (const one of members) one.delay = () => 1
    yield* Effect.sleep(2000)
    const entries = first.records.reduce((kept, { log }) => [...kept.slice(0, log.keep), ...log.append], [])
    return { failure, saved: entries.map(({ value }) => Number(value)).filter((value) => value > 0) }
  })

const logs = [
  { log: "shorter", oldWrites: 5, newWrites: 1 },
  { log: "longer", oldWrites: 1, newWrites: 5 }
]

test.for(logs)("a server stops before a $log log overwrites its committed entries", (writes) => {
  expect(rejoin({ ...writes, isCommitted: true }))
    .toEqual({ failure: expect.any(CommitConflictError), saved: Array(writes.oldWrites).fill(OLD) })
})

test.for(logs)("a server lets a $log log overwrite its uncommitted entries", (writes) => {
  expect(rejoin({ ...writes, isCommitted: false }))
    .toEqual({ failure: undefined, saved: Array(writes.newWrites).fill(NEW) })
})
