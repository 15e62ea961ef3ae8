/** One connection to PostgreSQL, through the optional package pg. Every request has a time limit. */
import { createRequire } from "node:module"
import type { Duplex } from "node:stream"
import { DatabaseError } from "./Database.ts"
import { passwordMask } from "./postgresUrl.ts"

export interface Reply {
  /** The command tag, such as `COMMIT`. */
  readonly command: string
  readonly rows: ReadonlyArray<Readonly<Record<string, unknown>>>
}

/** The part of pg that is used here. The project compiles without the package. */
interface Client {
  readonly connection: { readonly stream: Duplex }
  connect(): Promise<unknown>
  query(text: string, values?: ReadonlyArray<unknown>): Promise<Reply>
  end(): Promise<void>
  on(event: "error", listener: () => void): unknown
}

export interface Pg {
  readonly Client: new(config: object) => Client
}

/** Returns `undefined` if the package is not installed. */
export const loadPg = (): Pg | undefined => {
  const load = createRequire(import.meta.url)
  try {
    load.resolve("pg")
  } catch {
    return undefined
  }
  return load("pg") as Pg
}

export interface Server {
  readonly pg: Pg
  readonly url: string
  /** The time limit of each request. */
  readonly timeoutMs: number
}

/** Every method rejects with a `DatabaseError`. */
export class Connection {
  readonly #server: Server
  readonly #signal: AbortSignal | undefined
  readonly #interrupt = (): void => this.close("interrupted")
  #client: Client | undefined
  #rejectPending: ((error: Error) => void) | undefined

  private constructor(server: Server, signal: AbortSignal | undefined) {
    this.#server = server
    this.#signal = signal
  }

  /** The signal closes the connection. */
  static async open(server: Server, signal?: AbortSignal): Promise<Connection> {
    if (signal?.aborted) throw new DatabaseError("interrupted")
    const connection = new Connection(server, signal)
    signal?.addEventListener("abort", connection.#interrupt)
    try {
      await connection.#request(() => {
        const client = new server.pg.Client({ connectionString: server.url, fallback_application_name: "lockstep" })
        connection.#client = client
        client.on("error", () => connection.close("the connection was lost"))
        return client.connect()
      })
      return connection
    } catch (error) {
      connection.close()
      throw error
    }
  }

  get isOpen(): boolean {
    return this.#client !== undefined
  }

  query(text: string, values?: ReadonlyArray<unknown>): Promise<Reply> {
    return this.#request(() =>
      this.#client?.query(text, values) ?? Promise.reject(new Error("the connection was lost"))
    )
  }

  /** Does not wait for the server, which may be unreachable. A pending request rejects with the reason. */
  close(reason = "the connection was closed"): void {
    this.#signal?.removeEventListener("abort", this.#interrupt)
    this.#rejectPending?.(new Error(reason))
    void this.#client?.end()
    this.#client?.connection.stream.destroy()
    this.#client = undefined
  }

  async #request<A>(send: () => Promise<A>): Promise<A> {
    const { timeoutMs, url } = this.#server
    const timer = setTimeout(() => this.close(`no answer within ${timeoutMs / 1000} s`), timeoutMs)
    try {
      return await new Promise<A>((resolve, reject) => {
        this.#rejectPending = reject
        send().then(resolve, reject)
      })
    } catch (error) {
      const { code, message, severity } = error as Error & { readonly code?: string; readonly severity?: string }
      const state = severity === undefined ? undefined : code
      const reason = message.includes("client password must be") ? "the server requires a password" : message || code
      const text = passwordMask(url)(reason ?? "unknown error").replace(/\s+/g, " ")
      throw new DatabaseError(state === undefined ? text : `${text} (${state})`, state)
    } finally {
      clearTimeout(timer)
    }
  }
}
