// Goal: signals, the loss of the log's reader and idle callers do not end a server, and SIGHUP renews its certificates.
// Method: real processes, unsharded and sharded.
import { execFile, spawn } from "node:child_process"
import type { ChildProcess } from "node:child_process"
import { X509Certificate } from "node:crypto"
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import * as net from "node:net"
import { join } from "node:path"
import * as tls from "node:tls"
import { afterEach, beforeEach, describe, expect, test } from "vitest"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { until } from "../../check/tools/support/until.ts"
import type { Certificates } from "../../src/wire/Certificates.ts"
import { Authority, install } from "../src/shell/transport/Authority.ts"
import { hasOpenssl } from "../src/shell/transport/certificates.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { prepared } from "../support/prepared.ts"

const host = "127.0.0.1"
let directory: string
const children: Array<ChildProcess> = []
const sockets: Array<net.Socket> = []

const hasEnded = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null
const kill = async (child: ChildProcess): Promise<void> => {
  if (!hasEnded(child) && child.kill("SIGKILL")) await once(child, "exit")
}

beforeEach(() => void (directory = temporaryDirectory()))
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy()
  await Promise.all(children.splice(0).map(kill))
})

type Ports = Readonly<Record<"peers" | "clients" | "http", number>>

const newPorts = async (count: number): Promise<ReadonlyArray<Ports>> => {
  const free = await freePorts(3 * count)
  return Array.from(
    { length: count },
    (_, n) => ({ peers: free[3 * n]!, clients: free[3 * n + 1]!, http: free[3 * n + 2]! })
  )
}

/** Starts one of the servers s1, s2, … and waits until it listens. */
const start = async (id: string, all: ReadonlyArray<Ports>, fields: object = {}, descriptors?: number) => {
  const addressesOf = (ports: Ports) =>
    Object.fromEntries(Object.entries(ports).map(([name, port]) => [name, `${host}:${port}`]))
  const servers = Object.fromEntries(all.map((ports, n) => [`s${n + 1}`, addressesOf(ports)]))
  const file = join(directory, `${id}.json`)
  const timing = { commandTimeout: 600_000, electionTimeout: { min: 1000, max: 1200 } }
  writeFileSync(file, JSON.stringify({ cluster: "process", servers, ...timing, ...fields }))
  const command = [
    process.execPath,
    "--inspect-port=0",
    main(),
    "serve",
    "--cluster",
    file,
    "--id",
    id,
    "--data",
    prepared(join(directory, id))
  ]
  const child = spawn("sh", [
    "-c",
    `${descriptors === undefined ? "" : `ulimit -n ${descriptors} && `}exec "$@"`,
    "sh",
    ...command
  ])
  children.push(child)
  let log = ""
  child.stderr.on("data", (chunk) => log += chunk)
  const logs = (text: string): Promise<void> =>
    until(text, () => {
      if (hasEnded(child)) throw new Error(`${id} has ended: ${log}`)
      return log.includes(text)
    })
  /** Repeats `lockstep admin` until it succeeds. */
  const admin = (...args: ReadonlyArray<string>): Promise<void> =>
    until(
      args.join(" "),
      () =>
        new Promise((resolve) =>
          execFile(process.execPath, [main(), "admin", ...args, "--cluster", file], (error) => resolve(error === null))
        )
    )
  await logs("serves clients")
  return { admin, child, log: () => log, logs }
}

const open = (port: number, certificates?: Certificates): net.Socket => {
  const socket = certificates === undefined
    ? net.connect({ host, port })
    : tls.connect({ host, port, ...certificates, checkServerIdentity: () => undefined })
  sockets.push(socket)
  return socket.on("error", () => {})
}

/** The reply to an inline command. */
const send = (socket: net.Socket, command: string): Promise<string> =>
  new Promise((resolve) => {
    if (socket.destroyed) resolve("closed")
    socket.once("data", (chunk) => resolve(String(chunk).trim())).once("close", () => resolve("closed")).write(
      `${command}\r\n`
    )
  })

test("SIGUSR1 opens no debugger, and the server survives SIGHUP and the end of its log's reader", async () => {
  const [ports] = await newPorts(1) as [Ports]
  const { child, log, logs } = await start("s1", [ports])
  child.kill("SIGUSR1")
  expect(await send(open(ports.clients), "SET a 1")).toBe("+OK")
  child.kill("SIGHUP")
  await logs("SIGHUP is ignored")
  expect(log()).not.toContain("Debugger")
  child.stdout.destroy()
  child.stderr.destroy()
  // Each of these connections makes the server write a log line.
  for (const bytes of ["aaaa", "bbbb", "cccc"]) expect(await send(open(ports.peers), bytes)).toBe("closed")
  expect(await send(open(ports.clients), "SET a 2")).toBe("+OK")
  child.kill("SIGTERM")
  expect(await once(child, "exit")).toEqual([0, null])
})

