/** One connection to PostgreSQL, through the optional package pg. Every request has a time limit. */
import { createRequire } from "node:module"
import type { Duplex } from "node:stream"
import { ConnectError, DatabaseError } from "./Database.ts"
import { passwordIn, tlsOptions } from "./postgresFiles.ts"
import { passwordMask, pgTimeouts, targetOf, tlsAttempts } from "./postgresUrl.ts"
import type { Host, Target } from "./postgresUrl.ts"

export interface Reply {
  /** The command tag, such as `COMMIT`. */
  readonly command: string
  readonly rows: ReadonlyArray<Readonly<Record<string, unknown>>>
}

/** The part of pg that is used here. The project compiles without the package. */
interface Client {
  readonly connection: {
    readonly stream: Duplex
    on(event: string, listener: (message: { readonly mechanisms?: ReadonlyArray<string> }) => void): unknown
  }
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
  /** The source of the PG* variables; by default that of the process. */
  readonly environment?: NodeJS.ProcessEnv
  /** The time limit of each request. */
  readonly timeoutMs: number
}

/** After these errors libpq tries the next host. Any other, such as a wrong password, is final. */
const unavailable = /^(connect |getaddrinfo |E[A-Z]+$|no answer within|the server is (read-only|a standby))|\(57P03\)$/

/** Every method rejects with a `DatabaseError`. */
export class Connection {
  /** The host and port. */
  readonly host: string
  readonly #server: Server
  readonly #signal: AbortSignal | undefined
  readonly #interrupt = (): void => this.close("interrupted")
  #client: Client | undefined
  #rejectPending: ((error: Error) => void) | undefined

  private constructor(server: Server, { address, port }: Host, signal: AbortSignal | undefined) {
    this.host = `${address.includes(":") ? `[${address}]` : address}:${port}`
    this.#server = server
    this.#signal = signal
    signal?.addEventListener("abort", this.#interrupt)
  }

  /** Tries the hosts of the URL in a circle, from the one with the index `first`. The signal closes the connection. */
  static async open(server: Server, signal?: AbortSignal, first = 0): Promise<Connection> {
    const target = targetOf(server.url, server.environment)
    const { hosts, settings } = target
    const reasons = new Set<string>()
    for (let n = 0, triesNext = true; n < hosts.length && triesNext; n++) {
      const host = hosts[(first + n) % hosts.length]!
      for (const usesTls of host.address.startsWith("/") ? [false] : tlsAttempts[settings["sslmode"]!]!) {
        if (signal?.aborted) throw new DatabaseError("interrupted")
        const connection = new Connection(server, host, signal)
        try {
          const timeoutMs = 1000 * Math.max(0, Number(settings["connect_timeout"])) || server.timeoutMs
          await connection.#request(() => connection.#start(target, host, usesTls), timeoutMs)
          return connection
        } catch (error) {
          connection.close()
          const { message } = error as DatabaseError
          if (settings["sslmode"] === "prefer" && message.includes("does not support SSL")) continue
          reasons.add(`${connection.host}: ${message.replace(/; if the root CA .*/, "; check sslrootcert")}`)
          triesNext = unavailable.test(message)
          if (triesNext) break
        }
      }
    }
    throw new ConnectError(`cannot connect to ${[...reasons].join("; ")}`)
  }

  async #start({ home, settings }: Target, { address, name, port }: Host, usesTls: boolean): Promise<void> {
    const { channel_binding: binding, dbname, passfile, password, target_session_attrs: role, user } = settings
    let offersBinding = false
    let isBound = false
    const requireBinding = (isMet: boolean): void => {
      if (binding === "require" && !isMet) throw new Error("the server does not authenticate with channel binding")
    }
    const passedOn = ["user", "options", "application_name", "sslnegotiation", ...pgTimeouts]
    const client = new this.#server.pg.Client({
      ...Object.fromEntries(passedOn.map((key) => [key, settings[key]])),
      host: address,
      port,
      database: dbname,
      fallback_application_name: settings["fallback_application_name"] ?? "lockstep",
      ssl: usesTls && tlsOptions(settings, home, name),
      enableChannelBinding: usesTls && binding !== "disable",
      password: () => {
        requireBinding(offersBinding)
        return password || passwordIn(passfile!, [name, `${port}`, dbname!, user!])
      }
    })
    this.#client = client
    client.on("error", () => this.close("the connection was lost"))
    client.connection.on("authenticationSASL", ({ mechanisms }) => {
      offersBinding = usesTls && mechanisms!.includes("SCRAM-SHA-256-PLUS")
    })
    client.connection.on("authenticationSASLFinal", () => isBound = offersBinding)
    await client.connect()
    requireBinding(isBound)
    const holds = async (condition: string): Promise<boolean> =>
      (await client.query(`SELECT 1 WHERE ${condition}`)).rows.length > 0
    if (role === "primary" && await holds("pg_is_in_recovery()")) throw new Error("the server is a standby")
    if (role === "read-write" && await holds("current_setting('transaction_read_only') = 'on'")) {
      throw new Error("the server is read-only")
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

  async #request<A>(send: () => Promise<A>, timeoutMs = this.#server.timeoutMs): Promise<A> {
    const { environment, url } = this.#server
    const timer = setTimeout(() => this.close(`no answer within ${timeoutMs / 1000} s`), timeoutMs)
    try {
      return await new Promise<A>((resolve, reject) => {
        this.#rejectPending = reject
        send().then(resolve, reject)
      })
    } catch (error) {
      const { code, message, severity } = error as Error & { readonly code?: string; readonly severity?: string }
      const state = severity === undefined ? undefined : code
      const text = passwordMask(url, environment)(message || code || "unknown error").replace(/\s+/g, " ")
      throw new DatabaseError(state === undefined ? text : `${text} (${state})`, state)
    } finally {
      clearTimeout(timer)
    }
  }
}
