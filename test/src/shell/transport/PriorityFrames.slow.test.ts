// Goal: a short request and its reply share one connection, and any other text travels as an ordinary control message.
// Method: transports on loopback, and a blocked connection.
import { Writable } from "node:stream"
import { expect, onTestFinished, test } from "vitest"
import type { Letter } from "../../../../src/shell/Transport.ts"
import { routeByGroup } from "../../../../src/shell/transport/GroupControl.ts"
import { Inbox } from "../../../../src/shell/transport/Inboxes.ts"
import { priorityChannels } from "../../../../src/shell/transport/PriorityFrames.ts"
import type { TcpOptions } from "../../../../src/shell/transport/Tcp.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { certificates, hasOpenssl } from "./certificates.ts"
import { optionsFor, start } from "./transports.ts"
import type { Running } from "./transports.ts"

const options = async () => optionsFor(await freePorts(3)) as readonly [TcpOptions, TcpOptions, TcpOptions]

const started = async (of: TcpOptions, taking = true): Promise<Running> => {
  const one = await start(of, { taking })
  onTestFinished(() => one.close())
  return one
}

const connected = (from: Running, to: string) => until(`a connection to ${to}`, () => from.counts(to).out.connected)
const said = (letters: ReadonlyArray<Letter>) => letters.map(({ source, text }) => `${source}: ${text}`)

for (const isSecure of [false, true]) {
  const name = `a reply uses the connection of its request${
    isSecure ? ", with TLS (needs the openssl command, version 3)" : ""
  }`
  test.skipIf(isSecure && !hasOpenssl)(name, async () => {
    const [o1, o2, nobody] = await options()
    const files = isSecure ? certificates(["s1", "s2"]) : undefined
    const s1 = await started({ ...o1, ...files && { tls: files.s1 } })
    // It looks for s1 where nobody is: so there is no other.
    const s2 = await started({ ...o2, ...files && { tls: files.s2 }, peers: new Map([["s1", nobody.listen]]) })
    await connected(s1, "s2")
    const texts = ["", "{[\0\x02\n\xff", "v".repeat(254)]
    for (const text of texts) s1.mail.ask!("s2", text)
    await until("the questions", () => s2.letters.length === texts.length)
    for (const { reply, text } of s2.letters) reply!(text)
    await until("the answers", () => s1.letters.length === texts.length)
    expect(said(s1.letters)).toEqual(texts.map((text) => `s2: ${text}`))
    expect(s2.counts("s1").out.connections).toBe(0)
  })
}

test("a text that is too long for a priority frame, or has wide characters, still arrives", async () => {
  const [o1, o2] = await options()
  const [s1, s2] = [await started(o1), await started(o2)]
  await Promise.all([connected(s1, "s2"), connected(s2, "s1")])
  const texts = ["v".repeat(255), "€", "v".repeat(2 ** 20)]
  for (const text of ["short", ...texts]) s1.mail.ask!("s2", text)
  await until("the questions", () => s2.letters.length === 1 + texts.length)
  for (const text of texts) s2.letters[0]!.reply!(text)
  await until("the answers", () => s1.letters.length === texts.length)
  expect([said(s2.letters.slice(1)), said(s1.letters)]).toEqual(
    ["s1", "s2"].map((source) => texts.map((text) => `${source}: ${text}`))
  )
})

test("the reply to a group's request reaches that group", async () => {
  const [o1, o2] = await options()
  const [s1, s2] = [await started(o1, false), await started(o2, false)]
  await connected(s1, "s2")
  const [asking, asked] = [routeByGroup(s1.mail), routeByGroup(s2.mail)]
  const heard: Array<string> = []
  for (const group of ["g1", "g2"]) {
    asked.of(group).listen(({ reply, text }) => reply!(`${text} at ${group}`))
    const mail = asking.of(group)
    mail.listen(({ text }) => heard.push(`${group}: ${text}`))
    mail.ask!("s2", `of ${group}`)
  }
  await until("both answers", () => heard.length === 2)
  expect(heard).toEqual(["g1: of g1 at g1", "g2: of g2 at g2"])
})

test("priority frames fall back to control messages on a blocked or closed connection", () => {
  const stuck = new Writable({ highWaterMark: 100, write: () => {} })
  const ended = new Writable().destroy()
  for (const [socket, written] of [[stuck, 10], [ended, 0]] as const) {
    let posted = 0
    const { say } = priorityChannels(new Inbox(), () => posted++)("s2", socket)
    // Ten bytes as a frame.
    for (let n = 0; n < 1000; n++) say("words")
    expect([socket.writableLength, posted]).toEqual([10 * written, 1000 - written])
  }
})