const kinds = [["unsharded", {}], ["sharded", { shards: 2, groups: { 1: ["s1"] } }]] as const

test.each(kinds)(
  "%s: idle connections on every port leave the file descriptors that a snapshot needs",
  async (kind, fields) => {
    const [ports] = await newPorts(1) as [Ports]
    const server = await start("s1", [ports], fields, 160)
    if (kind === "sharded") await server.admin("join", "1")
    const client = open(ports.clients)
    expect(await send(client, "SET a 1")).toBe("+OK")
    for (const port of Object.values(ports))
      await Promise.all(Array.from({ length: 160 }, () => once(open(port), "connect")))
    await server.logs("new clients are refused")
    expect(await send(open(ports.clients), "PING")).toBe("-ERR max number of clients reached")
    const request = (path: string, method = "GET") => fetch(`http://${host}:${ports.http}${path}`, { method })
    expect((await request("/snapshot", "POST")).status).toBe(200)
    expect(await send(client, "SET a 2")).toBe("+OK")
    expect(await (await request("/health")).text()).toMatch(/^warning: new clients are refused$/m)
    expect(await (await request("/status")).text()).toMatch(/new clients are refused: .* has 160 file descriptors\)/)
    const metrics = await (await request("/metrics")).text()
    expect(metrics).toMatch(/^lockstep_snapshot_index\S* [1-9]/m)
    expect(metrics).toMatch(/^lockstep_clients_refused_total [1-9]/m)
    expect(Number(/^lockstep_open_fds (\d+)/m.exec(metrics)![1])).toBeLessThan(160 - 12)
  }
)

describe.skipIf(!hasOpenssl)("SIGHUP (needs the openssl command, version 3)", () => {
  const serialOn = async (port: number, certificates: Certificates): Promise<string> => {
    const socket = open(port, certificates) as tls.TLSSocket
    await once(socket, "secureConnect")
    return socket.getPeerCertificate().serialNumber
  }
  const serialsOn = (ports: Ports, own: Certificates) =>
    Promise.all(Object.values(ports).map((port) => serialOn(port, own)))
  const thrice = ({ cert }: Certificates) => Array.from({ length: 3 }, () => new X509Certificate(cert).serialNumber)

  test("renews the certificates of every port and of outgoing connections; bad files keep the old ones", async () => {
    const all = await newPorts(2) as [Ports, Ports]
    const [before, after] = [new Authority("before"), new Authority("after")]
    const secured = (id: string, own: Certificates) => ({ tls: { ...install(join(directory, id), own), roles: true } })
    const old = before.issue("s1")
    const [s1, s2] = await Promise.all([
      start("s1", all, secured("s1", old)),
      start("s2", all, secured("s2", before.issue("s2")))
    ])
    for (const { clients } of all) expect(await send(open(clients, old), "SET a 1")).toBe("+OK")

    const renewed = after.issue("s1/OU=administrator")
    secured("s1", { ...renewed, key: old.key })
    s1.child.kill("SIGHUP")
    await s1.logs("the old certificates stay in use")
    expect(await serialsOn(all[0], old)).toEqual(thrice(old))

    secured("s1", renewed)
    s1.child.kill("SIGHUP")
    await s1.logs("the certificates were reloaded")
    expect(await serialsOn(all[0], renewed)).toEqual(thrice(renewed))

    // The new process trusts only the new authority. As the leader, it gets the commands that s1 forwards.
    await kill(s2.child)
    await start("s2", all, secured("s2", after.issue("s2")))
    await s1.admin("transfer", "s2")
    expect(await send(open(all[0].clients, renewed), "SET a 2")).toBe("+OK")
  })

  test("a certificate without clientAuth is named as the cause at the start, and TLS 1.2 is for the client port only", async () => {
    const [ports] = await newPorts(1) as [Ports]
    const authority = new Authority("authority")
    const paths = install(join(directory, "s1"), authority.issue("s1", { usage: "serverAuth" }))
    const server = await start("s1", [ports], { tls: { ...paths, roles: true } })
    await server.logs("lacks the extended key usage clientAuth")
    const older = { ...authority.issue("app"), maxVersion: "TLSv1.2" }
    const accepts = (port: number): Promise<boolean> => serialOn(port, older).then(() => true, () => false)
    expect(await Promise.all([ports.clients, ports.peers, ports.http].map(accepts))).toEqual([true, false, false])
  })
})
