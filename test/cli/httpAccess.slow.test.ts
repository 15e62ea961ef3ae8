// Goal: every route refuses web pages, and callers without its role. Method: both kinds of server in this process, with
// the certificates that the manual creates; every route that they register is requested.
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as Scope from "effect/Scope"
import * as HttpRouter from "effect/http/HttpRouter"
import { once } from "node:events"
import { mkdtempSync, statSync, writeFileSync } from "node:fs"
import * as http from "node:http"
import * as https from "node:https"
import { connect } from "node:net"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest"
import { download } from "../../cli/admin/download.ts"
import { request } from "../../cli/admin/adminHttp.ts"
import { statusReply } from "../../cli/admin/adminReplies.ts"
import { CurrentCluster, readClusterFile } from "../../src/shell/ClusterFile.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import { layerHttp } from "../../src/shell/startup/Http.ts"
import { layerServer } from "../../src/shell/startup/Server.ts"
import { layerShardedServer } from "../../src/shell/startup/ShardedServer.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { certificates, hasOpenssl } from "../src/shell/transport/certificates.ts"
import { HowToCertificates } from "../src/shell/wholeServer/howToCertificates.ts"
import { temporaryDirectory } from "../support/temporary.ts"

/** Other test files in this process must not inherit the cluster file that was read last. */
const current = {}
const runCommand = <A, E>(effect: Effect.Effect<A, E>): Promise<A> =>
  Effect.runPromise(Effect.provideService(effect, CurrentCluster, current))

const directory = temporaryDirectory()

const fileWith = async (fields: object, httpAt?: string): Promise<ClusterFile> => {
  const [peers, clients, free] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const path = join(directory, "cluster.json")
  const servers = { s1: { peers, clients, http: httpAt ?? free } }
  writeFileSync(path, JSON.stringify({ cluster: "access", servers, ...fields }))
  return await runCommand(readClusterFile(path))
}

const portOf = (file: ClusterFile): number => file.addresses.get("s1")!.http!.port

/** Runs the layer until the test ends, and returns its log. */
const run = async (layer: Layer.Layer<never, unknown>): Promise<ReadonlyArray<string>> => {
  const [scope, log] = [Scope.makeUnsafe(), [] as Array<string>]
  onTestFinished(() => Effect.runPromise(Scope.close(scope, Exit.void)))
  const logger = Logger.layer([Logger.make(({ message }) => log.push(String(message)))])
  await Effect.runPromise(Layer.buildWithScope(Layer.provide(layer, logger), scope))
  return log
}

/** Starts a server, and returns its port and its routes. */
const serve = async (fields: object): Promise<{ readonly port: number; readonly routes: ReadonlyArray<string> }> => {
  const file = await fileWith(fields)
  const options = { file, id: "s1", folder: mkdtempSync(join(directory, "data-")), joins: false }
  const { sharing } = file
  const server: Layer.Layer<never, unknown> = sharing === undefined
    ? layerServer(options)
    : layerShardedServer({ ...options, sharing, observer: () => Layer.empty })
  // Each server builds a router of its own from this layer.
  const registered: Array<string> = []
  const build = HttpRouter.layer.build.bind(HttpRouter.layer)
  using _recording = vi.spyOn(HttpRouter.layer, "build").mockImplementation((...args) =>
    Effect.tap(build(...args), (context) =>
      Effect.sync(() => {
        const router = Context.get(context, HttpRouter.HttpRouter)
        const { add } = router
        vi.spyOn(router, "add").mockImplementation((method, path, ...rest) => {
          registered.push(`${method} ${path}`)
          return add(method, path, ...rest)
        })
      }))
  )
  await run(server)
  expect(registered).toEqual(expect.arrayContaining(["GET /health", "GET /status", "POST /snapshot"]))
  return { port: portOf(file), routes: registered.toSorted() }
}

const statusOf = (port: number, route: string, options: https.RequestOptions = {}): Promise<number> =>
  new Promise((resolve, reject) => {
    const [method, path] = route.replaceAll(/:\w+/g, "1").split(" ")
    const all = { host: "127.0.0.1", port, method, path, agent: false, ...options }
    const client = options.ca === undefined ? http : https
    client.request(all, (response) => resolve(response.resume().statusCode!)).on("error", reject).end()
  })

const allowed = async (
  { port, routes }: Awaited<ReturnType<typeof serve>>,
  options: https.RequestOptions
): Promise<ReadonlyArray<string>> => {
  const codes = await Promise.all(routes.map((route) => statusOf(port, route, options)))
  return routes.filter((_, n) => codes[n] !== 403)
}

const kinds = [["unsharded", {}], ["sharded", { groups: { 1: ["s1"] }, shards: 2 }]] as const
const open = ["GET /health", "GET /metrics"]

