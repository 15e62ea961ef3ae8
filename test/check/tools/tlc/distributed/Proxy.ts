// A SOCKS proxy on loopback, through which a test cuts or delays one message between TLC's server and a worker.
import { once } from "node:events"
import { connect, createServer } from "node:net"
import type { Socket } from "node:net"

export const HOST = "127.0.0.1"

/** A worker asks the server which states are new, and then answers with those. Each message names a Java class. */
export const [QUESTION, ANSWER] = ["tlc2.util.LongVec", "tlc2.tool.distributed.NextStateResult"]

/** Cuts the connection of the `nth` message that contains `marker`, or holds that message until `release`. */
export const startProxy = async (marker: string, nth: number, fault: "cut" | "hold") => {
  const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const sockets = new Set<Socket>()
  let seen = 0
  const copy = async (from: Socket, to: Socket) => {
    for await (const data of from) {
      if (proxy.cutsAll) break
      if (data.includes(marker) && ++seen === nth) {
        reached.resolve()
        if (fault === "cut") break
        await released.promise
      }
      to.write(data)
    }
  }
  const read = async (socket: Socket) => {
    await once(socket, "readable")
    return socket.read()
  }
  const serve = async (near: Socket) => {
    await read(near)
    near.write(Buffer.from([5, 0]))
    const request = await read(near)
    if (request.subarray(3, 8).join(".") !== `1.${HOST}`) return
    const far = connect({ host: HOST, port: request.readUInt16BE(8), noDelay: true }).on("error", () => {})
    sockets.add(far)
    await once(far, "connect")
    near.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]))
    await Promise.race([copy(near, far), copy(far, near)]).finally(() => far.destroy())
  }
  const server = createServer({ noDelay: true }, (near) => {
    sockets.add(near.on("error", () => {}))
    void serve(near).catch(() => {}).finally(() => near.destroy())
  }).listen(0, HOST)
  await once(server, "listening")
  const proxy = {
    /** The options that send a Java's connections through the proxy. */
    java: `-DsocksProxyHost=${HOST} -DsocksProxyPort=${server.address().port} -DsocksNonProxyHosts=`,
    reached: reached.promise,
    release: released.resolve,
    /** While this is set, every other message cuts its connection. */
    cutsAll: false,
    close: () => {
      server.close()
      for (const socket of sockets) socket.destroy()
    }
  }
  return proxy
}
