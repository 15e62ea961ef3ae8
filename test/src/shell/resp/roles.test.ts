// Goal: no command runs for a role that lacks it. Method: every command that the server lists, under every role.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { overdue } from "../../../../src/client/Servers.ts"
import type { Answer, Values } from "../../../../src/client/Servers.ts"
import type { Role } from "../../../../src/wire/Authorization.ts"
import { MemoryGateway, memoryReplica, slowRead, serverOf, Terminal, testClient, testServer } from "./fakes.ts"

const terminalOf = (role: Role, gateway = new MemoryGateway()): Terminal =>
  new Terminal(serverOf(gateway), { ...testClient(), role })

/** Each command's name and its flag: `write`, `readonly` or `fast`. */
const listed = [...(await terminalOf("administrator").hear("COMMAND\r\n"))
  .matchAll(/\$\d+\r\n(\S+)\r\n:-?\d+\r\n\*1\r\n\+(\w+)/g)].map(([, name, flag]) => ({ name: name!, flag }))

const deniedTo = async (role: Role): Promise<ReadonlyArray<string>> => {
  const replies = await Promise.all(listed.map(({ name }) => terminalOf(role).hear(`${name}\r\n`)))
  return listed.filter((_, n) => /^-(EXECABORT .*: )?NOPERM /.test(replies[n]!)).map(({ name }) => name)
}

test("each role is denied exactly the commands that need a higher role", async () => {
  expect(await terminalOf("administrator").hear("COMMAND COUNT\r\n")).toBe(`:${listed.length}\r\n`)
  const writes = listed.filter(({ flag }) => flag === "write").map(({ name }) => name)
  expect(await deniedTo("none")).toEqual(listed.map(({ name }) => name))
  expect(new Set(await deniedTo("read-only"))).toEqual(new Set([...writes, "script", "lockstep.open", "lockstep.txn"]))
  expect(await deniedTo("read-write")).toEqual(["flushdb", "flushall"])
  expect(await deniedTo("administrator")).toEqual([])
})

test("a read-only client writes neither in a transaction nor after RESET", async () => {
  const gateway = new MemoryGateway()
  const terminal = terminalOf("read-only", gateway)
  expect(await terminal.hear("MULTI\r\nSET k v\r\nEXEC\r\n")).toMatch(/^\+OK\r\n-NOPERM .*\r\n-EXECABORT/)
  expect(await terminal.hear("RESET\r\nSET k v\r\n")).toMatch(/^\+RESET\r\n-NOPERM SET .* read-write; .* read-only/)
  expect(gateway.operations).toEqual([])
})

test("only an administrator or a server may clear the store in a session", async () => {
  const clear = (client: object): Promise<string> =>
    new Terminal(testServer(), { ...testClient(), ...client }).hear("LOCKSTEP.OPEN 1000\r\nLOCKSTEP.DO 1 1 1 CLEAR\r\n")
  expect(await clear({ role: "read-write" })).toMatch(/^:1\r\n-NOPERM clear .* administrator; .* read-write/)
  expect(await clear({ role: "read-write", isServer: true })).toBe(":1\r\n+OK\r\n")
  expect(await clear({ role: "administrator" })).toBe(":1\r\n+OK\r\n")
})

test("the server resolves an uncertain expiry through the log for a read-only client, which has no session", async () => {
  const gateway = new MemoryGateway()
  const answer = (): Effect.Effect<Answer<Values>> =>
    Effect.sync(() => gateway.operations.length === 0 ? overdue : { type: "replied", reply: [null] })
  const server = testServer(gateway.service, memoryReplica(), { ...memoryReplica(), read: slowRead(answer) })
  const terminal = new Terminal(server, { ...testClient(), role: "read-only" })
  expect(await terminal.hear("LOCKSTEP.READ linearizable k\r\n")).toBe("$-1\r\n")
  expect(gateway.operations).toEqual([{ op: "get", key: "k" }])
})
