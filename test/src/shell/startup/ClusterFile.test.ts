import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Cause from "effect/Cause"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { readClusterFile, servedSettings } from "../../../../src/shell/ClusterFile.ts"
import type { ClusterFile, ClusterFileError } from "../../../../src/shell/ClusterFile.ts"
import { utf16Forms } from "../../../support/encodings.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const folder = temporaryDirectory()

const read = (text: string | Buffer): ClusterFile | string => {
  const file = join(folder, "cluster.json")
  writeFileSync(file, text)
  const exit = Effect.runSyncExit(readClusterFile(file))
  return Exit.isSuccess(exit) ? exit.value : (Cause.squash(exit.cause) as ClusterFileError).message.replace(folder, "DIR")
}

const server = (n: number) => ({ peers: `127.0.0.1:710${n}`, clients: `127.0.0.1:700${n}`, http: `127.0.0.1:720${n}` })
const good = { cluster: "demo", servers: { s1: server(1), s2: server(2), s3: server(3) } }

describe("a cluster file", () => {
  test("needs a name and servers; the rest is as usual", () => {
    const file = read(JSON.stringify(good)) as ClusterFile
    expect(file.cluster).toBe("demo")
    expect(file.addresses.get("s2")).toEqual({
      peers: { host: "127.0.0.1", port: 7102 },
      clients: { host: "127.0.0.1", port: 7002 },
      http: { host: "127.0.0.1", port: 7202 }
    })
    expect(file.configuration.servers).toEqual(["s1", "s2", "s3"])
    expect(file.configuration.settings).toEqual(servedSettings)
    expect(file.commandTimeout).toBe(1500)
  })

  const named = (cluster) => JSON.stringify({ ...good, cluster }, null, 2)

  test("may have a byte-order mark, CRLF and the replacement character", () => {
    expect(read(`\uFEFF${named("ü\uFFFD").replaceAll("\n", "\r\n")}`)).toMatchObject({ cluster: "ü\uFFFD" })
  })

  test("in Latin-1 is refused with its line", () => {
    expect(read(Buffer.from(named("Zürich"), "latin1"))).toMatch(/^DIR.cluster.json:2: not UTF-8: save it as UTF-8$/)
  })

  test.for(utf16Forms)("in %s is refused, and so is such a certificate", ([, encode]) => {
    expect(read(encode(named("demo")))).toMatch(/^DIR.cluster.json:1: not UTF-8: save it as UTF-8$/)
    writeFileSync(join(folder, "wide.pem"), encode("-----BEGIN CERTIFICATE-----\n"))
    expect(read(JSON.stringify({ ...good, tls: { ca: "wide.pem", cert: "wide.pem", key: "wide.pem" } })))
      .toMatch(/^DIR.wide.pem:1: not UTF-8: save it as UTF-8, in the PEM format$/)
  })

  test("a server may listen elsewhere than where others reach it", () => {
    const listen = { peers: "0.0.0.0:7101", http: "127.0.0.1:80" }
    const file = read(JSON.stringify({ ...good, servers: { s1: { ...server(1), listen } }, commandTimeout: 900 })) as ClusterFile
    expect(file.addresses.get("s1")!.peers).toEqual({ host: "127.0.0.1", port: 7101 })
    expect(file.addresses.get("s1")!.listen).toEqual({ peers: { host: "0.0.0.0", port: 7101 }, http: { host: "127.0.0.1", port: 80 } })
    expect(file.commandTimeout).toBe(900)
  })

  test("may say everything else, and IPv6", () => {
    const file = read(JSON.stringify({
      ...good,
      servers: { s1: { peers: "[::1]:7101", clients: "[::1]:7001" } },
      electionTimeout: { min: 100, max: 200 },
      settings: { preVote: false },
      storage: "sqlite"
    })) as ClusterFile
    expect(file.addresses.get("s1")!.peers).toEqual({ host: "::1", port: 7101 })
    expect(file.configuration.electionTimeout).toEqual({ min: 100, max: 200 })
    expect(file.configuration.settings).toEqual({ ...servedSettings, preVote: false })
    expect(file.storage).toBe("sqlite")
  })

  test("may share the keys out among groups", () => {
    const groups = { 10: ["s2"], 2: ["s3", "s1"] }
    expect((read(JSON.stringify({ ...good, groups })) as ClusterFile).sharing).toEqual({
      shards: 10,
      groups: new Map([[2, ["s1", "s3"]], [10, ["s2"]]]),
      controller: ["s1", "s3"],
      controllerDefaultsTo: 2
    })
    const { sharing } = read(JSON.stringify({ ...good, groups, shards: 7, hashTags: true, controller: ["s2", "s1"] })) as ClusterFile
    expect(sharing).toMatchObject({ shards: 7, controller: ["s1", "s2"] })
    expect((read(JSON.stringify(good)) as ClusterFile).sharing).toBeUndefined()
  })

  const shared = (more: object) => JSON.stringify({ ...good, groups: { 1: ["s1", "s2", "s3"] }, ...more })

  test.each<readonly [title: string, text: string, line: RegExp]>([
    ["has a server twice in a group", shared({ groups: { 1: ["s1", "s2", "s3", "s1"] } }), /groups\.1: s1 is listed twice$/],
    ["has a group of no servers", shared({ groups: { 1: ["s1", "s2", "s3"], 2: [] } }), /groups\.2: expected at least one server$/],
    ["has an unknown server in a group", shared({ groups: { 1: ["s9"] } }), /groups\.1: no server s9 \(there are s1, s2, s3\)$/],
    ["has an unknown server for controller", shared({ controller: ["s9"] }), /controller: no server s9 \(there are s1, s2, s3\)$/],
    ["has a group without a number", shared({ groups: { one: ["s1"] } }), /groups: expected a number like 1, found "one"$/],
    ["has no groups", shared({ groups: {} }), /groups: expected at least one group$/],
    ["has no shards", shared({ shards: 0 }), /shards: expected 1 to 10000$/],
    ["has a server that nobody needs", shared({ groups: { 1: ["s1", "s2"] } }), /servers\.s3: the server is in no group$/],
    ["has an address twice", shared({ servers: { ...good.servers, s3: server(2) } }), /servers\.s3\.peers: 127\.0\.0\.1:7102 is already used by servers\.s2\.peers$/],
    ["has hash tags, and no shards", JSON.stringify({ ...good, hashTags: true }), /hashTags: this field requires groups$/],
    ["has shards, and nobody to share them", JSON.stringify({ ...good, shards: 3 }), /shards: this field requires groups$/],
    ["isn't JSON", "{\n  \"cluster\": demo\n}", /^DIR\/cluster\.json:2: not JSON$/],
    ["has an open string", "{\n  \"cluster\": \"demo,\n  \"servers\": {}\n}", /^DIR\/cluster\.json:2: not JSON$/],
    ["ends too soon", "{\n  \"cluster\":", /^DIR\/cluster\.json:2: not JSON$/],
    ["has a field that nobody knows", JSON.stringify({ ...good, sorvers: 1 }), /^DIR\/cluster\.json: sorvers: /],
    ["has no address", JSON.stringify({ ...good, servers: { s1: { ...server(1), peers: "7101" } } }), /servers\.s1\.peers: expected HOST:PORT$/],
    ["has a port too high", JSON.stringify({ ...good, servers: { s1: { ...server(1), clients: "localhost:70000" } } }), /servers\.s1\.clients: expected HOST:PORT$/],
    ["listens nowhere", JSON.stringify({ ...good, servers: { s1: { ...server(1), listen: { clients: "here" } } } }), /servers\.s1\.listen\.clients: expected HOST:PORT$/],
    ["has no time for commands", JSON.stringify({ ...good, commandTimeout: 0 }), /commandTimeout: expected milliseconds, more than 0$/],
    ["has an odd id", JSON.stringify({ ...good, servers: { alice: server(1) } }), /servers: alice: expected an id like s1$/],
    ["names a server twice", JSON.stringify({ ...good, servers: { s1: server(1), s3: server(3) } }, null, 2).replace("s3", "s1"), /^DIR\/cluster\.json:9: s1 is listed twice$/],
    ["has no servers", JSON.stringify({ ...good, servers: {} }), /servers: expected at least one server$/],
    ["has timeouts that make no sense", JSON.stringify({ ...good, heartbeatInterval: 700 }), /electionTimeout\.min: 300 is not more than heartbeatInterval, 700$/],
    ["names a certificate that isn't there", JSON.stringify({ ...good, tls: { ca: "ca.pem", cert: "c.pem", key: "k.pem" } }), /ca\.pem cannot be read: ENOENT/]
  ])("that %s is refused in one line", (_, text, line) => {
    const found = read(text)
    expect(found).toMatch(line)
    expect(found).not.toContain("\n")
  })
})
