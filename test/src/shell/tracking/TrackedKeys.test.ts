// Goal: a leader lets the swap of EXEC succeed only if it knows of every entry since WATCH. Method: a group's real state
// machine, whose entries the test applies, skips or leaves unapplied.
import { expect, test } from "vitest"
import { sightingFrom } from "../../../../src/client/trackedReads.ts"
import { Conditional } from "../../../../src/kv/WatchedKeys.ts"
import { change } from "../../../../src/shards/Configs.ts"
import { Look } from "../../../../src/shards/Group.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import { ByteBudget } from "../../../../src/shell/Budget.ts"
import { Holds } from "../../../../src/shell/tracking/Holds.ts"
import { TrackedKeys } from "../../../../src/shell/tracking/TrackedKeys.ts"
import { writtenInGroup } from "../../../../src/shell/tracking/writtenKeys.ts"

const machine = groupMachine(1, 2)

const serve = (request) => ({ type: "serve", shard: 1, request })
const put = (seq, key) =>
  serve({ type: "command", session: 1, seq, first: 1, operation: { op: "put", key, value: "1" } })

/** A replica of group 1, which has both shards. Its client watches the key `k` of shard 1. */
const watching = (nonce = 1) => {
  let [state, index, listener] = [machine.init, 0, undefined]
  const holds = new Holds(new ByteBudget(2 ** 20))
  const tracked = new TrackedKeys({
    holds,
    random: { nextIntUnsafe: () => nonce },
    onApplied: (given) => listener = given,
    writtenBy: writtenInGroup
  })
  const next = (request) => {
    const entry = { term: 1, type: "command", value: machine.encode(request, 0, state) }
    return { entry, before: state, ...machine.apply(state, index + 1, entry) }
  }
  const apply = (request, isNoticed = true) => {
    const applied = next(request)
    ;[state, index] = [applied.state, index + 1]
    if (isNoticed) listener(index, state, applied)
  }
  const reconfigure = (wish) => ({ type: "reconfigure", config: change(state.config, wish) })
  apply(reconfigure({ type: "join", groups: [1] }))
  apply(serve({ type: "open", timeout: 1000 }))
  holds.open("hold")
  const [text] = tracked.read("hold", ["k"], 1, Look(state, 1, 1), index)
  const swap = Conditional({ op: "swap", from: [], to: [["k", "2"]] }, [sightingFrom("k", text)])
  const passes = (unapplied = [], given = swap) => tracked.proposed(given, index, unapplied) === given
  return { apply, next, reconfigure, passes, holds, swap, serves: () => Look(state, 1, 1) !== undefined }
}

test("a write counts before it is applied, and only for the swaps behind it", () => {
  const { next, passes } = watching()
  const unapplied = [next(put(1, "other"))]
  expect(passes(unapplied)).toBe(true)
  unapplied.push(next(put(2, "k")))
  expect([passes(unapplied), passes()]).toEqual([false, true])
})

test("a snapshot fails the swap, also if entries follow it", () => {
  const [atOnce, later] = [watching(), watching()]
  for (const { apply } of [atOnce, later]) apply(put(1, "k"), false)
  later.apply(put(2, "other"))
  expect([atOnce.passes(), later.passes()]).toEqual([false, false])
})

test("the migration of the key's shard fails the swap, and that of another shard does not", () => {
  const { apply, next, passes, reconfigure, serves } = watching()
  apply(reconfigure({ type: "join", groups: [2] }))
  expect([serves(), passes()]).toEqual([true, true])
  const move = reconfigure({ type: "move", shard: 1, group: 2 })
  expect(passes([next(move)])).toBe(false)
  apply(move)
  expect([serves(), passes()]).toEqual([false, false])
})

test("a swap fails at a leader that has lost the hold, and at another leader with a hold of its own", () => {
  const [first, second] = [watching(1), watching(2)]
  expect([second.passes(), second.passes([], first.swap)]).toEqual([true, false])
  first.holds.release("hold")
  expect(first.passes()).toBe(false)
})
