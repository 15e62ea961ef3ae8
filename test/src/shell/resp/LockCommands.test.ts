// Goal: an ephemeral lock leaves no key, and its tokens grow into those of an ordinary lock. Method: a store in memory.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { notDone, rejected } from "../../../../src/client/Gateway.ts"
import { tokenBase } from "../../../../src/kv/Epochs.ts"
import { ownerKey, tokenKey } from "../../../../src/kv/Locks.ts"
import { tagOf } from "../../../../src/shards/shardOf.ts"
import { runDialogue } from "./dialogue.ts"
import { MemoryGateway, Terminal, testServer } from "./fakes.ts"

const lock = (owner: string): string => `LOCKSTEP.LOCK l ${owner} 1000 ephemeral`
const token = (count: number): string => `:${tokenBase + count}`

test("an ephemeral lock is renewed and released like an ordinary one, and all its keys expire", () =>
  runDialogue([
    [lock("a"), token(1)],
    [lock("b"), "$-1"],
    ["LOCKSTEP.LOCK l b 1000", "$-1"],
    ["PEXPIRE l 100", ":1"],
    [lock("a"), token(1)],
    ["PTTL l", ":1000"],
    [`DELEX l IFEQ ${tokenBase + 1}`, ":1"],
    [lock("a"), token(2)],
    [String.raw`PTTL "\x00ownerl"`, ":1000"],
    ["DEL l l:token", ":1"],
    ["LOCKSTEP.LOCK l b 1000", token(3)],
    [lock("a"), "$-1"],
    ["DEL l", ":1"],
    [lock("a"), token(4)],
    ["EXISTS l:token", ":1"]
  ]))

test("an owner gets a new token in a new epoch", () =>
  runDialogue([
    [lock("a"), token(1)],
    [String.raw`SET "\x00epochl" 5000`, "+OK"],
    [lock("b"), "$-1"],
    [lock("a"), token(2)],
    ["PTTL l", ":1000"]
  ]))

test("tokens grow across a flush, and an owner whose token key is gone gets a new token", () =>
  runDialogue([
    ["LOCKSTEP.LOCK l a 1000", token(1)],
    ["FLUSHDB", "+OK"],
    ["LOCKSTEP.LOCK l b 1000", token(2)],
    ["DEL l:token", ":1"],
    ["LOCKSTEP.LOCK l a 1000", "$-1"],
    ["LOCKSTEP.LOCK l b 1000", token(3)],
    ["LOCKSTEP.LOCK l b 1000", token(3)]
  ]))

test.each([[false, "-OOM full", ":0"], [true, "-UNKNOWN outcome unknown: OOM full", ":1"]])(
  "a refused draw releases its ticket, or else has an unknown outcome (release fails: %s)",
  (isReleaseRefused, reply, exists) => {
    const refused = Effect.fail(rejected("OOM full"))
    const { service } = new MemoryGateway(({ to }) => isReleaseRefused && to?.[0]?.[1] === null ? refused : Effect.void)
    return runDialogue([[lock("a"), reply], ["EXISTS l", exists]], testServer({ ...service, draw: () => refused }))
  }
)

test("a draw that times out leaves time to release the ticket", () => {
  let now = 0
  const { service } = new MemoryGateway()
  const gateway = {
    ...service,
    draw: (_, timeoutMs) => Effect.andThen(Effect.sync(() => now += timeoutMs), Effect.fail(notDone("no leader"))),
    execute: (operation, timeoutMs) => timeoutMs < 50 ? Effect.fail(notDone("too late")) : service.execute(operation)
  }
  return runDialogue(
    [[lock("a"), "-BUSY not done: no leader"], ["EXISTS l", ":0"]],
    testServer(gateway, undefined, undefined, () => now)
  )
})

/** Each owner asks for the free lock at once. Every request to the store takes a moment, and `refusals` draws fail. */
const contend = async (owners, refusals = 0) => {
  const { service } = new MemoryGateway(() => Effect.yieldNow)
  const refused = Effect.fail(rejected("OOM full"))
  let draws = 0
  const server = testServer({
    ...service,
    draw: (key) => ++draws <= refusals ? Effect.andThen(service.draw(key), refused) : service.draw(key)
  })
  await runDialogue([["SET l:token 5", "+OK"]], server)
  const replies = await Promise.all(owners.map((owner) => new Terminal(server).hear(`${lock(owner)}\r\n`, 200)))
  return { draws, replies: replies.map((reply) => reply.trim()) }
}

test("of the owners that find a lock free at one server, only one draws a token", async () => {
  expect(await contend(["a", "b", "a", "c"])).toEqual({ draws: 1, replies: [token(1), "$-1", token(1), "$-1"] })
})

test("no owner gets null for an acquisition that has failed", async () => {
  expect(await contend(["a", "b", "c"], 1)).toEqual({ draws: 2, replies: ["-OOM full", token(2), "$-1"] })
})

test("tokens grow across a flush, after a client of 0.10.0 has counted ahead of the draws", () =>
  runDialogue([
    [`SET l:token ${tokenBase + 30}`, "+OK"],
    ["LOCKSTEP.LOCK l a 1000", token(31)],
    ["FLUSHDB", "+OK"],
    ["LOCKSTEP.LOCK l b 1000", token(32)]
  ]))

test("an owner finishes an acquisition that has left its ticket", () =>
  runDialogue([
    [String.raw`MSET l "ticket 7" "\x00ownerl" "ticket 7 a"`, "+OK"],
    [lock("b"), "$-1"],
    [lock("a"), token(1)]
  ]))

test.each([["ordinary", 179000000000005], ["ephemeral", 17900000000005]])(
  "an %s token of 0.10.0 is renewed",
  (kind, stored) =>
    runDialogue([
      [String.raw`MSET l ${stored} "\x00ownerl" "${stored} a" "\x00epochl" 179000000000000`, "+OK"],
      ...kind === "ordinary" ? [[`SET l:token ${stored}`, "+OK"]] : [],
      [lock("a"), `:${stored}`]
    ])
)

test.each([["an ordinary", "", token(1)], ["an ephemeral", " EPHEMERAL", token(1)]])(
  "%s lock leaves the user's key NAME:owner alone",
  (_, option, first) =>
    runDialogue([
      ["SET l:owner ada", "+OK"],
      [`LOCKSTEP.LOCK l a 1000${option}`, first],
      ["GET l:owner", "$3 | ada"],
      ["SET l:owner bea", "+OK"],
      [`LOCKSTEP.LOCK l a 1000${option}`, first],
      ["PTTL l:owner", ":-1"]
    ])
)

test("the owner's key has the lock's hash tag, and is no longer than the token's key", () => {
  for (const name of ["{report}", "a{b}c"]) expect(tagOf(ownerKey(name))).toBe(tagOf(name))
  expect(ownerKey("l").length).toBeLessThanOrEqual(tokenKey("l").length)
})

test("another option, a transaction and a user's value in the token key are refused", () =>
  runDialogue([
    ["LOCKSTEP.LOCK l a 1000 other", "-ERR syntax error"],
    ["MULTI", "+OK"],
    [lock("a"), "-ERR LOCKSTEP.LOCK can't be part of a transaction"],
    ["DISCARD", "+OK"],
    ["SET l:token 999999999999999", "+OK"],
    [lock("a"), "-ERR l:token has a value that is no token"],
    ["EXISTS l", ":0"]
  ]))
