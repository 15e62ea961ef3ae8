/** The holds that a server has opened at other servers, for the WATCH of its Redis clients. */
import type { ServerId } from "../raft/Server.ts"
import { ConnectionLost } from "./RespConnection.ts"
import type { RespConnection } from "./RespConnection.ts"

export class RemoteHolds {
  /** By the id of a hold: the servers that may have it. */
  readonly #servers = new Map<string, Set<ServerId>>()
  readonly #connectionTo: (server: ServerId) => RespConnection | undefined

  constructor(connectionTo: (server: ServerId) => RespConnection | undefined) {
    this.#connectionTo = connectionTo
  }

  /** An attempt of a read for this hold has ended. Its request is sent by now or never, so a release follows it. */
  note(id: string, server: ServerId): void {
    this.#servers.getOrInsertComputed(id, () => new Set()).add(server)
  }

  release(id: string): void {
    for (const server of this.#servers.get(id) ?? []) this.#untrack(id, server)
    this.#servers.delete(id)
  }

  /** A server releases a hold by itself when the connection ends. One that is short of memory may refuse the command. */
  #untrack(id: string, server: ServerId): void {
    this.#connectionTo(server)?.send(["LOCKSTEP.UNTRACK", id], (reply) => {
      if (!(reply instanceof ConnectionLost) && reply.type === "error" && reply.text.startsWith("BUSY "))
        this.#untrack(id, server)
    })
  }
}
