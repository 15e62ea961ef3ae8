/** A lease service and a fenced storage, with state and promises. Each of six bugs can be switched on. */

export const bugs = [
  "strict-fence",
  "reused-token",
  "no-fence",
  "fence-per-client",
  "double-grant",
  "stale-release"
] as const

export type Bug = typeof bugs[number]

/** Simulates a round trip to a database. */
const roundTrip = (): Promise<void> => Promise.resolve()

export class LeaseService {
  readonly #bug: Bug | undefined
  #lease: { readonly client: string; readonly token: number } | undefined
  #last = { client: "", token: 0 }

  constructor(bug?: Bug) {
    this.#bug = bug
  }

  /** Grants the lease, and returns its fencing token. */
  async acquire(client: string): Promise<number> {
    await roundTrip()
    if (this.#lease !== undefined && this.#bug !== "double-grant") throw new Error("the lease is held")
    const reuses = this.#bug === "reused-token" && this.#last.client === client
    this.#last = { client, token: this.#last.token + (reuses ? 0 : 1) }
    this.#lease = this.#last
    return this.#lease.token
  }

  async release(token: number): Promise<void> {
    await roundTrip()
    if (this.#lease?.token === token || (this.#bug === "stale-release" && token > 0)) this.#lease = undefined
  }

  /** The lease's timer calls this. */
  async expire(): Promise<void> {
    await roundTrip()
    this.#lease = undefined
  }

  async holder(): Promise<string | undefined> {
    await roundTrip()
    return this.#lease?.client
  }
}

export class Storage {
  readonly #bug: Bug | undefined
  readonly #rows: Array<{ readonly client: string; readonly token: number }> = []

  constructor(bug?: Bug) {
    this.#bug = bug
  }

  async write(client: string, token: number): Promise<void> {
    await roundTrip()
    if (token === 0) throw new Error("a write needs a token")
    const rows = this.#bug === "fence-per-client" ? this.#rows.filter((row) => row.client === client) : this.#rows
    const fence = rows.at(-1)?.token ?? 0
    const isStale = this.#bug === "strict-fence" ? token <= fence : token < fence
    if (isStale && this.#bug !== "no-fence") throw new Error("the token is stale")
    this.#rows.push({ client, token })
  }

  async tokens(): Promise<ReadonlyArray<number>> {
    await roundTrip()
    return this.#rows.map(({ token }) => token)
  }
}
