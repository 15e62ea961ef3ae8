// Recordings that 0.9.1 no longer passes unchecked.
import { kv, OnlineChecker, OnlineFeed, Recorder } from "lockstep/linearizability"

/** The released programs compile without Node's types, so this stands in for `node:test`. */
const test = async (name: string, holds: boolean): Promise<void> => console.log(`${holds ? "ok" : "FAILED"}: ${name}`)

const throws = (run: () => unknown): boolean => {
  try {
    run()
    return false
  } catch {
    return true
  }
}

const checker = new OnlineChecker(kv)
const client = new Recorder({ online: { checker, onViolation: () => {} }, timeoutMs: Infinity })
  .wrap({ put: async (_value: string) => "OK" }, { put: (value) => ({ op: "put", key: "x", value }) })
await client.put("a").catch(() => {})
await test("a refused output leaves no verdict", throws(() => checker.result()))

const feed = new OnlineFeed(new OnlineChecker(kv))
const backwards = { client: 0, op: "get", key: "x", value: null, call: 2, return: 1, output: null }
await test("the feed refuses a return before its call", throws(() => feed.add(backwards)))
