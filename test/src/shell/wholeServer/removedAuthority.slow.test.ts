// Goal: after SIGHUP, no port of a server keeps a connection of a removed authority, and valid clients keep theirs.
// Method: a real process, and a connection of each authority to the ports for clients and HTTP.
import { once } from "node:events"
import * as tls from "node:tls"
import { expect, onTestFinished, test } from "vitest"
import { Authority, install } from "../transport/Authority.ts"
import { hasOpenssl } from "../transport/certificates.ts"
import { EditableCluster } from "./EditableCluster.ts"

const requests = { clients: "PING\r\n", http: "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n" }

test.skipIf(!hasOpenssl)("a reload closes only the connections of a removed authority (needs OpenSSL)", async () => {
  const [kept, removed] = [new Authority("kept"), new Authority("removed")]
  const [own, cluster] = [kept.issue("s1"), await EditableCluster.make()]
  const paths = install(cluster.pathOf("s1"), { ...own, ca: kept.own.cert + removed.own.cert })
  await cluster.list(["s1"], { tls: { ...paths, roles: true } }).start(["s1"])
  const callers = await Promise.all(
    [kept, removed].flatMap((authority) =>
      Object.entries(requests).map(async ([name, request]) => {
        const [host, port] = cluster.addressesOf("s1")[name].split(":")
        const files = { ...authority.issue("app/OU=read-write"), ca: own.ca }
        const socket = tls.connect({ ...files, host, port: Number(port), servername: "s1" }).on("error", () => {})
        onTestFinished(() => void socket.destroy())
        await once(socket, "secureConnect")
        const closed = new Promise((resolve) => socket.once("close", () => resolve(false)))
        // An HTTP connection gets no request before the reload, which would start its short keep-alive timeout.
        return () =>
          Promise.race([closed, new Promise((resolve) => socket.once("data", () => resolve(true)).write(request))])
      })
    )
  )
  install(cluster.pathOf("s1"), own)
  process.kill(cluster.processOf("s1").pid, "SIGHUP")
  await cluster.logged("s1", "the certificates were reloaded")
  expect(await Promise.all(callers.map((isServed) => isServed()))).toEqual([true, true, false, false])
})
