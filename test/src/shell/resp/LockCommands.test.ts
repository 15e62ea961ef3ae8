// Goal: an ephemeral lock leaves no key, and its tokens grow into those of an ordinary lock. Method: a store in memory.
import { expect, test } from "vitest"
import { counterKey, ownerKey, tokenKey, tokenRange } from "../../../../src/kv/Locks.ts"
import { tagOf } from "../../../../src/shards/shardOf.ts"
import { runDialogue } from "./dialogue.ts"

const lock = (owner: string): string => `LOCKSTEP.LOCK l ${owner} 1000 ephemeral`
const token = (count: number): string => `:${count - tokenRange}`

test("an ephemeral lock is renewed and released like an ordinary one, and all its keys expire", () =>
  runDialogue([
    [lock("a"), token(1)],
    [lock("b"), "$-1"],
    ["LOCKSTEP.LOCK l b 1000", "$-1"],
    ["PEXPIRE l 100", ":1"],
    [lock("a"), token(1)],
    ["PTTL l", ":1000"],
    [`DELEX l IFEQ ${1 - tokenRange}`, ":1"],
    [lock("a"), token(2)],
    [String.raw`PTTL "\x00ownerl"`, ":1000"],
    ["DEL l l:token", ":1"],
    ["LOCKSTEP.LOCK l b 1000", ":1"],
    [lock("a"), "$-1"],
    ["DEL l", ":1"],
    [lock("a"), ":2"]
  ]))

test("an owner gets a new token in a new epoch", () =>
  runDialogue([
    [lock("a"), token(1)],
    [String.raw`SET "\x00epochl" 5000`, "+OK"],
    [lock("b"), "$-1"],
    [lock("a"), token(501)],
    ["PTTL l", ":1000"]
  ]))

test("a token is positive in a cluster with an epoch, and has one digit fewer than an ordinary one", () =>
  runDialogue([
    [String.raw`SET "\x00epochl" 179000000000000`, "+OK"],
    [lock("a"), ":17900000000001"],
    [lock("a"), ":17900000000001"],
    ["DEL l", ":1"],
    ["LOCKSTEP.LOCK l a 1000", ":179000000000001"]
  ]))

test.each([["an ordinary", "", ":1"], ["an ephemeral", " EPHEMERAL", token(1)]])(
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

test("another option and a foreign value in the counter are refused", () =>
  runDialogue([
    ["LOCKSTEP.LOCK l a 1000 other", "-ERR syntax error"],
    [`SET ${counterKey("l")} x`, "+OK"],
    [lock("a"), `-ERR ${counterKey("l")} has a value that is no token`]
  ]))
