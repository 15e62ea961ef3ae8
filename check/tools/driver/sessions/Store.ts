/** What the student's `store.ts` exports. The example of that name documents each method. */
import type { Client, ClientHost, Reply, Request } from "../service/Client.ts"

export interface ServerHost {
  isLeader(): boolean
  propose(request: Request): number | undefined
  reply(client: number, reply: Reply): void
}

export interface Server {
  value(key: string): string
  request(request: Request): void
  apply(index: number, request: Request | null): void
  snapshot(): unknown
  restore(snapshot: unknown): void
}

export interface Store {
  readonly Client: new(id: number, servers: Array<number>, host: ClientHost) => Client
  readonly Server: new(host: ServerHost) => Server
}

export type Method = `Client.${keyof Client | "constructor"}` | `Server.${keyof Server | "constructor"}`

export const serverIds: ReadonlyArray<number> = [1, 2, 3]
export const keys: ReadonlyArray<string> = ["x", "y"]
