// Goal: the error texts by which clients and servers decide change only with the version of the protocol. Method: the
// literal texts, beside the manual.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { hasNoRoom, hasOtherProtocol, isConverted, isDoubted, knowsNoCommand } from "../../../src/client/Servers.ts"

const manual = readFileSync(new URL("../../../docs/reference/formats.md", import.meta.url), "utf8")

test.each([
  ["a key may have ended: only the log can tell", isDoubted],
  [
    "ERR the shard is converted to intents: reserved keys are refused, and cross-shard operations need a newer client library",
    isConverted
  ],
  ["ERR the protocol differs", `ERR ${hasOtherProtocol}`],
  ["ERR unknown command", knowsNoCommand],
  ["ERR max number of clients reached", hasNoRoom]
])("error text %# is unchanged, and the manual lists it", (released, text) => {
  expect(text).toBe(released)
  expect(manual).toContain(`\`${released}\``)
})