test.each(kinds)(
  "%s: requests from web pages are refused, and an unknown Host gets only /health and /metrics",
  async (_, kind) => {
    const server = await serve({ ...kind, httpHosts: ["Admin.example"] })
    const page = "http://page.example"
    for (
      const headers of [{ origin: page }, { origin: "null" }, { referer: page }, { "sec-fetch-site": "cross-site" }]
    ) {
      expect(await allowed(server, { headers })).toEqual([])
    }
    for (const host of ["page.example", "127.0.0.1.page.example:80", "localhost.page.example"]) {
      expect(await allowed(server, { headers: { host } })).toEqual(open)
    }
    expect(await allowed(server, {})).toEqual(server.routes)
    for (const host of ["localhost:7201", "[::1]:7201", "192.0.2.1", "s1:7201", "admin.EXAMPLE.:7201"]) {
      expect(await statusOf(server.port, "GET /status", { headers: { host } }), host).toBe(200)
    }
  }
)

test("a server warns at start if the admin endpoint is open beyond loopback, and only then", async () => {
  const [port] = await freePorts(1)
  // This spelling of 127.0.0.1 does not count as loopback, so the test opens no port to other machines.
  const exposed = await fileWith({ insecure: true }, `127.1:${port}`)
  expect(await run(layerHttp(exposed, "s1", Layer.empty))).toEqual([
    expect.stringContaining("the admin endpoint is open")
  ])
  expect(await run(layerHttp(await fileWith({ insecure: true }), "s1", Layer.empty))).toEqual([])
  await expect(run(layerHttp({ ...exposed, insecure: false }, "s1", Layer.empty))).rejects.toThrow("without TLS")
})

test("a download from a server without the route names that server and the route", async () => {
  const other = http.createServer((_, response) => response.writeHead(404).end()).listen(0, "127.0.0.1")
  onTestFinished(() => void other.close())
  await once(other, "listening")
  const { port } = other.address() as AddressInfo
  await fileWith({}, `127.0.0.1:${port}`)
  await expect(runCommand(download({ host: "127.0.0.1", port }, "/backup", join(directory, "backup"), () => {})))
    .rejects.toThrow(`s1 at 127.0.0.1:${port} replies with HTTP status 404 for /backup: check the http address`)
})

describe.skipIf(!hasOpenssl)("with the certificates that the manual creates", () => {
  let made: HowToCertificates
  beforeAll(() => {
    made = new HowToCertificates()
    return () => made.remove()
  })

  test("only their owner can read the keys", () => {
    const modeOf = (name: string): number => statSync(join(made.directory, name)).mode & 0o777
    expect(["ca.key", "s1/key.pem", "admin/key.pem", "s1"].map(modeOf)).toEqual([0o600, 0o600, 0o600, 0o700])
  })

  test("each port logs a failed TLS handshake, and no port probe", async () => {
    const file = await fileWith({ tls: { ...made.pathsOf("s1"), roles: true } })
    const log = await run(layerServer({ file, id: "s1", folder: mkdtempSync(join(directory, "data-")), joins: false }))
    for (const name of ["peers", "clients", "http"] as const) {
      for (const text of ["", "PING PING\r\n"]) {
        const socket = connect(file.addresses.get("s1")![name]!).on("error", () => {}).end(text).resume()
        await new Promise((resolve) => socket.once("close", resolve))
      }
    }
    const subjects = log.filter((line) => line.includes("TLS handshake failed")).map((line) =>
      line.split(" refused")[0]
    )
    expect(subjects).toEqual(["s1", "the client port", "the HTTP port"])
  })

  test.each(kinds)("%s: each route needs its role, and an unlisted route an administrator", async (_, kind) => {
    const server = await serve({ ...kind, tls: { ...made.pathsOf("s1"), roles: true } })
    const { ca } = made.of("s1")
    const foreign = { ...certificates(["admin/OU=administrator"])["admin/OU=administrator"], ca }
    for (const caller of [{ ca }, made.of("plain"), foreign]) expect(await allowed(server, caller)).toEqual(open)
    const reading = [...open, "GET /status", "GET /config", "GET /config/:num"]
    for (const name of ["reader", "app", "s2"]) {
      expect(await allowed(server, made.of(name)), name).toEqual(server.routes.filter((one) => reading.includes(one)))
    }
    expect(await allowed(server, made.of("admin"))).toEqual(server.routes)
    expect(await statusOf(server.port, "GET /a-new-route", made.of("app"))).toBe(403)
  })

  test("with roles turned off, a cluster with TLS serves every route without a certificate", async () => {
    const server = await serve({ tls: { ...made.pathsOf("s1"), roles: false } })
    expect(await allowed(server, {})).toEqual(server.routes)
  })

  test.each([
    ["has a client's certificate", "app", true, true, "its certificate is not a server's"],
    ["lacks the roles of the command's file", "s1", false, true, "started without tls.roles"],
    ["has roles that the command's file lacks", "s1", true, false, "this cluster file needs it too"]
  ])("the admin command explains a port that %s", async (_, name, serverRoles, roles, message) => {
    const file = await fileWith({ tls: { ...made.pathsOf(name), roles: serverRoles } })
    await run(layerHttp(file, "s1", Layer.empty))
    await fileWith({ tls: { ...made.pathsOf("admin"), roles } })
    await expect(runCommand(request(file.addresses.get("s1")!, { method: "GET", path: "/status" }, statusReply)))
      .rejects.toThrow(message)
  })
})
