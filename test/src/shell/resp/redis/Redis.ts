/** A real Redis server and a raw client, for differential tests. */
import { spawn } from "node:child_process"
import type { ChildProcess } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import * as net from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { type Bytes, encodeCommand } from "../../../../../src/wire/Resp.ts"

/** Says a command, and hears its answer, as it is written. */
export type Ask = (words: ReadonlyArray<Bytes>) => Promise<Bytes>

/** Behind the first answer; -1: it isn't all there. */
export const endOfReply = (heard: Bytes, at = 0): number => {
  const line = heard.indexOf("\r\n", at)
  if (line < 0) return -1
  const count = Number(heard.slice(at + 1, line))
  if (heard[at] === "$" && count >= 0) return heard.length < line + count + 4 ? -1 : line + count + 4
  const parts = heard[at] === "*" ? count : heard[at] === "%" ? 2 * count : 0
  let end = line + 2
  for (let n = 0; n < parts && end >= 0; n++) end = endOfReply(heard, end)
  return end
}

/** Asks whoever is at the other end. */
export const askBy = (socket: net.Socket): Ask => {
  let heard = ""
  socket.setEncoding("latin1").on("data", (text: string) => heard += text)
  return async (words) => {
    heard = ""
    socket.write(encodeCommand(words), "latin1")
    while (endOfReply(heard) < 0) await once(socket, "data")
    return heard
  }
}

/** A Redis of one's own, which keeps nothing, on a socket in a folder that goes with it. */
export class Redis {
  readonly ask: Ask
  readonly #folder: string
  readonly #process: ChildProcess
  readonly #socket: net.Socket

  private constructor(folder: string, process: ChildProcess, socket: net.Socket) {
    this.#folder = folder
    this.#process = process
    this.#socket = socket
    this.ask = askBy(socket)
  }

  static isInstalled(program: string): boolean {
    return spawnSync(program, ["--version"]).status === 0
  }

  static async start(program: string): Promise<Redis> {
    const folder = mkdtempSync(join(tmpdir(), "lockstep-redis-"))
    const path = join(folder, "socket")
    const process = spawn(program, ["--port", "0", "--unixsocket", path, "--save", "", "--dir", folder], {
      stdio: "ignore"
    })
    await once(process, "spawn")
    for (;;) {
      const socket = net.connect(path)
      try {
        await once(socket, "connect")
        return new Redis(folder, process, socket)
      } catch (error) {
        if (process.exitCode !== null) throw error
        await sleep(50)
      }
    }
  }

  async stop(): Promise<void> {
    this.#socket.destroy()
    this.#process.kill()
    if (this.#process.exitCode === null) await once(this.#process, "exit")
    rmSync(this.#folder, { recursive: true })
  }
}
