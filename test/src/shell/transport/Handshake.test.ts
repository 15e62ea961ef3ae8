import { describe, expect, test } from "vitest"
import { agreementOf } from "../../../../src/shell/ClusterSettings.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import {
  decodeAnswer,
  decodeHello,
  encodeHello,
  encodeRefusal,
  encodeWelcome,
  type Hello,
  longestHello,
  refusal
} from "../../../../src/shell/transport/Handshake.ts"
import { Peers } from "../../../../src/shell/transport/Peers.ts"
import { protocolVersion } from "../../../../src/wire/protocolVersion.ts"

const another = protocolVersion + 1
const disk = { disk: "a1b2", starts: 3, blank: false }
const remedy = "Stop all servers, then start the newer release of Lockstep on all of them"
const hello: Hello = {
  ...disk,
  version: protocolVersion,
  cluster: "demo",
  agreement: {},
  id: "s2",
  dest: "s1",
  incarnation: "one"
}
const peersOf = (id: string) => new Peers(id, ["s1", "s2", "s3"], new Map())
const read = (text: string) => decodeHello(Buffer.from(text))
const answer = (text: string) => decodeAnswer(Buffer.from(text))

describe("the dialler's frame", () => {
  test("says who it is", () => expect(read(encodeHello(hello))).toEqual(hello))

  test("fits however many groups the server has, and keeps all other fields of the agreement", () => {
    const groups = Array.from({ length: 1000 }, (_, g) => [`groups.${g + 1}`, ["s1", "s2", "s3"]])
    const text = encodeHello({ ...hello, agreement: { shards: 8, ...Object.fromEntries(groups), controller: ["s1"] } })
    expect(text.length).toBeLessThanOrEqual(longestHello)
    expect(text.length).toBeGreaterThan(longestHello - 40)
    expect(read(text)).toMatchObject({ agreement: { shards: 8, "groups.1": ["s1", "s2", "s3"], controller: ["s1"] } })
  })

  test("in another version says its version, and its id if it is where ours is", () => {
    const other = { protocol: "lockstep-peer", version: another, id: "s2", cluster: { new: true } }
    expect(read(JSON.stringify(other))).toMatchObject({ version: another, id: "s2", cluster: "" })
    expect(read(JSON.stringify({ ...other, id: 2 }))).toMatchObject({ version: another, id: "" })
  })

  test.each<[title: string, text: string, reason: string]>([
    ["nothing", "", "the peer does not use Lockstep's peer protocol"],
    ["HTTP", "GET / HTTP/1.1", "the peer does not use Lockstep's peer protocol"],
    ["null", "null", "the peer does not use Lockstep's peer protocol"],
    ["another protocol", JSON.stringify({ ...hello, protocol: "other" }), "the peer does not use Lockstep's peer protocol"],
    ["no version", JSON.stringify({ protocol: "lockstep-peer" }), "malformed handshake: no protocol version"],
    ["half a version", JSON.stringify({ protocol: "lockstep-peer", ...hello, version: 1.5 }), "malformed handshake: no protocol version"],
    ...["agreement", "disk", "starts", "blank"].map((field): [string, string, string] => [
      `without ${field}`,
      JSON.stringify({ protocol: "lockstep-peer", ...hello, [field]: undefined }),
      "malformed handshake: no valid sender"
    ]),
    ...(["cluster", "id", "dest", "incarnation"] as const).flatMap((field) =>
      [undefined, 1, ["s1"], "x".repeat(201)].map((value): [string, string, string] => [
        `${field} ${JSON.stringify(value)?.slice(0, 10)}`,
        JSON.stringify({ protocol: "lockstep-peer", ...hello, [field]: value }),
        "malformed handshake: no valid sender"
      ])
    )
  ])("isn't %s", (_, text, reason) => expect(read(text)).toBe(reason))

  test("fits, however long the names are", () => {
    const long = "\u0001".repeat(100)
    const wordy = { ...hello, cluster: long, incarnation: long }
    expect(encodeHello(wordy).length).toBeLessThan(longestHello)
  })
})

