// Goal: a process serves several groups, each with its own state machine, log and leader, over one connection in each
// direction. Method: three processes with two groups; one process is killed and restarted.
import { fork } from "node:child_process"
import type { ChildProcess } from "node:child_process"
import { once } from "node:events"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import type { Answer } from "../../../../src/client/Servers.ts"
import type { Reply, Request } from "../../../../src/kv/Sessions.ts"
import type { Status } from "../../../../src/shell/replica/Replica.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import type { GroupsOptions, Question } from "./groupsServer.ts"

interface Statuses {
  readonly map: Status
  readonly sums: Status & { readonly sum: number }
  readonly connections: ReadonlyArray<number>
}

class Server {
  readonly process: ChildProcess
  readonly #waiting = new Map<number, (found: unknown) => void>()
  #asked = 0

  constructor(options: GroupsOptions) {
    this.process = fork(join(import.meta.dirname, "groupsServer.ts"), [JSON.stringify(options)], { stdio: "ignore" })
    this.process.on(
      "message",
      ({ found, n }: { readonly n: number; readonly found: unknown }) => this.#waiting.get(n)!(found)
    )
  }

  ask(question: Question): Promise<unknown> {
    const n = ++this.#asked
    return new Promise((resolve) => {
      this.#waiting.set(n, resolve)
      this.process.send({ n, question })
    })
  }

  async kill(): Promise<void> {
    if (this.process.exitCode !== null || this.process.signalCode !== null) return
    this.process.kill("SIGKILL")
    await once(this.process, "exit")
  }
}

test("two groups on three servers keep separate states and snapshots, and share their connections", async () => {
  const folder = temporaryDirectory()
  const ports = await freePorts(3)
  const start = (id: string) => new Server({ id, folder: join(folder, id), ports })
  const servers = new Map(["s1", "s2", "s3"].map((id) => [id, start(id)]))
  onTestFinished(async () => {
    for (const server of servers.values()) await server.kill()
  })

  /** Of whoever leads the group. It is asked once: the counter knows no sessions. */
  const lead = async (group: "map" | "sums"): Promise<Server> => {
    for (;;) {
      for (const server of servers.values()) {
        const status = await server.ask({ about: "status" }) as Statuses
        if (status[group].role === "leader") return server
      }
      await sleep(50)
    }
  }
  const reply = async <R>(question: Question & { readonly about: "map" | "sums" }): Promise<R> => {
    const answer = await (await lead(question.about)).ask(question) as Answer<R>
    if (answer.type !== "replied") throw new Error(`no reply: ${JSON.stringify(answer)}`)
    return answer.reply
  }
  const inMap = (request: Request) => reply<Reply>({ about: "map", request })
  const add = (request: number) => reply<number>({ about: "sums", request })

  const { session } = await inMap({ type: "open", timeout: 1e9 })
  let seq = 0
  const put = (key: string) =>
    inMap({ type: "command", session, seq: ++seq, first: seq, operation: { op: "put", key, value: "v".repeat(100) } })

  expect(await add(1)).toBe(1)
  await put("a")
  // Enough for a snapshot of the map; the counter has none.
  const [killed] = servers.keys()
  await servers.get(killed!)!.kill()
  servers.delete(killed!)
  for (const key of ["b", "c", "d", "e"]) await put(key)
  expect(await add(2)).toBe(3)

  const again = start(killed!)
  servers.set(killed!, again)
  for (;;) {
    const { connections, map, sums } = await again.ask({ about: "status" }) as Statuses
    if (map.keys === 5 && sums.sum === 3 && map.snapshotIndex > 0) {
      expect(sums.snapshotIndex).toBe(0)
      expect(connections).toEqual([1, 1])
      break
    }
    await sleep(50)
  }
})
