/**
 * Disk-loss faults: a server restarts with an empty directory, an older copy of its own, or a copy of another server's.
 * The cluster must refuse that server by name until it is replaced, and clients must notice nothing. In a sharded
 * cluster, the fault may affect the directory of a single group.
 */
import * as Effect from "effect/Effect"
import * as fs from "node:fs"
import { join } from "node:path"
import type { ServerId } from "../../../src/raft/Server.ts"
import { initialize } from "../../../src/shell/identity/initializedMark.ts"
import { all } from "./Faults.ts"
import type { Bite, Fault, Scene } from "./Faults.ts"
import type { ServerProcess } from "./Processes.ts"
import { recoveryOf } from "./recovery.ts"

/** The files of the servers: a data directory, a log, and one trace for each of a server's groups. */
export class Disks {
  readonly #folder: string
  /** What the groups are called; `undefined`: there is one, without a name. */
  readonly #logs: ReadonlyArray<string | undefined>
  /** Of disks that are gone. */
  readonly #traces = new Map<string, ReadonlyArray<string>>()
  /** How often a server had been started before it had its present disk. */
  readonly #earlierLives = new Map<ServerId, number>()

  constructor(folder: string, logs: ReadonlyArray<string | undefined> = [undefined]) {
    this.#folder = folder
    this.#logs = logs
  }

  /** Who may lose a disk. Of three servers whose groups share the keys out, the last two are a group (`ShardedRun.ts`), which needs both. */
  spare(ids: ReadonlyArray<ServerId>): ReadonlyArray<ServerId> {
    return this.#logs.length > 1 && ids.length === 3 ? ids.slice(0, 1) : ids
  }

