// Goal: the watch benchmark measures what it says, and fails when a watcher is served wrongly. Method: its load program
// against a server that pushes what each case chooses.
import { once } from "node:events"
import { createServer } from "node:net"
import type { AddressInfo, Socket } from "node:net"
import { beforeEach, describe, expect, it } from "vitest"
import { buildLoad } from "../../../bench/cluster/load.ts"
import { runWatchLoad } from "../../../bench/cluster/watchLoad.ts"
import type { WatchLoad } from "../../../bench/cluster/watchLoad.ts"
import type { KeyChange } from "../../../src/client/WatchEvents.ts"
import { encodeEnd, encodePart } from "../../../src/client/watchPushes.ts"
import { CommandParser } from "../../../src/wire/Resp.ts"
import { findProgram } from "../../../check/tools/support/findProgram.ts"
import { download } from "../../support/compile.ts"

interface Watcher {
  readonly prefix: string
  readonly socket: Socket
}

/** Gets each write before its acknowledgement, with the watchers of its key. */
type OnWrite = (change: KeyChange, watchers: ReadonlyArray<Watcher>) => void

const send = ({ socket }: Watcher, changes: ReadonlyArray<KeyChange>, isLast = true): void =>
  void socket.write(encodePart(1, { changes, isLast, epoch: 0 }, 2).flat().join(""))

const sendToAll: OnWrite = (change, watchers) => watchers.forEach((watcher) => send(watcher, [change]))

const hasGo = findProgram(["go"]) !== undefined

describe.skipIf(!hasGo)(`the load of the watch benchmark${hasGo ? "" : " (not run: no Go on the PATH)"}`, () => {
  let program = ""
  beforeEach(async ({ skip }) => {
    if (program !== "") return
    download("go", `${import.meta.dirname}/../../../bench/cluster/load`, skip)
    program = await buildLoad()
  })

  const run = async (load: Partial<WatchLoad>, onWrite: OnWrite) => {
    const watchers: Array<Watcher> = []
    await using listener = createServer({ noDelay: true }, (socket) => {
      const parser = new CommandParser({ arguments: 10, bytes: 1000 })
      socket.on("error", () => {}).on("data", (chunk: Buffer) => {
        parser.push(chunk)
        for (let words = parser.next(); Array.isArray(words); words = parser.next()) {
          const [name, , prefix, , , key, value] = words as ReadonlyArray<string>
          if (name === "LOCKSTEP.DO") onWrite([key!, value!], watchers.filter((one) => key!.startsWith(one.prefix)))
          socket.write(name === "LOCKSTEP.OPEN" ? ":1\r\n" : "+OK\r\n")
          if (name !== "LOCKSTEP.WATCH") continue
          watchers.push({ prefix: prefix!, socket })
          send(watchers.at(-1)!, [])
        }
      })
    }).listen(0, "127.0.0.1")
    await once(listener, "listening")
    const server = `127.0.0.1:${(listener.address() as AddressInfo).port}`
    const defaults = { protocol: "sessions", server, at: [server], clients: 2, watchers: 3, seconds: 0.2 } as const
    const result = await runWatchLoad(program, { ...defaults, ...load })
    return { ...result, prefixes: new Set(watchers.map(({ prefix }) => prefix)).size }
  }

  it("gives the watchers one prefix or one each, and counts their events", async () => {
    expect(await run({ lone: true }, sendToAll)).toMatchObject({ prefixes: 1, delivered: 1 })
    expect(await run({ own: true, clients: 1000 }, sendToAll)).toMatchObject({ prefixes: 3, delivered: 1 })
  })

  it("counts a merged write until the last part of the view that replaces it", async () => {
    const latest = new Map<string, KeyChange>()
    let sent = 0
    let end: NodeJS.Timeout | undefined
    // With 1,000 clients, each has one key. The view ends once the writes have paused.
    const result = await run({ clients: 1000, watchers: 1 }, (change, [watcher]) => {
      latest.set(change[0], change)
      clearTimeout(end)
      end = setTimeout(() => {
        send(watcher!, [...latest.values()], false)
        sent += latest.size
        latest.clear()
        end = setTimeout(() => send(watcher!, []), 200)
      }, 50)
    })
    expect(result.delivered).toBe(sent / result.all)
    expect(result.startP50Ms).toBeGreaterThan(200)
    expect(result.startP50Ms).toBeGreaterThan(result.ackP50Ms)
  })

  it.for<readonly [string, OnWrite, RegExp]>([
    ["misses a final value", (change, all) => sendToAll(change, all.slice(1)), /watcher \d has version 0 of key/],
    ["sees a version twice", (change, [one]) => send(one!, [change, change]), /version 1 of key \d+ after version 1/],
    ["sees another value", ([key], [one]) => send(one!, [[key, "other"]]), /5 bytes for .*nobody has written/],
    ["loses its watch", (_, [one]) => void one!.socket.write(encodeEnd(1, "BUSY slow", 2)), /has ended: BUSY slow/]
  ])("fails if a watcher %s", async ([name, onWrite, message]) => {
    const patienceSeconds = name.startsWith("misses") ? 0.2 : 60
    await expect(run({ lone: true, clients: 1, patienceSeconds }, onWrite)).rejects.toThrow(message)
  })
})
