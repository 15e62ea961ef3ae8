// Goal: a script runs only if Lua would read it as a known script, and extending a lock loses no time. Method: variants
// of known scripts over a store in memory.
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import { encodeCommand } from "../../../../src/wire/Resp.ts"
import { MemoryGateway, serverOf, Terminal } from "./fakes.ts"

type Send = (...words: ReadonlyArray<string>) => Promise<string>

/** A connection to a new server in front of this store. */
const connectTo = (gateway: MemoryGateway): Send => {
  const terminal = new Terminal({ ...serverOf(gateway), limits: { key: 64, value: 2 ** 23 } })
  return (...words) => terminal.hear(encodeCommand(words))
}

const release = `if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end`

const releaseWith = (
  name: string
): string => `local ${name} = redis.call('get', KEYS[1]) if not ${name} or ${name} ~= ARGV[1] then return 0 end
   redis.call('del', KEYS[1]) return 1`

describe("the script that releases a lock", () => {
  test.each([
    ["a block comment", `--[[ two\nlines ]] ${release}`],
    ["a block comment with a level", `--[==[ ]] return 0 ]==] ${release}`],
    ["a block comment that opens another", `--[[ [[ ]] ${release}`],
    ["a line comment that resembles a block", `--[= [\n${release} --[`],
    ["a line comment that ends with a carriage return", `-- note\r${release}`],
    ["a comment between two tokens", release.replace("return 0", "return--[[ ]]0")],
    ["a comment of 4 MiB", `--${"x".repeat(2 ** 22)}\n${release}`],
    ["semicolons after statements", `${release.replace(" else", "; else")};`],
    ["another name for its variable", releaseWith("Owner_1")]
  ])("runs with %s", async (_, script) => {
    const send = connectTo(new MemoryGateway())
    await send("SET", "k", "a")
    expect([await send("EVAL", script, "1", "k", "a"), await send("EXISTS", "k")]).toEqual([":1\r\n", ":0\r\n"])
  })

  test.each([
    ["a guard after a block comment", `--[[ guard ]] if ARGV[1] == "a" then return 0 end\n${release}`],
    ["a block comment around it", `--[[\n${release}\n--]]`],
    ["a block comment with a level around it", `--[=[ ]]\n${release}\n--]=]`],
    ["a block comment that never ends", `${release} --[[`],
    ["a guard after a carriage return", `-- note\rdo return 0 end\n${release}`],
    ["a comment inside a string", release.replace(`"del"`, `"del--\n"`)],
    ["a semicolon inside a string", release.replace(`"del"`, `"del;"`)],
    ["quotes that do not match", release.replace(`"del"`, `"del'`)],
    ["a global in another case", release.replace("ARGV", "argv")],
    ["a keyword in another case", release.replace("then", "THEN")],
    ["a semicolon inside an expression", release.replace("return 0", "return; 0")],
    ["a line break before the arguments of a call", release.replace(`call("del"`, `call\n("del"`)],
    ["a space that Lua does not know", release.replace(" then", "\xa0then")],
    ["a variable that hides a global", releaseWith("KEYS")],
    ["a variable that is declared under another name", releaseWith("token").replace("local token", "local other")],
    ["a keyword for a variable", releaseWith("nil")],
    ["a shebang with flags", `#!lua flags=no-writes\n${release}`]
  ])("is refused with %s", async (_, script) => {
    const send = connectTo(new MemoryGateway())
    await send("SET", "k", "a")
    expect(await send("EVAL", script, "1", "k", "a")).toMatch(/^-ERR scripts are not supported/)
    expect(await send("EXISTS", "k")).toBe(":1\r\n")
  })
})

describe("the script that extends a lock", () => {
  // The tokens of redis-py's Lock.extend.
  const extend = `local t = redis.call('get', KEYS[1]) if not t or t ~= ARGV[1] then return 0 end
    local left = redis.call('pttl', KEYS[1]) if not left then left = 0 end if left < 0 then return 0 end
    local ttl = ARGV[2] if ARGV[3] == "0" then ttl = ARGV[2] + left end if tonumber(ttl) <= 0 then return 1 end
    redis.call('pexpire', KEYS[1], ttl) return 1`

  test("adds the time of both calls when two servers run it at once", async () => {
    const gateway = new MemoryGateway(() => Effect.yieldNow)
    const servers = [connectTo(gateway), connectTo(gateway)] as const
    await servers[0]("SET", "k", "a", "PX", "1000")
    const replies = await Promise.all(servers.map((send) => send("EVAL", extend, "1", "k", "a", "500", "0")))
    expect([...replies, await servers[0]("PTTL", "k")]).toEqual([":1\r\n", ":1\r\n", ":2000\r\n"])
  })

  test.each([
    ["replaces the TTL", ["PX", "1000"], ["a", "500", "1"], ":1", ":500"],
    ["leaves another owner's lock alone", ["PX", "1000"], ["b", "500", "0"], ":0", ":1000"],
    ["gives no TTL to a lock without one", [], ["a", "500", "1"], ":0", ":-1"],
    ["shortens the TTL by a negative time", ["PX", "1000"], ["a", "-300", "0"], ":1", ":700"],
    ["never deletes the lock", ["PX", "1000"], ["a", "-1000", "0"], ":1", ":1000"]
  ])("%s", async (_, options, args, reply, ttl) => {
    const send = connectTo(new MemoryGateway())
    await send("SET", "k", "a", ...options)
    expect(await send("EVAL", extend, "1", "k", ...args) + await send("PTTL", "k")).toBe(`${reply}\r\n${ttl}\r\n`)
  })
})
