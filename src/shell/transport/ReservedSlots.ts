/**
 * Connections beyond the limit of the client port, for servers that forward their clients' commands. Without them, idle
 * clients of the leader would keep the clients of all other servers from writing.
 */
import type { Buffer } from "node:buffer"
import type { Socket } from "node:net"
import { TLSSocket } from "node:tls"
import { namesServer, peerCertificateOf } from "../../wire/Certificates.ts"

/** A server sends its first command as soon as it is connected. */
const firstCommandTimeoutMs = 500
/** A slot is freed after this much silence. Its server reconnects on demand. */
const idleTimeoutMs = 5000

/** A server forwards only session commands. Without TLS, nothing else distinguishes it from a client. */
const isForwarded = (chunk: Buffer): boolean => /^\*\d+\r\n\$\d+\r\nLOCKSTEP\./.test(chunk.toString("latin1", 0, 32))

export class ReservedSlots {
  readonly #capacity: number
  #used = 0

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  get used(): number {
    return this.#used
  }

  /** Calls either `admit`, with the bytes that were read, or `refuse`. */
  request(socket: Socket, admit: (first: Buffer) => void, refuse: () => void): void {
    const isClient = socket instanceof TLSSocket && !namesServer(peerCertificateOf(socket))
    if (isClient || this.#used >= this.#capacity) return refuse()
    const decide = (first?: Buffer): void => {
      clearTimeout(timer)
      socket.off("data", decide)
      if (socket.destroyed) return
      if (first === undefined || !isForwarded(first) || this.#used >= this.#capacity) return refuse()
      this.#used++
      socket.once("close", () => this.#used--).setTimeout(idleTimeoutMs, () => socket.destroy())
      admit(first)
    }
    const timer = setTimeout(decide, firstCommandTimeoutMs)
    socket.on("data", decide)
  }
}