describe("refused", () => {
  const self = { cluster: "demo", agreement: {}, id: "s1" }
  const why = (other: Partial<Hello>) => refusal(self, peersOf("s1"), { ...hello, ...other })?.reason

  test("not when all is as it should be", () => expect(why({})).toBeUndefined())
  test("another protocol version", () => expect(why({ version: another })).toBe(`the protocol differs: the caller has version ${another}, s1 has version ${protocolVersion}. ${remedy}`))
  test("another cluster", () => expect(why({ cluster: "prod" })).toBe(`configuration mismatch: the caller has cluster "prod", s1 has cluster "demo"`))
  test("an unknown server", () => expect(why({ id: "s4" })).toBe(`"s4" is not a member of this cluster`))
  test("itself", () => expect(why({ id: "s1" })).toBe("both servers have the id s1"))
  test("who looks for another one", () => expect(why({ dest: "s3" })).toBe(`the connection is meant for "s3", but reached s1`))
  test("in one line of the log", () => expect(why({ cluster: "a\nINFO b" })).not.toContain("\n"))
})

describe("what must agree is compared by field,", () => {
  const configuration: Configuration = {
    servers: ["s1", "s2", "s3"],
    electionTimeout: { min: 300, max: 600 },
    heartbeatInterval: 60,
    maxRaftStateBytes: 4_000_000,
    settings: servedSettings
  }
  const identity = (more: Partial<Configuration>, id = "s1") => {
    const own = { ...configuration, ...more }
    return { cluster: "demo", id, agreement: agreementOf(own) }
  }
  /** What `s1` says to an `s2` that is configured otherwise: what has come over the wire. */
  const why = (more: Partial<Configuration>) => {
    const said = encodeHello({ ...identity(more, "s2"), ...disk, version: protocolVersion, dest: "s1", incarnation: "one" })
    return refusal(identity({}), peersOf("s1"), read(said) as Hello)?.reason
  }
  const settings = (more: Partial<Configuration["settings"]>) => ({ settings: { ...servedSettings, ...more } })

  test.each<[string, Partial<Configuration>, string]>([
    ["the servers", { servers: ["s1", "s2"] }, `configuration mismatch: the caller has servers ["s1","s2"], s1 has servers ["s1","s2","s3"]`],
    ["PreVote", settings({ preVote: false }), "configuration mismatch: the caller has settings.preVote false, s1 has settings.preVote true"],
    ["a number", settings({ maxInflight: 7 }), "configuration mismatch: the caller has settings.maxInflight 7, s1 has settings.maxInflight 4096"],
    ["heartbeats that come too late", { heartbeatInterval: 300, electionTimeout: { min: 900, max: 950 } },
      "configuration mismatch: the caller has heartbeatInterval 300, s1 has electionTimeout.min 300"],
    ["elections that come too soon", { heartbeatInterval: 10, electionTimeout: { min: 50, max: 99 } },
      "configuration mismatch: the caller has electionTimeout.min 50, s1 has heartbeatInterval 60"]
  ])("%s", (_, more, line) => expect(why(more)).toBe(line))

  test.each<[string, Partial<Configuration>]>([
    ["when snapshots are taken", { maxRaftStateBytes: -1 }],
    ["timeouts that go together", { heartbeatInterval: 100, electionTimeout: { min: 200, max: 400 } }]
  ])("but not %s", (_, more) => expect(why(more)).toBeUndefined())
})

describe("the answer", () => {
  test("is a welcome, with the peer's disk", () => expect(answer(encodeWelcome(disk))).toEqual(disk))
  test("is no welcome without a disk", () => {
    expect(answer(encodeWelcome({ ...disk, disk: "" }))).toEqual({ reason: "malformed handshake: no disk identity" })
  })
  test("or the reason", () => expect(answer(encodeRefusal({ reason: "no such cluster" }))).toEqual({ reason: "refused: no such cluster" }))
  test("in one line", () => expect(answer(encodeRefusal({ reason: "a\nb\u2028c" }))).toEqual({ reason: "refused: a?b?c" }))
  test("or of something else", () => {
    for (const text of ["", "SSH-2.0", "[]", "{}", `{"welcome":true,"version":${protocolVersion}}`]) {
      expect(answer(text)).toEqual({ reason: "the peer does not use Lockstep's peer protocol" })
    }
  })
  test.each([true, false])("names the remedy in another version, with welcome %s", (welcome) => {
    expect(answer(JSON.stringify({ protocol: "lockstep-peer", version: another, welcome, ...disk }))).toEqual({
      reason: `refused: the protocol differs: this server has version ${protocolVersion}, the peer has version ${another}. ${remedy}`
    })
  })
})
