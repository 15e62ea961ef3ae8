// Goal: a client with a session learns the outcome of each command. Method: sequences of commands and their replies.
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import type { Reply } from "../../../../src/kv/Sessions.ts"
import type { Front } from "../../../../src/client/Frontend.ts"
import type { InternalReadMode } from "../../../../src/client/ReadMode.ts"
import type { Answer, Values } from "../../../../src/client/Servers.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import { memoryReplica, slowRead, MemoryGateway, testServer } from "./fakes.ts"
import { runDialogue } from "./dialogue.ts"

describe("session commands", () => {
  test("each operation gets its reply", () =>
    runDialogue([
      ["LOCKSTEP.OPEN 60000", ":1"],
      ["LOCKSTEP.DO 1 1 1 get k", "$-1"],
      ["LOCKSTEP.DO 1 2 2 put k v", "+OK"],
      ["LOCKSTEP.DO 1 3 3 append k w", "+OK"],
      ["LOCKSTEP.DO 1 4 4 GET k", "$2 | vw"],
      ["lockstep.do 1 5 5 cas k x v", ":0"],
      ["LOCKSTEP.DO 1 6 6 cas k x vw", ":1"],
      ["LOCKSTEP.DO 1 7 7 cas k y", ":0"],
      ["LOCKSTEP.DO 1 8 8 delete k", ":1"],
      ["LOCKSTEP.DO 1 9 9 delete k", ":0"],
      ["LOCKSTEP.DO 1 9 9 delete k", ":0"],
      ["LOCKSTEP.DO 1 10 10 cas k ''", ":1"],
      ["LOCKSTEP.DO 1 11 11 cas k z ''", ":1"],
      ["LOCKSTEP.DO 1 12 12 get k", "$1 | z"]
    ]))

  test("a retry gets the same reply, or STALE once the client has acknowledged that reply", () =>
    runDialogue([
      ["LOCKSTEP.OPEN 60000", ":1"],
      ["LOCKSTEP.DO 1 1 1 append k v", "+OK"],
      ["LOCKSTEP.DO 1 1 1 append k v", "+OK"],
      ["LOCKSTEP.DO 1 2 1 get k", "$1 | v"],
      ["LOCKSTEP.DO 1 3 3 get k", "$1 | v"],
      ["LOCKSTEP.DO 1 1 1 append k v", "-STALE the client has said that it has this answer"],
      ["LOCKSTEP.DO 7 1 1 get k", "-SESSIONEXPIRED no such session any more"]
    ]))

  test("a malformed command is refused without a log entry", () => {
    const numbers = "-ERR session, seq and first are numbers, 1 or more"
    return runDialogue([
      ["LOCKSTEP.OPEN 0", "-ERR timeout is not a number of milliseconds, 1 or more"],
      ["LOCKSTEP.OPEN 1.5", "-ERR timeout is not a number of milliseconds, 1 or more"],
      ["LOCKSTEP.OPEN", "-ERR wrong number of arguments for 'lockstep.open' command"],
      ["LOCKSTEP.OPEN 1 1", "-ERR there are no shards here"],
      ["LOCKSTEP.DO 0 1 1 get k", numbers],
      ["LOCKSTEP.DO 1 x 1 get k", numbers],
      ["LOCKSTEP.DO 1 1 -1 get k", numbers],
      ["LOCKSTEP.DO 1 1 2 get k", "-ERR first is more than seq"],
      ["LOCKSTEP.DO 1 1 1", "-ERR wrong number of arguments for 'lockstep.do' command"],
      ["LOCKSTEP.DO 1 1 1 get", "-ERR syntax error"],
      ["LOCKSTEP.DO 1 1 1 remove", "-ERR syntax error"],
      ["LOCKSTEP.DO 1 1 1 clear 1 2", "-ERR syntax error"],
      ["LOCKSTEP.DO 1 1 1 clear 1", "-ERR there are no shards here"],
      ["LOCKSTEP.DO 1 1 1 get k v", "-ERR syntax error"],
      ["LOCKSTEP.DO 1 1 1 put k", "-ERR syntax error"],
      ["LOCKSTEP.DO 1 1 1 put k v w", "-ERR syntax error"],
      ["LOCKSTEP.DO 1 1 1 cas k", "-ERR syntax error"],
      ["LOCKSTEP.DO 1 1 1 cas k a b c", "-ERR syntax error"],
      ["LOCKSTEP.DO 1 1 1 incr k v", "-ERR syntax error"],
      [`LOCKSTEP.DO 1 1 1 get ${"k".repeat(65)}`, "-ERR key longer than 64 bytes"],
      // Nothing was: this is the first entry.
      ["LOCKSTEP.OPEN 1", ":1"]
    ], testServer(undefined, memoryReplica()))
  })

  test.each<[Answer, string]>([
    [{ type: "notLeader", leader: "s2" }, "-NOTLEADER s2 127.0.0.1:7002"],
    [{ type: "notLeader", leader: null }, "-NOTLEADER"],
    [{ type: "notLeader", leader: "s9" }, "-NOTLEADER"],
    [{ type: "notLeader", leader: "s1" }, "-NOTLEADER"],
    [{ type: "elsewhere", server: "s2" }, "-WRONGGROUP s2 127.0.0.1:7002"],
    [{ type: "elsewhere", server: "s1" }, "-WRONGGROUP s1 127.0.0.1:7001"],
    [{ type: "elsewhere", server: null }, "-WRONGGROUP"],
    [{ type: "busy" }, "-BUSY too much is not committed yet; not taken, ask again later"]
  ])(
    "the replica's result %j becomes an error reply",
    (answer, told) =>
      runDialogue(
        [["LOCKSTEP.OPEN 1", told], ["LOCKSTEP.DO 1 1 1 get k", told]],
        testServer(undefined, memoryReplica(() => answer))
      )
  )

  test("LOCKSTEP.READ reads in the given mode, and reads several keys atomically", async () => {
    const answers: { readonly [mode in InternalReadMode]?: Answer<Values> } = {
      ends: { type: "replied", reply: ["7 9 a"] },
      scan: { type: "replied", reply: [null, "1", "k"] },
      linearizable: { type: "replied", reply: ["a"] },
      lease: { type: "notLeader", leader: "s2" },
      follower: { type: "notLeader", leader: "s2" },
      stale: { type: "replied", reply: [null, "b"] }
    }
    const modes = "-ERR mode is none of linearizable, lease, follower, stale"
    const front: Front["Service"] = { ...memoryReplica(), read: slowRead((mode) => Effect.succeed(answers[mode]!)) }
    await runDialogue([
      ["LOCKSTEP.READ linearizable k", "$1 | a"],
      ["LOCKSTEP.READ lease k", "-NOTLEADER s2 127.0.0.1:7002"],
      ["LOCKSTEP.READ follower k", "-NOTLEADER"],
      ["LOCKSTEP.READ STALE k l", "*2 | $-1 | $1 | b"],
      ["LOCKSTEP.READ fast k", modes],
      ["LOCKSTEP.READ ends k", "$5 | 7 9 a"],
      ["LOCKSTEP.READ ends", modes]
    ], testServer(undefined, undefined, front))
    await runDialogue([
      [`LOCKSTEP.READ scan "\\x00record 1.0.5"`, "*3 | $-1 | $1 | 1 | $1 | k"],
      ["LOCKSTEP.READ scan k", modes],
      ["LOCKSTEP.READ stale k l", "-CROSSSLOT the keys are of several shards, which can't be looked at together"],
      ["LOCKSTEP.READ linearizable k k", "$1 | a"]
    ], testServer(undefined, undefined, { ...front, shards: 10 }))
  })

  test("LOCKSTEP.READ without a key sets the read mode of the connection, until RESET", async () => {
    const { service } = new MemoryGateway()
    const modes: Array<InternalReadMode | undefined> = []
    const read: typeof service.read = (keys, _, mode) =>
      Effect.sync(() => {
        modes.push(mode)
        return keys.map(() => null)
      })
    await runDialogue([
      ["GET k", "$-1"],
      ["LOCKSTEP.READ Stale", "+OK"],
      ["GET k", "$-1"],
      ["MGET k l", "*2 | $-1 | $-1"],
      ["EXISTS k", ":0"],
      ["GETSET k v", "$-1"],
      ["LOCKSTEP.READ fast", "-ERR mode is none of linearizable, lease, follower, stale"],
      ["STRLEN k", ":0"],
      ["RESET", "+RESET"],
      ["GET k", "$-1"]
    ], testServer({ ...service, read }))
    // What GETSET changes, it sees as it is.
    expect(modes.map((mode) => mode ?? "linearizable")).toEqual([
      "linearizable",
      "stale",
      "stale",
      "present-stale",
      "linearizable",
      "stale",
      "linearizable"
    ])
  })

  test("clients learn whether the cluster uses hash tags, and can read the keys of one tag together", async () => {
    const front: Front["Service"] = {
      ...memoryReplica(),
      read: slowRead(() => Effect.succeed({ type: "replied", reply: ["a", "b"] })),
      shards: 1000
    }
    const asked = "LOCKSTEP.READ linearizable {k}a {k}b"
    await runDialogue([
      ["LOCKSTEP.OPEN 1", "-SHARDED 1000 shards: say with which one the session is to be"],
      [asked, "-CROSSSLOT the keys are of several shards, which can't be looked at together"]
    ], testServer(undefined, undefined, front))
    await runDialogue([
      ["LOCKSTEP.OPEN 1", "-TAGGED 1000 shards: say with which one the session is to be"],
      [asked, "*2 | $1 | a | $1 | b"]
    ], testServer(undefined, undefined, { ...front, hashTags: true }))
  })

  test("LOCKSTEP.SERVERS lists the addresses of the servers in the latest configuration", async () => {
    await runDialogue([["LOCKSTEP.SERVERS", "*3 | :0 | $17 | s1 127.0.0.1:7001 | $17 | s2 127.0.0.1:7002"]])
    const addresses = Object.assign(new Map([["s2.2", "127.0.0.1:7002"]]), { index: 12 })
    await runDialogue([["LOCKSTEP.SERVERS", "*2 | :12 | $19 | s2.2 127.0.0.1:7002"]], { ...testServer(), addresses })
  })

  test("in a sharded cluster, a request goes to the shard of its session or of its key", async () => {
    const asked: Array<number | undefined> = []
    const front: Front["Service"] = {
      id: "s1",
      shards: 10,
      ask: ({ type }, _, shard) => {
        asked.push(shard)
        const reply: Reply = type === "open"
          ? { status: "OPENED", session: 1 }
          : { status: "OK", session: 1, seq: 1, response: "a" }
        return Effect.succeed({ type: "replied", reply })
      }
    }
    const range = "-ERR shard is not a number from 1 to 10"
    const key = Buffer.from("é").toString("latin1")
    await runDialogue([
      ["LOCKSTEP.OPEN 1", "-SHARDED 10 shards: say with which one the session is to be"],
      ["LOCKSTEP.OPEN 1 0", range],
      ["LOCKSTEP.OPEN 1 11", range],
      ["LOCKSTEP.OPEN 1 x", range],
      ["LOCKSTEP.OPEN 1 1 1", "-ERR wrong number of arguments for 'lockstep.open' command"],
      ["LOCKSTEP.OPEN 1 10", ":1"],
      [`LOCKSTEP.DO 1 1 1 get ${key}`, "$1 | a"]
    ], testServer(undefined, undefined, front))
    expect(asked).toEqual([10, shardOf("é", 10)])
  })
})
