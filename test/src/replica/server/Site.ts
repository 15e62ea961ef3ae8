/** A temporary directory with cluster files, for servers that run in the test's process. */
import { execFile } from "node:child_process"
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Schema from "effect/Schema"
import { onTestFinished } from "vitest"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { start } from "../../../../src/replica/node/start.ts"
import type { Cluster, StartOptions } from "../../../../src/replica/server/options.ts"
import { main } from "../../../support/Program.ts"
import type { Ended } from "../../../support/ServedCluster.ts"

export const counterNamed = (name: string) =>
  defineMachine({
    name,
    version: 1,
    state: Schema.Number,
    command: Schema.Number,
    initial: 0,
    apply: (sum, n) => [sum + n, sum + n]
  })

export const counter = counterNamed("counter")

export class Site {
  readonly #directory = mkdtempSync(join(tmpdir(), "lockstep-machine-"))
  readonly #ports: ReadonlyArray<number>

  static async make(): Promise<Site> {
    return new Site(await freePorts(9))
  }

  private constructor(ports: ReadonlyArray<number>) {
    this.#ports = ports
    onTestFinished(() => rmSync(this.#directory, { recursive: true }))
  }

  path(name: string): string {
    return join(this.#directory, name)
  }

  /** `id` is s1, s2 or s3. */
  address(id: string, port: "peers" | "http" | "clients"): string {
    return `127.0.0.1:${this.#ports[3 * (Number(id[1]) - 1) + ["peers", "http", "clients"].indexOf(port)]}`
  }

  /** Writes a cluster file, and returns its path. Only a file `forStore` has client addresses. */
  file(name: string, ids: ReadonlyArray<string>, { forStore = false, ...more }: Record<string, unknown> = {}): string {
    const ports = forStore === true ? ["peers", "http", "clients"] as const : ["peers", "http"] as const
    const servers = ids.map((id) => [id, Object.fromEntries(ports.map((port) => [port, this.address(id, port)]))])
    const timing = { electionTimeout: { min: 1000, max: 1500 }, heartbeatInterval: 100 }
    writeFileSync(
      this.path(name),
      JSON.stringify({ cluster: "c", servers: Object.fromEntries(servers), ...timing, ...more })
    )
    return this.path(name)
  }

  /** Starts a server that closes with the test at the latest. `data` is relative to the site. */
  async start(options: StartOptions<Cluster>, machine = counter) {
    const node = await start(machine, {
      ...options,
      data: this.path(options.data),
      timeout: "1 hour",
      logLevel: "None"
    })
    onTestFinished(() => node.close())
    return node
  }

  /** Runs a Node program in the site. */
  run(...args: ReadonlyArray<string>): Promise<Ended> {
    return new Promise((resolve) => {
      const child = execFile(
        process.execPath,
        args,
        { cwd: this.#directory },
        (error, stdout, stderr) => resolve({ code: Number(error?.code ?? 0), stdout, stderr })
      )
      onTestFinished(() => void child.kill("SIGKILL"))
    })
  }

  lockstep(...args: ReadonlyArray<string>): Promise<Ended> {
    return this.run(main(), ...args)
  }

  async get(id: string, route: string): Promise<string> {
    return await (await fetch(`http://${this.address(id, "http")}${route}`)).text()
  }

  /** The files of a data directory, with their bytes. */
  contentOf(data: string): Readonly<Record<string, string>> {
    const read = (name: string): string => readFileSync(join(this.path(data), name), "base64")
    return Object.fromEntries(readdirSync(this.path(data)).map((name) => [name, read(name)]))
  }
}