  /** `log`: only what it has of that group. */
  dataOf(id: ServerId, log?: string): string {
    return log === undefined ? join(this.#folder, id) : join(this.#folder, id, "groups", log)
  }

  /** What may be lost of a server: its whole disk (`undefined`), or what it has of one group. */
  partsOf(id: ServerId): ReadonlyArray<string | undefined> {
    return [undefined, ...this.#logs.filter((log) => log !== undefined && fs.existsSync(this.dataOf(id, log)))]
  }

  /** Of the disk that the server has now. */
  traceOf(id: ServerId, log?: string): string {
    return join(this.#folder, log === undefined ? `${id}.ndjson` : `${id}.${log}.ndjson`)
  }

  /** Of all disks that the server has had. */
  tracesOf(id: ServerId, log?: string): ReadonlyArray<string> {
    return [...this.#traces.get(`${id} ${log}`) ?? [], this.traceOf(id, log)]
  }

  /** Of all of its lives. */
  logOf(id: ServerId): string {
    return join(this.#folder, `${id}.log`)
  }

  /** What the server has read from its disk at the start of a life, in words; `undefined`: nothing. */
  recovery(id: ServerId, life: number, log?: string): string | undefined {
    return recoveryOf(this.traceOf(id, log), life - (this.#earlierLives.get(id) ?? 0))
  }

  /** Only while it is down: another disk, with nothing on it. What the rules know of the old one is complete. */
  empty({ id, lives }: ServerProcess): void {
    fs.rmSync(this.dataOf(id), { recursive: true })
    initialize(this.dataOf(id))
    for (const log of this.#logs) {
      const trace = this.traceOf(id, log)
      // It isn't in every group.
      if (!fs.existsSync(trace)) continue
      const traces = this.#traces.get(`${id} ${log}`) ?? []
      const kept = trace.replace(/ndjson$/, `disk-${traces.length + 1}.ndjson`)
      fs.renameSync(trace, kept)
      this.#traces.set(`${id} ${log}`, [...traces, kept])
    }
    this.#earlierLives.set(id, lives)
  }

  /** Only while nobody writes there. */
  copy(id: ServerId, log?: string): void {
    fs.cpSync(this.dataOf(id, log), this.#copy, { recursive: true })
  }

  /** The server has the latest copy now, whosever it is. Only while it is down. */
  putBack(id: ServerId, log?: string): void {
    fs.rmSync(this.dataOf(id, log), { recursive: true })
    fs.renameSync(this.#copy, this.dataOf(id, log))
  }

  get #copy(): string {
    return join(this.#folder, "copy")
  }
}

/** Milliseconds in which a server that is started again must follow the others. */
const returns = 60_000

/** Who refuses whom, and why, in what a server has written since. */
const refusals = [
  /refused: (s\d\S* [a-z ]+ a different disk of \S+: [^.]*|\S+ is not a member of this cluster)/,
  /\b(s\d\S* has recorded a different directory of [^.]*)/,
  /(the data of [^;\n]*, not of [^;\n]*)/
]

/** Milliseconds that a server has to become the leader. */
const succession = 2_000

/** Half of those that lose a disk lead: who asks them just then doesn't know what becomes of it. */
const strikeDown = Effect.fnUntraced(function*({ members, random, watch }: Scene, server: ServerProcess) {
  const leader = watch.leader?.id
  if (random.percent(50) && leader !== undefined && leader !== server.id) {
    yield* members!.transfer(leader, server.id)
    yield* watch.until(() => watch.leader?.id === server.id, succession)
  }
  yield* Effect.promise(() => server.kill())
})

/** `lose`: leaves the server down, with another disk, or another folder `of` one group. `isEmpty`: there is nothing to remove from it. */
const loss = (
  name: string,
  isEmpty: boolean,
  lose: (scene: Scene, server: ServerProcess, of: string | undefined) => Effect.Effect<void>
): Fault => ({
  name,
  kind: "members",
  lasts: 1_000,
  strike: Effect.fnUntraced(function*(scene: Scene) {
    const [disks, members] = [scene.disks!, scene.members!]
    const server = scene.servers.get(scene.random.of(disks.spare([...scene.servers.keys()])))!
    const { id } = server
    const of = scene.random.percent(50) ? undefined : scene.random.of(disks.partsOf(id))
    yield* lose(scene, server, of)
    const said = fs.statSync(disks.logOf(id)).size
    server.start()
    const refusal = (): Bite => {
      const text = fs.readFileSync(disks.logOf(id)).toString("utf8", said)
      const reason = refusals.flatMap((pattern) => pattern.exec(text)?.[1] ?? [])[0]
      return {
        bit: reason !== undefined,
        evidence: reason === undefined ? `no server refused ${id}` : `refused: ${reason.replaceAll(/\\?"/g, "")}`
      }
    }
    let by: ServerId | undefined
    return {
      label: of === undefined ? id : `${id}, group ${of}`,
      bite: refusal,
      end: Effect.gen(function*() {
        if (!isEmpty || of !== undefined) {
          yield* Effect.promise(() => server.kill())
          // With somebody else's disk it has ended by itself, as it should.
          if (refusal().bit) server.ended = undefined
          disks.empty(server)
          server.start()
        }
        by = yield* members.replace(id)
      }),
      aftermath: () => all({ bit: by !== undefined, evidence: `${by ?? "nobody"} votes instead` })
    }
  })
})

const wipe = loss(
  "wipe",
  true,
  Effect.fnUntraced(function*(scene, server, of) {
    const { disks } = scene
    yield* strikeDown(scene, server)
    if (of === undefined) disks!.empty(server)
    else fs.rmSync(disks!.dataOf(server.id, of), { recursive: true })
  })
)

/** The copy is of a server that had stopped in order; then it has gone on, and others know that. */
const restore = loss(
  "restore",
  false,
  Effect.fnUntraced(function*(scene, server, of) {
    const { clients, disks, now, watch } = scene
    const { id } = server
    yield* Effect.promise(() => server.end())
    disks!.copy(id, of)
    server.start()
    const since = now()
    yield* watch.until(() => watch.isWell && clients.during(since, now()).answered > 0, returns)
    yield* strikeDown(scene, server)
    disks!.putBack(id, of)
  })
)

/** The copy is of another server, which stands still meanwhile. */
const swap = loss(
  "swap",
  false,
  Effect.fnUntraced(function*(scene, server, of) {
    const { disks, random, servers } = scene
    const { id } = server
    const other = random.of([...servers.values()].filter((one) => one.id !== id && disks!.partsOf(one.id).includes(of)))
    yield* strikeDown(scene, server)
    other.stop()
    disks!.copy(other.id, of)
    other.goOn()
    disks!.putBack(id, of)
  })
)

export const diskFaults: ReadonlyArray<Fault> = [wipe, restore, swap]
