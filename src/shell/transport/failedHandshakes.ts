/** Closes and logs the connections whose TLS handshake has failed, for the peer, client and HTTP ports. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type { Server, Socket } from "node:net"
import type { TLSSocket } from "node:tls"
import { taskRunner } from "../../wire/Tasks.ts"
import { reasonOf } from "./Tls.ts"

const periodMs = 60_000
/** A listener logs at most this many different lines in a period, and each of them once. */
const linesPerPeriod = 10

/** Yields a function that attaches the log to a listener. `subject` begins each line. */
export const failedHandshakes = Effect.fnUntraced(function*(subject: string) {
  const run = yield* taskRunner("logging")
  const clock = yield* Clock.Clock
  const logged = new Set<string>()
  let since = -Infinity

  const failed = (error: Error, socket: TLSSocket): void => {
    // Only the TCP socket counts the handshake's bytes, and knows the address after a close.
    const tcp: Socket = Reflect.get(socket, "_parent") ?? socket
    const { bytesRead, remoteAddress = "an unknown address" } = tcp
    // Node leaves the connection open after a timeout.
    socket.destroy()
    // A port probe sends nothing.
    if (bytesRead === 0) return
    // For a refused certificate, the error only says that the connection ended.
    const reason = socket.authorizationError ? `certificate: ${socket.authorizationError}` : reasonOf(error)
    const line = `${subject} refused a connection from ${remoteAddress}: ${reason} (TLS handshake failed)`
    const now = clock.currentTimeMillisUnsafe()
    if (Math.abs(now - since) >= periodMs) {
      since = now
      logged.clear()
    }
    if (logged.has(line) || logged.size >= linesPerPeriod) return
    logged.add(line)
    run(Effect.logWarning(line))
  }
  // A socket remembers its address only if it was asked while it was open.
  return <Listener extends Server>(listener: Listener): Listener =>
    listener.on("connection", (tcp: Socket) => tcp.remoteAddress).prependListener("tlsClientError", failed)
})
