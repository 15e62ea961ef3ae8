/**
 * Sends numbered commands to three server processes on loopback, and kills the leader at even intervals. A process
 * gets no new command shortly before its kill, so every command has a submitter that lives to see the reply.
 */
import { fork } from "node:child_process"
import type { ChildProcess } from "node:child_process"
import { EventEmitter, once } from "node:events"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { freePorts } from "../../tools/support/freePorts.ts"
import type { Order, Report } from "./server.ts"
import { violationsOf } from "./tickets.ts"
import type { Tickets } from "./tickets.ts"

export interface RunOptions {
  readonly commands: number
  readonly kills: number
  /** Ends the run with an `AbortError`. */
  readonly signal: AbortSignal
  readonly onKill?: (kill: Kill) => void
}

export interface Kill {
  readonly server: string
  readonly term: number
  /** The commands that had a reply before the kill. */
  readonly replied: number
  /** The commands that the other servers had submitted, and that had no reply yet. */
  readonly inFlight: number
}

export interface Outcome {
  readonly kills: ReadonlyArray<Kill>
  readonly violations: ReadonlyArray<string>
}

const ids = ["s1", "s2", "s3"]

/** The commands that one server has in flight at most. */
export const window = 32

class Server {
  readonly id: string
  readonly child: ChildProcess
  readonly exited: Promise<unknown>
  inFlight = 0
  /** Absent until the server listens for orders. */
  leadership: Extract<Report, { type: "leadership" }> | undefined
  state: Tickets | undefined

  constructor(directory: string, id: string, replies: Array<number>, events: EventEmitter) {
    this.id = id
    const args = [join(directory, "cluster.json"), id, join(directory, id)]
    this.child = fork(new URL("./server.ts", import.meta.url), args, { execArgv: [] })
    this.exited = new Promise((resolve) => this.child.once("exit", resolve))
    this.child.on("exit", () => events.emit("change")).on("error", () => this.child.kill("SIGKILL"))
    this.child.on("message", (report: Report) => {
      if (report.type === "leadership") this.leadership = report
      else if (report.type === "state") this.state = report.state
      else {
        replies[report.command] = report.ticket
        this.inFlight--
      }
      events.emit("change")
    })
  }

  send(order: Order): void {
    if (order !== "read") this.inFlight++
    this.child.send(order)
  }

  async kill(): Promise<void> {
    this.child.kill("SIGKILL")
    await this.exited
  }
}

class Run {
  readonly servers: Array<Server>
  readonly kills: Array<Kill> = []
  readonly replies: Array<number> = []
  sent = 0
  readonly #events = new EventEmitter()
  readonly #directory: string
  readonly #signal: AbortSignal

  constructor(directory: string, signal: AbortSignal) {
    this.#directory = directory
    this.#signal = signal
    this.servers = ids.map((id) => new Server(directory, id, this.replies, this.#events))
  }

  get inFlight(): number {
    return this.servers.reduce((sum, { inFlight }) => sum + inFlight, 0)
  }

  /** Evaluates `find` after each report, until it gives a result. */
  async until<A>(find: () => A | false | undefined): Promise<A> {
    for (;;) {
      const ended = this.servers.find(({ child }) => child.exitCode !== null || child.signalCode !== null)
      if (ended !== undefined) throw new Error(`${ended.id} has exited by itself`)
      const found = find()
      if (found !== undefined && found !== false) return found
      await once(this.#events, "change", { signal: this.#signal })
    }
  }

  /** Fills the window of each server that runs, with commands below `limit`. */
  submit(limit: number, servers: ReadonlyArray<Server> = this.servers): void {
    for (const server of servers.filter(({ leadership }) => leadership !== undefined)) {
      while (server.inFlight < window && this.sent < limit) server.send(this.sent++)
    }
  }

  /** The leader, once all servers run and follow it. */
  leader(): Server | undefined {
    return this.servers.find(({ id, leadership: own }) =>
      this.servers.every(({ leadership }) => leadership?.leader === id && leadership.term === own?.term)
    )
  }

  /** Kills the leader after command `from`, while the followers submit commands below `limit`. Then restarts it. */
  async killLeader(from: number, limit: number): Promise<Kill> {
    const victim = await this.until(() => {
      this.submit(from)
      const leader = this.sent < from ? undefined : this.leader()
      return leader?.inFlight === 0 && leader
    })
    const followers = this.servers.filter((server) => server !== victim)
    // The kill comes with the next reply, when the leader has its followers' commands in all stages.
    this.submit(limit - 1, followers)
    const before = this.inFlight
    await this.until(() => this.inFlight < before)
    this.submit(limit, followers)
    const { inFlight, sent } = this
    const kill = { server: victim.id, term: victim.leadership!.term, replied: sent - inFlight, inFlight }
    await victim.kill()
    this.servers[this.servers.indexOf(victim)] = new Server(this.#directory, victim.id, this.replies, this.#events)
    return kill
  }
}

/** `commands` must be at least `minimumOf(kills)`. */
export const runLeaderKills = async ({ commands, kills, onKill, signal }: RunOptions): Promise<Outcome> => {
  const ports = await freePorts(ids.length)
  const directory = mkdtempSync(join(tmpdir(), "lockstep-leader-kills-"))
  const servers = Object.fromEntries(ids.map((id, n) => [id, { peers: `127.0.0.1:${ports[n]}` }]))
  // A short log makes the servers restart from snapshots, and install them.
  const file = { cluster: "leader-kills", servers, maxRaftStateBytes: 100_000 }
  writeFileSync(join(directory, "cluster.json"), JSON.stringify(file))
  const run = new Run(directory, signal)
  try {
    const share = Math.floor(commands / (kills + 1))
    for (let n = 1; n <= kills; n++) {
      run.kills.push(await run.killLeader(n * share, (n + 1) * share))
      onKill?.(run.kills.at(-1)!)
    }
    await run.until(() => {
      run.submit(commands)
      return run.sent === commands && run.inFlight === 0 && run.leader()
    })
    for (const server of run.servers) server.send("read")
    await run.until(() => run.servers.every(({ state }) => state !== undefined))
    const states = new Map(run.servers.map(({ id, state }) => [id, state!]))
    return { kills: run.kills, violations: violationsOf(run.replies, states) }
  } finally {
    await Promise.all(run.servers.map((server) => server.kill()))
    rmSync(directory, { recursive: true })
  }
}

/** The fewest commands with which every kill interrupts some. */
export const minimumOf = (kills: number): number => 4 * window * (kills + 1)
