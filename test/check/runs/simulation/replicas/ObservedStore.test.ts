import { expect, test } from "vitest"
import { ObservedStore } from "../../../../../check/runs/simulation/replicas/ObservedStore.ts"
import { InitKV } from "../../../../../src/kv/Sessions.ts"
import { figure2 } from "../../../../../src/raft/Server.ts"

/** A server has answered a read as of index 1, before any step that applies that entry counts. */
const afterEarlyRead = (value, { isSaved = true } = {}) => {
  const store = new ObservedStore(["s1", "s2", "s3"], figure2, { count() {}, step() {}, violation() {} })
  const log = { keep: 0, append: isSaved ? [{ term: 1, value: "noop" }] : [] }
  store.saved("s1", { sequence: 1, currentTerm: 1, votedFor: "s1", log })
  store.looked("s1", { mode: "stale", keys: ["k"], values: [value], index: 1, committed: 0 })
  const server = store.servers.get("s2")
  const step = () => store.applies({ action: "TimeoutAction", server: "s2", before: server, step: { server } })
  const apply = () => {
    store.history.stateAt = () => InitKV
    step()
  }
  return { store, step, apply }
}

test("a read of an entry that its server has not saved is a violation", () => {
  expect(afterEarlyRead(null, { isSaved: false }).store.violation?.property).toBe("ReadsAreTrue")
})

test.each([[null, undefined], ["wrong", "ReadsAreTrue"]])(
  "an early read of %s is judged when its entry is applied, even if its server has lost its disk",
  (value, property) => {
    const { apply, step, store } = afterEarlyRead(value)
    store.loaded("s1", undefined)
    step()
    expect(store.violation).toBeUndefined()
    apply()
    expect(store.violation?.property).toBe(property)
  }
)

test("an early read that is still not judged at the end of the run is a violation", () => {
  const { store } = afterEarlyRead(null)
  store.finish()
  expect(store.violation?.property).toBe("ReadsAreTrue")
})
