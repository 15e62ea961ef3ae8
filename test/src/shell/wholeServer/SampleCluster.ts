/** The servers that record a sample in `releaseSamples`, or that open one. */
import assert from "node:assert/strict"
import { readFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { pathToFileURL } from "node:url"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { Client, connect } from "../../../../entries/client.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { prepared } from "../../../support/prepared.ts"
import type { Replay } from "./releaseReplies.ts"
import { integerReply } from "./restoreSteps.ts"
import { dial } from "./sharded.ts"

export const samplesDirectory = join(import.meta.dirname, "releaseSamples")

/** Only the store has `swap`, which sets absent keys in one transaction, and `expire`. */
export type Write =
  | { readonly op: "put" | "append"; readonly key: string; readonly value: string }
  | { readonly op: "delete"; readonly key: string }
  | { readonly op: "swap"; readonly keys: ReadonlyArray<string>; readonly value: string }
  | { readonly op: "expire"; readonly key: string; readonly seconds: number }

export interface Setup {
  readonly serves: "store" | "machine"
  readonly ids: ReadonlyArray<string>
  /** Fields of the cluster file. */
  readonly fields: object
}

export const leaseMs = 86_400_000

export interface StoredLock {
  readonly name: string
  readonly token: number
  readonly isHeld: boolean
}

/** The file `sample.json`, which an archive holds beside the data directories. */
export interface Sample extends Setup {
  /** The writes that the release has acknowledged, in order. */
  readonly writes: ReadonlyArray<Write>
  /** The store's locks, since 0.11.0. */
  readonly locks?: ReadonlyArray<StoredLock>
  /** What the release computes from the store's logs on s1, since 0.11.0. */
  readonly replays?: Record<string, Replay>
}

/** The URL of the source file that a checkout exports under an import path. */
export const entryOf = (checkout: string, path: string): string => {
  const { exports } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"))
  return pathToFileURL(join(checkout, exports[path].default.replace(/^\.\/dist\/(.+)\.js$/, "$1.ts"))).href
}

export class SampleCluster {
  readonly served: ServedCluster
  readonly processes: ReadonlyArray<ServerProcess>
  readonly #ids: ReadonlyArray<string>
  /** Absent for a machine. */
  readonly #client: Client | undefined

  /** The libraries come from `checkout`, and `main` is the file of its command line. No server runs yet. */
  static async make(setup: Setup, checkout: string, main: string): Promise<SampleCluster> {
    const { fields, ids, serves } = setup
    const served = await ServedCluster.make()
    const servers = Object.fromEntries(ids.map((id) => [id, served.ports[id]!]))
    const processes = ids.map((id) => {
      served.configure(id, { servers, commandTimeout: 600_000, ...fields })
      const data = served.folderOf(id)
      const port = servers[id]!.clients.split(":")[1]!
      const args = serves === "store"
        ? [main, "serve", "--cluster", `${data}.json`, "--id", id, "--data", data]
        : [
          join(import.meta.dirname, "sampleMachine.ts"),
          entryOf(checkout, "./replica"),
          `${data}.json`,
          id,
          data,
          port
        ]
      return new ServerProcess(id, [process.execPath, ...args], `${data}.log`)
    })
    if (serves === "machine") return new SampleCluster(served, processes)
    const library: { readonly connect: typeof connect } = await import(entryOf(checkout, "./client"))
    const client = library.connect({ servers: ids.map((id) => servers[id]!.clients), patience: 900_000 })
    return new SampleCluster(served, processes, client)
  }

  private constructor(served: ServedCluster, processes: ReadonlyArray<ServerProcess>, client?: Client) {
    this.served = served
    this.processes = processes
    this.#ids = processes.map(({ id }) => id)
    this.#client = client
  }

  /** The parent of the data directories. */
  get directory(): string {
    return dirname(this.served.folderOf("s1"))
  }

  /** Starts the servers, and waits until each of them is healthy and accepts clients. */
  async start(): Promise<void> {
    for (const id of this.#ids) prepared(this.served.folderOf(id))
    for (const server of this.processes) server.start()
    for (const id of this.#ids) {
      await until(`${id} to be healthy`, () => {
        for (const { ended } of this.processes) assert.equal(ended, undefined)
        return fetch(`http://${this.served.ports[id]!.http}/health`).then(({ ok }) => ok, () => false)
      }, 50)
      const socket = await dial(this.served, id)
      socket.destroy()
    }
  }

  /** Resolves once the write is acknowledged. */
  async write(write: Write): Promise<void> {
    const client = this.#client
    if (client === undefined) return void await this.#askMachine({ method: "POST", body: JSON.stringify(write) })
    switch (write.op) {
      case "put":
      case "append":
        return client[write.op](write.key, write.value)
      case "delete":
        return assert.ok(await client.delete(write.key))
      case "swap":
        return assert.ok(
          await client.swap(write.keys.map((key) => [key, null]), write.keys.map((key) => [key, write.value]))
        )
      case "expire":
        return assert.equal(await integerReply(this.served, `EXPIRE ${write.key} ${write.seconds}`), 1)
    }
  }

  /** The value of each key, or `null` if it is absent. */
  async read(keys: ReadonlyArray<string>): Promise<Record<string, string | null>> {
    const state = this.#client === undefined ? await this.#askMachine() : {}
    const values = await Promise.all(keys.map(async (key) => this.#client?.get(key) ?? state[key] ?? null))
    return Object.fromEntries(keys.map((key, n) => [key, values[n]!]))
  }

  async kill(): Promise<void> {
    await Promise.all(this.processes.map((server) => server.kill()))
  }

  async remove(): Promise<void> {
    await this.#client?.close()
    await this.kill()
    await this.served.remove()
  }

  async #askMachine(request?: RequestInit): Promise<Record<string, string>> {
    const reply = await fetch(`http://${this.served.ports["s1"]!.clients}`, request)
    if (!reply.ok) throw new Error(await reply.text())
    return await reply.json() as Record<string, string>
  }
}
