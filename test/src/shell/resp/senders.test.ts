// Goal: the client port serves no request that a server with another version of the protocol forwards, and still serves
// programs that name no version. Method: the commands with which each kind of sender opens its connection.
import { expect, test } from "vitest"
import { protocolVersion } from "../../../../src/wire/protocolVersion.ts"
import { Terminal, testServer } from "./fakes.ts"

const replyAfter = async (opening, command) => {
  const terminal = new Terminal(testServer())
  for (const line of opening) await terminal.hear(`${line}\r\n`)
  return terminal.hear(`${command}\r\n`)
}

const differs = `-ERR the protocol differs: the server has version ${protocolVersion}; the sender has`
const unversionedServer = ["LOCKSTEP.SERVERS", "INFO server"]

test.each([
  "LOCKSTEP.OPEN 1000",
  "LOCKSTEP.DO 1 1 1 put k v",
  "LOCKSTEP.READ linearizable k",
  "LOCKSTEP.TXN 1 abort 1:1:1",
  "LOCKSTEP.WATCH 1 k"
])("%s is refused after the opening of release 0.9.3", async (command) => {
  expect(await replyAfter([...unversionedServer, "LOCKSTEP.SERVERS"], command)).toBe(
    `${differs} an older one. Use one release for all servers and client libraries\r\n`
  )
})

test.each([
  [[]],
  [["LOCKSTEP.SERVERS"]],
  [["INFO server", "LOCKSTEP.SERVERS"]],
  [["LOCKSTEP.SERVERS", "INFO"]],
  [[`LOCKSTEP.SERVERS ${protocolVersion}`, "LOCKSTEP.SERVERS", "INFO server"]],
  [[...unversionedServer, `LOCKSTEP.SERVERS ${protocolVersion}`]]
])("a session opens after %j", async (opening) => {
  expect(await replyAfter(opening, "LOCKSTEP.OPEN 1000")).toMatch(/^:\d+/)
})

test.each([["INFO server", /lockstep_version/], ["LOCKSTEP.SERVERS", /^\*3/], ["SET k v", /^\+OK/]])(
  "a monitor that opens as release 0.9.3 does may still send %s",
  async (command, reply) => expect(await replyAfter(unversionedServer, command)).toMatch(reply)
)

test.each([
  [protocolVersion - 1, `${differs} version ${protocolVersion - 1}.`],
  [protocolVersion + 1, `${differs} version ${protocolVersion + 1}.`],
  ["three", "-ERR version is not a number"],
  ["3 4", "-ERR wrong number of arguments"]
])("LOCKSTEP.SERVERS %s is refused", async (version, error) => {
  expect(await replyAfter([], `LOCKSTEP.SERVERS ${version}`)).toContain(error)
})
