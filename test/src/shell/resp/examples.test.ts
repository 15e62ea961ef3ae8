// Goal: each example in the command table is a valid use, since the slow tests derive their requests from it.
// Method: a new server for each example, on which the example's keys have the value 1.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { keysIn } from "../../../../src/shell/resp/Command.ts"
import { table } from "../../../../src/shell/resp/Commands.ts"
import { exampleParts } from "./examples.ts"
import { runSmall, startSmallServer } from "./SmallServer.ts"

const exampleOf = (name: string): ReadonlyArray<string> => [name, ...table.get(name)!.example]

/** The request that precedes an example on its connection, in place of those that set its keys. */
const preludes: Readonly<Record<string, ReadonlyArray<string>>> = {
  EXEC: ["MULTI"],
  DISCARD: ["MULTI"],
  EVALSHA: exampleOf("SCRIPT"),
  "LOCKSTEP.LOCK": ["DEL", "lock"],
  "LOCKSTEP.DO": exampleOf("LOCKSTEP.OPEN"),
  "LOCKSTEP.WATCH": ["HELLO", "3"]
}

test.each([...table])("the example of %s succeeds", (name, command) => {
  const [words, prelude] = [exampleOf(name), preludes[name]]
  const requests = [
    ...prelude === undefined ? keysIn(words, command).map((key) => ["SET", key, "1"]) : [prelude],
    words
  ]
  const replies = runSmall(Effect.gen(function*() {
    const server = yield* startSmallServer(name === "LOCKSTEP.TXN" ? "intents" : "unsharded")
    const send = yield* server.connect
    return yield* Effect.forEach(requests, (request) => send(...request))
  }))
  expect(replies.filter(({ type }) => type === "error")).toEqual([])
})

test.each([
  ["MSET", [0, "1", 1, "2", 2, "3"]],
  ["BITOP", ["OR", 0, 1, 2]],
  ["OBJECT", ["ENCODING", 0]],
  ["SCAN", ["0", "COUNT", "1000"]]
])("the keys in the example of %s are replaced by position", (name, parts) => {
  expect(exampleParts(table.get(name)!, (n) => n)).toEqual(parts)
})
