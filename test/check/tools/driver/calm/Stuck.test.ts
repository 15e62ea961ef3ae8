import { expect, test } from "vitest"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Reply } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { Phase } from "../../../../../check/tools/driver/calm/phase.ts"
import { type Stuck, stuckOf } from "../../../../../check/tools/driver/calm/Stuck.ts"
import { type Explanation, explanationOf } from "../../../../../check/tools/driver/explanation/Explanation.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { exampleAs, original, type Variant } from "./variants.ts"

/** Only s1 campaigns, and s3 hears its leader but stores nothing. */
const deafFollower: Variant = {
  campaign() {
    if (this.id === 1) original.campaign.call(this)
  },
  receive(message) {
    if (this.id !== 3 || message.type !== "AppendEntries") original.receive.call(this, message)
  }
}

const stuckAmong = async (adapter: Adapter, servers: ReadonlyArray<number>): Promise<Stuck & Explanation> => {
  const run = await Run.begin(adapter, { servers: 3, seed: 1 })
  const calm = { servers, losesAll: false }
  const stuck = stuckOf(run, calm, await new Phase(run, calm).play(6000))
  return { ...stuck, ...explanationOf(stuck, run.transcript), rule: "Stuck" }
}

test("a follower that lags behind a working majority is named", async () => {
  const { reason, text } = await stuckAmong(exampleAs(deafFollower), [1, 2, 3])
  expect(reason).toMatch(/^s3 applies no new value/)
  expect(text).toMatch(/^The cluster commits new values, but s3 lags behind/)
})

test("a follower that lags behind a leader that needs it is named", async () => {
  const { text } = await stuckAmong(exampleAs(deafFollower), [1, 3])
  expect(text).toMatch(/^s3 lags behind the leader s1, which cannot commit without it/)
})

test.for<[string, Variant]>([
  ["nobody leads", { campaign() {} }],
  ["the leader ignores that its followers have stored a value", {
    receive(message) {
      if (this.role !== "leader") original.receive.call(this, message)
    }
  }]
])("the majority is named if %s", async ([, variant]) => {
  expect((await stuckAmong(exampleAs(variant), [1, 2, 3])).text).toMatch(/^A majority of the servers commits/)
})

/** The texts of s1's messages to s3 are those of `text`. */
const renamed = (text: (n: number) => string): Adapter => {
  const adapter = exampleAs(deafFollower)
  let n = 0
  return {
    ...adapter,
    ask: (request) => {
      const reply = adapter.ask(request) as Reply
      return { ...reply, sent: reply.sent?.map((it) => it.to === 3 ? { ...it, text: text(n++) } : it) }
    }
  }
}

test("a cycle has the messages that differ only in their digits", async () => {
  const { cycle } = await stuckAmong(renamed((n) => `Append prev=${n % 3}`), [1, 2, 3])
  expect(cycle.map(({ text }) => text).sort()).toEqual(["Append prev=0", "Append prev=1", "Append prev=2"])
})

test.for(["Entries:[N]", "entries=N"])("a cycle does not repeat a message in which only %s grows", async (length) => {
  const text = (n: number): string => `Append prev=${n % 2} ${length.replace("N", String((n >> 2) - n % 2))}`
  const { cycle } = await stuckAmong(renamed(text), [1, 2, 3])
  expect(cycle.map(({ text }) => text.split(" ")[1]).sort()).toEqual(["prev=0", "prev=1"])
})

test("numbers that never repeat leave room for a rare message", async () => {
  const { cycle } = await stuckAmong(renamed((n) => n % 25 === 0 ? "Snapshot" : `Append ${9999 - n}`), [1, 2, 3])
  expect(cycle).toHaveLength(16)
  expect(cycle.map(({ text }) => text)).toContain("Snapshot")
})
