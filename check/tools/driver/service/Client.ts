/** The client of a student's store, and its messages. They are the same in both stages. */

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

export const clientIds: ReadonlyArray<number> = [1, 2, 3]
/** The values of a run's writes, in turn. */
export const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/** A key's value after an operation, which is also the operation's result. */
export const valueAfter = (before: string, { op, value }: { readonly op: string; readonly value?: unknown }): string =>
  op === "get" ? before : `${op === "append" ? before : ""}${value as string}`

export const quote = (value: unknown): string => JSON.stringify(value) ?? "undefined"

export const operationText = (operation: Operation): string =>
  `${operation.op} ${operation.key}${operation.op === "get" ? "" : ` ${quote(operation.value)}`}`

export const requestText = (request: Request | null): string =>
  request === null ? "no-op" : `c${request.client} #${request.seq} ${operationText(request.operation)}`

export const replyText = ({ ok, seq, value }: Reply): string => `#${seq} ${ok ? quote(value) : "refused"}`
