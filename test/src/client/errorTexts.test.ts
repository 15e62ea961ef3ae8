// Goal: the error texts by which clients and servers of released versions decide never change. Method: the literal
// texts, beside the replies of a server and the manual.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import {
  hasNoRoom,
  isConverted,
  isDoubted,
  isOlder,
  knowsNoCommand,
  knowsNoMode,
  knowsNoOperation
} from "../../../src/client/Servers.ts"
import { Terminal, testServer } from "../shell/resp/fakes.ts"

const manual = readFileSync(new URL("../../../docs/reference/formats.md", import.meta.url), "utf8")

test.each([
  ["a key may have ended: only the log can tell", isDoubted],
  [
    "ERR the shard is converted to intents: reserved keys are refused, and cross-shard operations need a newer client library",
    isConverted
  ],
  ["ERR mode is none of", knowsNoMode],
  ["the program of a server is older", isOlder],
  ["ERR syntax error", knowsNoOperation],
  ["ERR unknown command", knowsNoCommand],
  ["ERR max number of clients reached", hasNoRoom]
])("error text %# is unchanged, and the manual lists it", (released, text) => {
  expect(text).toBe(released)
  expect(manual).toContain(`\`${released}\``)
})

test.each([
  ["LOCKSTEP.READ other k", `-${knowsNoMode} `],
  ["LOCKSTEP.DO 1 1 1 other k", `-${knowsNoOperation}\r\n`],
  ["LOCKSTEP.OTHER", `-${knowsNoCommand} `]
])("a server replies to %s with its text", async (command, beginning) => {
  const terminal = new Terminal(testServer())
  expect((await terminal.hear(`${command}\r\n`)).slice(0, beginning.length)).toBe(beginning)
})
