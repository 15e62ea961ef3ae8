/** What the student's `store.ts` exports. The example of that name documents each method. */

export type Operation =
  | { readonly op: "get"; readonly key: string }
  | { readonly op: "put" | "append"; readonly key: string; readonly value: string }

export interface Request {
  readonly client: number
  readonly seq: number
  readonly operation: Operation
}

export interface Reply {
  readonly seq: number
  readonly ok: boolean
  readonly value?: string
}

export interface ClientHost {
  send(server: number, request: Request): void
  finish(value: string): void
}

export interface Client {
  call(operation: Operation): void
  receive(reply: Reply): void
  timeout(): void
}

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

export const clientIds: ReadonlyArray<number> = [1, 2, 3]
export const serverIds: ReadonlyArray<number> = [1, 2, 3]
export const keys: ReadonlyArray<string> = ["x", "y"]

/** A key's value after an operation, which is also the operation's result. */
export const valueAfter = (before: string, { op, value }: { readonly op: string; readonly value?: unknown }): string =>
  op === "get" ? before : `${op === "append" ? before : ""}${value as string}`

export const quote = (value: unknown): string => JSON.stringify(value) ?? "undefined"

export const operationText = (operation: Operation): string =>
  `${operation.op} ${operation.key}${operation.op === "get" ? "" : ` ${quote(operation.value)}`}`

export const requestText = (request: Request | null): string =>
  request === null ? "no-op" : `c${request.client} #${request.seq} ${operationText(request.operation)}`

export const replyText = ({ ok, seq, value }: Reply): string => `#${seq} ${ok ? quote(value) : "refused"}`
