import { expect, test } from "vitest"
import { lock, Recorder } from "lockstep/linearizability"
import "lockstep/linearizability/vitest"

/** A correct lock service. Its first reply is lost. */
const startService = () => {
  let holder: string | undefined
  let replies = 0
  return (owner: string) => ({
    tryacquire: async () => {
      const isFree = holder === undefined
      if (isFree) holder = owner
      if (replies++ === 0) throw new Error("timeout")
      return isFree
    },
    release: async () => {
      const isHolder = holder === owner
      if (isHolder) holder = undefined
      return isHolder
    }
  })
}

test("an owner releases the lock that it took without a reply", async () => {
  const [recorder, connect] = [new Recorder(), startService()]
  const client = (owner: string) =>
    recorder.wrap(
      connect(owner),
      { tryacquire: () => ({ op: "tryacquire", key: "job" }), release: () => ({ op: "release", key: "job" }) },
      { keepsNumber: true }
    )
  const [first, second] = [client("first"), client("second")]
  await expect(first.tryacquire()).rejects.toThrow("timeout")
  expect([await second.tryacquire(), await first.release(), await second.tryacquire()]).toEqual([false, true, true])
  expect(recorder.history()).toBeLinearizable(lock)
})
