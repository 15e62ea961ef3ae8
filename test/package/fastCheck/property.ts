/** The property passes a correct server, shrinks a lost update, and refuses a server that is down. */
import * as fc from "fast-check"
import { kv } from "lockstep/linearizability"
import { linearizable, NothingReturned, NotLinearizable } from "lockstep/linearizability/fast-check"
import type { Schedule } from "lockstep/linearizability/fast-check"
import assert from "node:assert/strict"

interface Server {
  readonly get: () => Promise<string | null>
  readonly append: (value: string) => Promise<void>
}

const serverOf = (schedule: Schedule, losesUpdates: boolean): Server => {
  let text: string | null = null
  return {
    get: async () => text,
    append: async (value) => {
      const before = text
      await schedule.step("append writes")
      text = ((losesUpdates ? before : text) ?? "") + value
    }
  }
}

const commands = fc.constantFrom(
  { op: "get", key: "x", run: (server: Server): Promise<unknown> => server.get() },
  { op: "append", key: "x", value: "a", run: (server: Server): Promise<unknown> => server.append("a") }
)
const check = (system: (schedule: Schedule) => Server): Promise<void> =>
  fc.assert(linearizable(kv, { system, commands }), { seed: 1 })

await check((schedule) => serverOf(schedule, false))

await assert.rejects(check((schedule) => serverOf(schedule, true)), ({ cause, message }: Error) => {
  assert(cause instanceof NotLinearizable, message)
  assert.deepEqual(message.match(/\b(append|get)(?=\()/g)?.toSorted(), ["append", "append", "get"], message)
  return true
})

const down = (): Promise<never> => Promise.reject(new Error("down"))
await assert.rejects(check(() => ({ get: down, append: down })), ({ cause }: Error) => cause instanceof NothingReturned)
