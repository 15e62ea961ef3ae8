// Goal: an ephemeral lock leaves no key, and its tokens grow into those of an ordinary lock. Method: a store in memory.
import { test } from "vitest"
import { counterKey, tokenRange } from "../../../../src/kv/Locks.ts"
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
    ["PTTL l:owner", ":1000"],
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

test("an owner keeps a token of version 0.3.0 until the next epoch", () =>
  runDialogue([
    [String.raw`SET "\x00epochl" 179000000000000`, "+OK"],
    [`MSET l -820999999999999 l:owner "-820999999999999 a"`, "+OK"],
    [lock("a"), ":-820999999999999"],
    [String.raw`SET "\x00epochl" 180000000000000`, "+OK"],
    [lock("a"), ":18000000000001"]
  ]))

test("another option and a foreign value in the counter are refused", () =>
  runDialogue([
    ["LOCKSTEP.LOCK l a 1000 other", "-ERR syntax error"],
    [`SET ${counterKey("l")} x`, "+OK"],
    [lock("a"), `-ERR ${counterKey("l")} has a value that is no token`]
  ]))
