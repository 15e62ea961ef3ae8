/** A rolling upgrade of three servers from a release to this checkout and back, operated with the old commands. */
import { execFile } from "node:child_process"
import { promisify } from "node:util"
import { expect, onTestFinished } from "vitest"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { ShardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import type { Status } from "../../../../src/shell/replica/Replica.ts"
import { build } from "../../../../src/wire/build.ts"
import type { ServedCluster } from "../../../support/ServedCluster.ts"
import { isLatest, lastReleaseFile } from "./OlderRelease.ts"

export type Release = "old" | "new"

type IndexField = "lastApplied" | "snapshotIndex" | "comparedIndex"

interface Restart {
  readonly id: string
  readonly to: Release
  readonly signal: "SIGTERM" | "SIGKILL"
  /** The others compact their logs meanwhile, so the server must install the leader's snapshot. */
  readonly lags?: true
}

/** A restarted server becomes the leader, so each release leads the other, and two restarts in a row end a leader. */
const partialRollback: ReadonlyArray<Restart> = [
  { id: "s1", to: "new", signal: "SIGKILL", lags: true },
  { id: "s2", to: "new", signal: "SIGTERM" },
  // The rollback, on a snapshot and a log that the new release has written.
  { id: "s2", to: "old", signal: "SIGKILL" },
  { id: "s2", to: "new", signal: "SIGTERM" },
  { id: "s3", to: "old", signal: "SIGTERM", lags: true },
  { id: "s3", to: "new", signal: "SIGKILL" }
]

/** The restarts for the latest release. They take longer, so the earlier releases get `partialRollback`. */
const fullRollback: ReadonlyArray<Restart> = [
  { id: "s1", to: "new", signal: "SIGKILL", lags: true },
  { id: "s2", to: "new", signal: "SIGTERM" },
  { id: "s3", to: "new", signal: "SIGTERM" },
  // The rollback of all servers, on snapshots and logs that the new release has written.
  { id: "s3", to: "old", signal: "SIGTERM", lags: true },
  { id: "s2", to: "old", signal: "SIGKILL" },
  { id: "s1", to: "old", signal: "SIGTERM" },
  // The second upgrade, on directories that both releases have written.
  { id: "s1", to: "new", signal: "SIGKILL" },
  { id: "s2", to: "new", signal: "SIGTERM" },
  { id: "s3", to: "new", signal: "SIGKILL" }
]

export interface Stop extends Restart {
  /** The position of the restart, from 0. */
  readonly number: number
  /** Another server, which runs the other release if any does. */
  readonly peer: string
  readonly stop: () => Promise<void>
}

export interface Load {
  /** A count of acknowledged operations for each kind of client. Throws once a client has failed. */
  readonly counts: () => ReadonlyArray<number>
  /** Adds this text to the log of every group but the controller. */
  readonly write: (text: string) => Promise<unknown>
  /** Runs once for each mixture of releases, while all servers are up. */
  readonly inEachPhase: (phase: number) => Promise<void>
  /** Chooses the moment of each restart, by its call of `stop`. The default is at once. */
  readonly atEachStop?: ((stop: Stop) => Promise<void>) | undefined
}

export class RollingUpgrade {
  readonly #commit: string
  readonly #cluster: ServedCluster
  readonly #commandOf: (release: Release, id: string) => ReadonlyArray<string>
  readonly #started: Array<ServerProcess> = []
  readonly #releases = new Map<string, Release>()

  /** Starts the old servers. `commit` is that of the old release. */
  constructor(
    commit: string,
    cluster: ServedCluster,
    commandOf: (release: Release, id: string) => ReadonlyArray<string>
  ) {
    this.#commit = commit
    this.#cluster = cluster
    this.#commandOf = commandOf
    onTestFinished(async () => {
      await Promise.all(this.#started.map((server) => server.kill()))
      await cluster.remove()
    })
    for (const id of cluster.ids) this.#start("old", id)
  }

  /** The stdout of a command of the old release. A failure is retried, because a busy machine may lack a leader. */
  async oldCommand(...args: ReadonlyArray<string>): Promise<string> {
    const program = lastReleaseFile(this.#commit, "joined/main.js")
    const words = [program, ...args, "--cluster", `${this.#cluster.folderOf("s1")}.json`]
    for (let attempt = 1;; attempt++) {
      try {
        return (await promisify(execFile)(process.execPath, words)).stdout
      } catch (error) {
        this.#expectNoExit()
        if (attempt === 10) throw error
      }
    }
  }

  /** Performs all restarts, and waits for progress of every client before, during and after each. */
  async run({ atEachStop = ({ stop }) => stop(), counts, inEachPhase, write }: Load): Promise<void> {
    const { ids, ports } = this.#cluster
    const restarts = isLatest(this.#commit) ? fullRollback : partialRollback
    const old: { readonly build: string } = await import(lastReleaseFile(this.#commit, "src/wire/build.ts"))
    // The checkout keeps the version of the last release until the next one, so only the build tells them apart.
    const builds = { old: old.build, new: build }

    const progress = (): Promise<void> => {
      const before = counts()
      return this.#until("progress of every client", () => counts().every((count, n) => count >= before[n]! + 3))
    }
    const phase = async (number: number): Promise<void> => {
      await progress()
      await this.oldCommand("admin", "status")
      await inEachPhase(number)
      const applied = await this.#least(ids, "lastApplied")
      await this.oldCommand("admin", "snapshot")
      await this.#reach(ids, "snapshotIndex", applied)
      await progress()
    }

    for (const id of ids) await this.#expectBuild(id, builds.old)
    for (const [number, restart] of restarts.entries()) {
      const { id, lags, signal, to } = restart
      await phase(number)
      const others = ids.filter((other) => other !== id)
      const server = this.#started.findLast((one) => one.id === id)!
      const peer = others.find((other) => this.#releases.get(other) !== this.#releases.get(id)) ?? others[0]!
      await atEachStop({ ...restart, number, peer, stop: () => signal === "SIGTERM" ? server.end() : server.kill() })
      await progress()
      if (lags) {
        // The leader queues its latest 16 KiB for a disconnected peer, which would spare that peer the snapshot.
        await write("x".repeat(2 ** 15))
        await progress()
        for (const other of others) await fetch(`http://${ports[other]!.http}/snapshot`, { method: "POST" })
      }
      const compacted = (await this.#least(others, "snapshotIndex")).slice(0, 2)
      this.#start(to, id)
      await this.#expectBuild(id, builds[to])
      await this.#reach([id], "lastApplied", await this.#least(others, "lastApplied"))
      if (lags) await this.#reach([id], "snapshotIndex", compacted)
      await this.oldCommand("admin", "transfer", id)
    }
    await phase(restarts.length)
  }

  /** Once the load has ended: all servers have compared their final states, and none has ever found a difference. */
  async expectAgreement(): Promise<void> {
    const { ids } = this.#cluster
    await this.#reach(ids, "comparedIndex", await this.#least(ids, "lastApplied"))
    for (const id of ids) expect(this.#cluster.logOf(id)).not.toMatch(/diverge|differs?\b/i)
  }

  #start(release: Release, id: string): void {
    const server = new ServerProcess(id, this.#commandOf(release, id), `${this.#cluster.folderOf(id)}.log`)
    this.#started.push(server)
    this.#releases.set(id, release)
    server.start()
  }

  #expectNoExit(): void {
    expect(this.#started.flatMap(({ ended }) => ended ?? [])).toEqual([])
  }

  #until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    return until(what, () => {
      this.#expectNoExit()
      return holds()
    }, 50)
  }

  async #statusOf(id: string): Promise<Status | ShardedStatus> {
    let status: Status | undefined
    await this.#until(`the status of ${id}`, async () => (status = await this.#cluster.statusOf(id)) !== undefined)
    return status!
  }

  async #expectBuild(id: string, expected: string): Promise<void> {
    expect(await this.#statusOf(id)).toHaveProperty("build", expected)
  }

  /** The least value of an index among these servers, for each Raft group. A controller comes third. */
  async #least(ids: ReadonlyArray<string>, field: IndexField): Promise<ReadonlyArray<number>> {
    const statuses = await Promise.all(ids.map((id) => this.#statusOf(id)))
    const rows = statuses.map((status) =>
      "groups" in status ? [status.groups[1], status.groups[2], status.controller] : [status]
    )
    return rows[0]!.map((_, group) => Math.min(...rows.map((row) => row[group]?.[field] ?? 0)))
  }

  #reach(ids: ReadonlyArray<string>, field: IndexField, goals: ReadonlyArray<number>): Promise<void> {
    return this.#until(
      `${field} ${goals.join(", ")} at ${ids.join(", ")}`,
      async () => (await this.#least(ids, field)).every((index, group) => index >= (goals[group] ?? 0))
    )
  }
}
