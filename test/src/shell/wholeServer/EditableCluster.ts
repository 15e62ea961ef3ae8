/**
 * Server processes whose cluster file, flags and directories may change between starts. The cluster remembers
 * the keys whose writes were acknowledged. It ends with its test, and prints the servers' last lines if that test fails.
 */
import { execFile } from "node:child_process"
import { once } from "node:events"
import { cpSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import * as net from "node:net"
import { join } from "node:path"
import { expect, onTestFailed, onTestFinished } from "vitest"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { waitLimitMs } from "../../../../check/tools/support/timeLimits.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { ServerStatus } from "../../../../src/shell/admin/AwaitingAdmission.ts"
import type { ShardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import { main } from "../../../support/Program.ts"
import type { Ended, Ports } from "../../../support/ServedCluster.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { askBy } from "../resp/redis/Redis.ts"
import { prepared } from "../../../support/prepared.ts"
import { unpack } from "./unpack.ts"

type Ids = ReadonlyArray<string>
export type Group = number | "controller"

export interface StartOptions {
  /** Fields in which this server's cluster file differs from the common one. */
  readonly fields?: object
  /** Further flags of `serve`. */
  readonly flags?: ReadonlyArray<string>
  /** The data directory, if not the server's usual one. */
  readonly data?: string
  /** The file that Node runs, if not the cluster's program. */
  readonly program?: string
}

const allIds = ["s1", "s2", "s3", "s4", "s5", "s6"]

/** Other programs may keep a server from running for a while. */
const timing = { electionTimeout: { min: 1000, max: 2000 }, heartbeatInterval: 100 }

/** The server starts no election during a test, so the order of the starts does not decide who leads. */
export const passive: StartOptions = {
  fields: { electionTimeout: { min: 600_000, max: 601_000 }, commandTimeout: 1_800_000 }
}

export const joining: StartOptions = { flags: ["--join"] }

/** A user's machine in place of the store. */
export const machineProgram = join(import.meta.dirname, "keysServer.ts")

const absent = "$-1\r\n"

export class EditableCluster {
  readonly #directory = temporaryDirectory("lockstep-edited-")
  readonly #common: object
  readonly #program: string
  readonly #addresses = new Map<string, Ports>()
  /** Each start of a server has its own process and its own log file. */
  readonly #starts: Array<{ readonly server: ServerProcess; readonly log: string }> = []
  readonly #keys: Array<string> = []
  readonly #finished = new AbortController()
  #file: object = {}
  #lastCommand = ""

  /** `common`: fields of every cluster file. The servers may be s1 to s6. */
  static async make(common: object = {}, program: string = main()): Promise<EditableCluster> {
    const cluster = new EditableCluster(common, program)
    await cluster.changeAddresses()
    onTestFailed(() => console.error(cluster.#report()))
    onTestFinished(async () => {
      cluster.#finished.abort()
      await cluster.kill()
    })
    return cluster
  }

  /** A stopped cluster with the directories of a sample in `release-0.9.2`, and the first `keys` keys of `write`. */
  static async ofSample(name: string, keys = 0): Promise<EditableCluster> {
    const cluster = await EditableCluster.make()
    const data = cluster.pathOf("data")
    mkdirSync(data)
    unpack(join(import.meta.dirname, "release-0.9.2", `${name}.tgz`), data)
    for (let n = 0; n < keys; n++) cluster.#keys.push(`key${n}`)
    return cluster
  }

  private constructor(common: object, program: string) {
    this.#common = common
    this.#program = program
  }

  /** Gives all servers new ports, which the next `list` writes. */
  async changeAddresses(): Promise<void> {
    for (const id of allIds) {
      const [peers, clients, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
      this.#addresses.set(id, { peers: peers!, clients: clients!, http: http! })
    }
  }

  addressesOf(id: string): Ports {
    return this.#addresses.get(id)!
  }

  addressFlagsOf(id: string): ReadonlyArray<string> {
    return Object.entries(this.addressesOf(id)).flatMap(([name, address]) => [`--${name}`, address])
  }

  /** Writes the cluster file, for commands and for later starts. */
  list(ids: Ids, fields: object = {}): this {
    const servers = Object.fromEntries(ids.map((id) => [id, this.addressesOf(id)]))
    this.#file = { cluster: "edited", servers, ...timing, ...this.#common, ...fields }
    writeFileSync(this.pathOf("lockstep.json"), JSON.stringify(this.#file))
    return this
  }

  /** A path in the cluster's directory, in which the commands run. */
  pathOf(name: string): string {
    return join(this.#directory, name)
  }

  dataOf(id: string): string {
    return this.pathOf(join("data", id))
  }

  /** Moves a stopped server's directory away, so that the server starts empty. Returns the new path. */
  moveDataAway(id: string): string {
    const away = `${this.dataOf(id)}-${this.#starts.length}`
    renameSync(this.dataOf(id), away)
    return away
  }

  /** Replaces a stopped server's directory by a copy, as on another machine. */
  copyData(id: string): void {
    cpSync(this.moveDataAway(id), this.dataOf(id), { recursive: true })
  }

  /** Starts a server, and does not wait for it. */
  spawn(
    id: string,
    { data = this.dataOf(id), fields, flags = [], program = this.#program }: StartOptions = {}
  ): ServerProcess {
    const name = this.pathOf(`${id}-${this.#starts.length}`)
    writeFileSync(`${name}.json`, JSON.stringify({ ...this.#file, ...fields }))
    // The library needs no prepared directory.
    if (program === main()) prepared(data)
    const args = ["serve", "--cluster", `${name}.json`, "--id", id, "--data", data, ...flags]
    const server = new ServerProcess(id, [process.execPath, program, ...args], `${name}.log`)
    this.#starts.push({ server, log: `${name}.log` })
    server.start()
    return server
  }

  /** Starts the servers, and waits until each has opened its port for clients. */
  async start(ids: Ids, options?: StartOptions): Promise<void> {
    for (const id of ids) this.spawn(id, options)
    for (const id of ids) await this.logged(id, "serves clients")
  }

  /** Starts a server that must refuse to start, with exit code 2, and returns its last line. */
  async refusalOf(id: string, options?: StartOptions): Promise<string> {
    const server = this.spawn(id, options)
    await until(`${id} to exit or serve`, () => server.ended !== undefined || this.logOf(id).includes("serves clients"))
    expect(server.ended).toContain("(exit code 2)")
    return this.logOf(id).trimEnd().split("\n").at(-1)!
  }

  /** Starts a server that the cluster file does not list. */
  startUnlisted(id: string): Promise<void> {
    return this.start([id], { flags: ["--join", ...this.addressFlagsOf(id)] })
  }

  /** SIGTERM, by default to all servers. */
  async stop(ids: Ids = allIds): Promise<void> {
    await Promise.all(this.#startsOf(ids).map(({ server }) => server.end()))
  }

  /** SIGKILL, by default to all servers. */
  async kill(ids: Ids = allIds): Promise<void> {
    await Promise.all(this.#startsOf(ids).map(({ server }) => server.kill()))
  }

  processOf(id: string): ServerProcess {
    return this.#startsOf([id]).at(-1)!.server
  }

  /** The server's output since its latest start. */
  logOf(id: string): string {
    return readFileSync(this.#startsOf([id]).at(-1)!.log, "utf8")
  }

  logged(id: string, text: string): Promise<void> {
    return this.until(id, `to log "${text}"`, () => this.logOf(id).includes(text))
  }

  /** Waits for a condition of one server, and fails at once if that server exits. */
  until(id: string, what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    return until(`${id} ${what}`, async () => {
      const { ended } = this.processOf(id)
      if (await holds()) return true
      if (ended !== undefined) throw new Error(ended)
      return false
    })
  }

  /** Runs a command of this version, with the cluster file. */
  run(...args: ReadonlyArray<string>): Promise<Ended> {
    const options = { cwd: this.#directory, signal: this.#finished.signal, timeout: waitLimitMs() }
    return new Promise((resolve, reject) =>
      execFile(process.execPath, [main(), ...args], options, (error, stdout, stderr) => {
        this.#lastCommand = `lockstep ${args.join(" ")}\n${stdout}${stderr}`
        if (error === null) resolve({ code: 0, stdout, stderr })
        else if (typeof error.code === "number" && !error.killed) resolve({ code: error.code, stdout, stderr })
        else reject(error)
      })
    )
  }

  /** Repeats `lockstep admin` until it succeeds: on a busy machine, a leader may be late. */
  admin(...args: ReadonlyArray<string>): Promise<void> {
    return until(`admin ${args.join(" ")} to succeed`, async () => (await this.run("admin", ...args)).code === 0)
  }

  /** The status of a server or, with `group`, of one of its replicas; `undefined` without a reply or that replica. */
  async statusOf(id: string, group?: Group): Promise<ServerStatus | undefined> {
    const status = await this.#get(id, "/status").then((reply) => reply.json()).catch(() => undefined)
    if (status === undefined || group === undefined) return status as ServerStatus | undefined
    const { controller, groups } = status as ShardedStatus
    return group === "controller" ? controller : groups[group]
  }

  /** Waits until one of these servers leads and has committed `commitIndex`, and returns that server. */
  async leader(ids: Ids, group?: Group, commitIndex = 1): Promise<string> {
    let leader: string | undefined
    await until(`one of ${ids.join(", ")} to lead`, async () => {
      const statuses = await Promise.all(ids.map((id) => this.statusOf(id, group)))
      leader = ids.find((_, n) => statuses[n]?.role === "leader" && statuses[n].commitIndex >= commitIndex)
      return leader !== undefined
    })
    return leader!
  }

  isHealthy(id: string): Promise<boolean> {
    return this.#get(id, "/health").then(({ ok }) => ok, () => false)
  }

  async healthy(ids: Ids): Promise<void> {
    for (const id of ids) await this.until(id, "to be healthy", () => this.isHealthy(id))
  }

  /** The reply to one Redis command on a new connection; `undefined` if the connection fails. */
  async ask(id: string, ...words: ReadonlyArray<string>): Promise<string | undefined> {
    const [host, port] = this.addressesOf(id).clients.split(":")
    const socket = net.connect(Number(port), host!).setTimeout(waitLimitMs(), () => socket.destroy())
    const reply = Promise.race([askBy(socket)(words), once(socket, "close").then(() => undefined)])
    return await reply.catch(() => undefined).finally(() => socket.destroy())
  }

  /** Writes a key that the cluster does not remember. Its value is its name. */
  set(id: string, key: string): Promise<void> {
    return this.until(id, `to write ${key}`, async () => await this.ask(id, "SET", key, key) === "+OK\r\n")
  }

  /** Writes new keys through this server, and remembers them. */
  async write(id: string, count = 6): Promise<void> {
    for (let n = 0; n < count; n++) {
      const key = `key${this.#keys.length}`
      await this.set(id, key)
      this.#keys.push(key)
    }
  }

  /** Each of these servers must serve every acknowledged key. A read is retried only after an error. */
  async expectKeys(ids: Ids): Promise<void> {
    for (const id of ids) {
      for (const key of this.#keys) {
        let reply: string | undefined
        await this.until(id, `to serve ${key}`, async () => {
          reply = await this.ask(id, "GET", key)
          return reply?.startsWith("$") === true
        })
        expect(reply, `${key} on ${id}`).toBe(`$${key.length}\r\n${key}\r\n`)
      }
    }
  }

  /** These servers may fail a read, but must not reply that an acknowledged key is absent. */
  async expectNoDenial(ids: Ids): Promise<void> {
    const reads = ids.flatMap((id) =>
      this.#keys.map(async (key) => await this.ask(id, "GET", key) === absent ? [`${key} on ${id}`] : [])
    )
    expect((await Promise.all(reads)).flat(), "acknowledged keys that are absent").toEqual([])
  }

  /** No server has exited by itself, or has found that its state differs, in any of its starts. */
  expectNoFailure(): void {
    for (const { log, server } of this.#starts) {
      expect(server.ended).toBeUndefined()
      expect(readFileSync(log, "utf8")).not.toMatch(/diverged|differs from that of/i)
    }
  }

  #get(id: string, path: string): Promise<Response> {
    return fetch(`http://${this.addressesOf(id).http}${path}`)
  }

  #startsOf(ids: Ids) {
    return this.#starts.filter(({ server }) => ids.includes(server.id))
  }

  #report(): string {
    const started = allIds.filter((id) => this.#startsOf([id]).length > 0)
    const tails = started.map((id) => [`${id}:`, ...this.logOf(id).trimEnd().split("\n").slice(-8)].join("\n  "))
    return [...tails, this.#lastCommand].join("\n")
  }
}

/** A stopped cluster of s1 alone, which has keys. */
export const singleServer = async (options?: StartOptions): Promise<EditableCluster> => {
  const cluster = await EditableCluster.make()
  await cluster.list(["s1"]).start(["s1"], options)
  await cluster.write("s1")
  await cluster.stop()
  return cluster
}

/** A running cluster with keys. `fields` of the cluster file may have `groups`, which are all joined. */
export const runningCluster = async (
  ids: Ids,
  fields: { readonly groups?: object; readonly [name: string]: unknown } = {},
  program?: string
): Promise<EditableCluster> => {
  const cluster = await EditableCluster.make({}, program)
  await cluster.list(ids, fields).start(ids)
  if (fields.groups !== undefined) await cluster.admin("join", ...Object.keys(fields.groups))
  await cluster.write(ids[0]!, 12)
  await cluster.healthy(ids)
  return cluster
}
