/** Three servers as processes on this machine, each with a cluster file of its own. */
import { execFile } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { connect } from "../../entries/client.ts"
import type { Client } from "../../entries/client.ts"
import type { Status } from "../../src/shell/replica/Replica.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { ServerProcess } from "../../check/runs/nemesis/Processes.ts"
import { lockstep } from "./Program.ts"
import { prepared } from "./prepared.ts"

/** Other programs may keep a server from running for a while. */
const patient = { electionTimeout: { min: 1000, max: 2000 }, heartbeatInterval: 100 }

export interface Ports {
  readonly peers: string
  readonly clients: string
  readonly http: string
}

export interface Ended {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/** Each start prepares a directory without data, as an operator does with a new disk. */
class ServedProcess extends ServerProcess {
  readonly #data: string

  constructor(id: string, file: string, data: string, flags: ReadonlyArray<string> = []) {
    super(id, lockstep("serve", "--cluster", file, "--id", id, "--data", data, ...flags), `${data}.log`)
    this.#data = data
  }

  override start(): void {
    prepared(this.#data)
    super.start()
  }
}

export class ServedCluster {
  readonly ids = ["s1", "s2", "s3"]
  readonly processes: Array<ServerProcess>
  readonly #folder = mkdtempSync(join(tmpdir(), "lockstep-served-"))
  readonly ports: Record<string, Ports>

  /** `more`: fields of all cluster files. */
  static async make(more: object = {}): Promise<ServedCluster> {
    const cluster = new ServedCluster(await freePorts(9))
    for (const id of cluster.ids) cluster.configure(id, more)
    return cluster
  }

  private constructor(ports: ReadonlyArray<number>) {
    const at = (n: number) => `127.0.0.1:${ports[n]!}`
    this.ports = Object.fromEntries(
      this.ids.map((id, n) => [id, { peers: at(3 * n), clients: at(3 * n + 1), http: at(3 * n + 2) }])
    )
    this.processes = this.ids.map((id) => new ServedProcess(id, `${this.folderOf(id)}.json`, this.folderOf(id)))
  }

  /** Of its data. */
  folderOf(id: string): string {
    return join(this.#folder, id)
  }

  configure(id: string, more: object): void {
    writeFileSync(
      `${this.folderOf(id)}.json`,
      JSON.stringify({ cluster: "served", servers: this.ports, ...patient, ...more })
    )
  }

  start(): void {
    for (const server of this.processes) server.start()
  }

  /** Starts a server that isn't one of the first. */
  async join(id: string): Promise<ServerProcess> {
    const [peers, clients, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`) as [string, string, string]
    this.ports[id] = { peers, clients, http }
    const joining = new ServedProcess(id, `${this.folderOf("s1")}.json`, this.folderOf(id), [
      "--join",
      ...this.placeOf(id)
    ])
    this.processes.push(joining)
    joining.start()
    return joining
  }

  /** As flags. */
  placeOf(id: string): ReadonlyArray<string> {
    return Object.entries(this.ports[id]!).flatMap(([port, address]) => [`--${port}`, address])
  }

  /** `lockstep admin`, with the cluster file that the first servers have. */
  admin(...args: ReadonlyArray<string>): Promise<Ended> {
    return new Promise((resolve) => {
      const [program, ...rest] = lockstep("admin", ...args, "--cluster", `${this.folderOf("s1")}.json`)
      execFile(program!, rest, (error, stdout, stderr) => resolve({ code: Number(error?.code ?? 0), stdout, stderr }))
    })
  }

  client(): Client {
    return connect({ servers: this.ids.map((id) => this.ports[id]!.clients), patience: 900_000 })
  }

  logOf(id: string): string {
    return readFileSync(`${this.folderOf(id)}.log`, "utf8")
  }

  /** `undefined`: it doesn't answer. */
  async statusOf(id: string): Promise<Status | undefined> {
    try {
      return await (await fetch(`http://${this.ports[id]!.http}/status`)).json() as Status
    } catch {
      return undefined
    }
  }

  /** Waits until these follow the same one. */
  async leader(among: ReadonlyArray<string> = this.ids): Promise<string> {
    for (;;) {
      const [first, ...others] = await Promise.all(among.map((id) => this.statusOf(id)))
      if (first?.leader && others.every((status) => status?.leader === first.leader)) return first.leader
      await sleep(50)
    }
  }

  async killAll(): Promise<void> {
    await Promise.all(this.processes.map((server) => server.kill()))
  }

  async remove(): Promise<void> {
    await this.killAll()
    rmSync(this.#folder, { recursive: true })
  }
}
