/**
 * The bound on the connections of a listener, and so on its file descriptors. At the bound, a new connection replaces
 * the one that has been idle longest, so silent callers cannot lock out the others. A connection starts idle.
 */
import type { Server, Socket } from "node:net"

/** Identifies a connection, both by its TCP socket and by the TLS socket on top of it. */
export const keyOf = ({ localAddress, remoteAddress, remotePort }: Socket): string =>
  `${localAddress} ${remoteAddress} ${remotePort}`

export class ConnectionPool {
  readonly #sockets = new Set<Socket>()
  readonly #byKey = new Map<string, Socket>()
  /** Oldest first. */
  readonly #idle = new Set<Socket>()

  constructor(listener: Server, capacity: number) {
    // The listener's own handler runs between these two: it may claim the connection, and must not get a closed one.
    listener.prependListener("connection", (socket: Socket) => this.#add(socket))
    listener.on("connection", () => {
      for (const oldest of this.#idle) {
        if (this.#sockets.size <= capacity) break
        this.#remove(oldest)
        oldest.destroy()
      }
    })
  }

  /** Protects a connection from being replaced. */
  markBusy(socket: Socket): void {
    this.#withTcpSocket(socket, (tcp) => this.#idle.delete(tcp))
  }

  markIdle(socket: Socket): void {
    this.#withTcpSocket(socket, (tcp) => this.#idle.add(tcp))
  }

  /** Protects a connection for good, and stops counting it. */
  exempt(socket: Socket): void {
    this.#withTcpSocket(socket, (tcp) => this.#remove(tcp))
  }

  #withTcpSocket(socket: Socket, use: (tcp: Socket) => void): void {
    const tcp = this.#byKey.get(keyOf(socket))
    if (tcp !== undefined && this.#sockets.has(tcp)) use(tcp)
  }

  #add(socket: Socket): void {
    const key = keyOf(socket)
    this.#byKey.set(key, socket)
    this.#sockets.add(socket)
    this.#idle.add(socket)
    socket.once("close", () => {
      this.#remove(socket)
      if (this.#byKey.get(key) === socket) this.#byKey.delete(key)
    })
  }

  #remove(socket: Socket): void {
    this.#sockets.delete(socket)
    this.#idle.delete(socket)
  }
}
