// Goal: LOCKSTEP.LOCK acquires, and plain Redis commands renew, fence and release. Method: a store in memory.
import { expect, test } from "vitest"
import { runDialogue } from "./dialogue.ts"
import { MemoryGateway, serverOf, Terminal, testLimits } from "./fakes.ts"

const setUp = () => {
  const gateway = new MemoryGateway()
  const terminal = new Terminal(serverOf(gateway))
  const lock = async (name = "l"): Promise<number> => {
    const reply = await terminal.hear(`LOCKSTEP.LOCK ${name} 1000\r\n`)
    expect(reply).toMatch(/^:\d{15}\r\n$/)
    return Number(reply.slice(1))
  }
  return { gateway, lock, say: (dialogue) => runDialogue(dialogue, undefined, terminal) }
}

test("a held lock gives null and keeps its lease, and is free when that has expired", async () => {
  const { gateway, lock, say } = setUp()
  const token = await lock()
  gateway.pass(900)
  await say([["LOCKSTEP.LOCK l 90000", "$-1"], ["PTTL l", ":100"], ["GET l", `$15 | ${token}`]])
  gateway.pass(101)
  expect(await lock()).toBeGreaterThan(token)
})

test("SET IFEQ renews and DELEX releases, but only while the lock is held", async () => {
  const { lock, say } = setUp()
  const token = await lock()
  const [renew, release] = [`SET l ${token} IFEQ ${token} PX 60000`, `DELEX l IFEQ ${token}`]
  await say([[renew, "+OK"], ["PTTL l", ":60000"], [release, ":1"], [release, ":0"], [renew, "$-1"], ["DBSIZE", ":0"]])
  await lock()
  await say([[renew, "$-1"], [release, ":0"], ["PTTL l", ":1000"]])
})

test("a lock does not overwrite a key", () =>
  setUp().say([["SET l mine", "+OK"], ["LOCKSTEP.LOCK l 1000", "$-1"], ["GET l", "$4 | mine"], ["PTTL l", ":-1"]]))

test.each(["a-b-c 30000", "4711 30000", "4711 30000 EPHEMERAL"])(
  "the former LOCKSTEP.LOCK NAME %s is an error without effect",
  (words) =>
    setUp().say([
      [`LOCKSTEP.LOCK l ${words}`, "-ERR wrong number of arguments for 'lockstep.lock' command"],
      ["DBSIZE", ":0"]
    ])
)

test("a bad lease, a long name and a transaction are refused without effect", async () => {
  const { lock, say } = setUp()
  const name = "n".repeat(testLimits.key)
  await say([
    ...["0", "-1"].map((ms) => [`LOCKSTEP.LOCK l ${ms}`, "-ERR invalid expire time in 'lockstep.lock' command"]),
    ...["x", "1.5"].map((ms) => [`LOCKSTEP.LOCK l ${ms}`, "-ERR value is not an integer or out of range"]),
    ["LOCKSTEP.LOCK l 9007199254740993000", "-ERR invalid expire time in 'lockstep.lock' command"],
    [`LOCKSTEP.LOCK ${name}n 1000`, `-ERR key longer than ${testLimits.key} bytes`],
    ["MULTI", "+OK"],
    ["LOCKSTEP.LOCK l 1000", "-ERR LOCKSTEP.LOCK can't be part of a transaction"],
    ["DISCARD", "+OK"],
    ["DBSIZE", ":0"]
  ])
  await lock(name)
})
