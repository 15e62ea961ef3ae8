/**
 * A named pipe that is read by blocking calls, which cost a third of the event loop's reads. A thread writes a zero
 * byte into the pipe at short intervals. No JSON text has that byte, and each one gives the event loop a turn, so
 * timers, signals and the adapter's stderr are still served.
 */
import { spawnSync } from "node:child_process"
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { StringDecoder } from "node:string_decoder"
import { Worker } from "node:worker_threads"

const waker = `
  const { parentPort, workerData } = require("node:worker_threads")
  const { writeSync } = require("node:fs")
  // A write fails only if the pipe is full, and then no read blocks.
  setInterval(() => { try { writeSync(workerData, "\\0") } catch {} }, 20)
  parentPort.postMessage("ready")
`

export class BlockingPipe {
  /** The descriptor for the child's stdout. */
  readonly writing: number
  readonly #reading: number
  readonly #waking: number
  readonly #thread: Worker
  readonly #ready: Promise<void>
  readonly #buffer = Buffer.alloc(2 ** 16)
  readonly #decoder = new StringDecoder()
  #isReady = false

  /** Returns nothing on a system without named pipes. */
  static open(): BlockingPipe | undefined {
    if (process.platform === "win32") return undefined
    let directory: string | undefined
    try {
      directory = mkdtempSync(join(tmpdir(), "lockstep-drive-"))
      const path = join(directory, "stdout")
      const { status } = spawnSync("mkfifo", [path], { timeout: 60_000, killSignal: "SIGKILL" })
      return status === 0 ? new BlockingPipe(path) : undefined
    } catch {
      return undefined
    } finally {
      if (directory !== undefined) rmSync(directory, { recursive: true })
    }
  }

  private constructor(path: string) {
    this.#reading = openSync(path, constants.O_RDWR)
    this.writing = openSync(path, constants.O_WRONLY)
    this.#waking = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK)
    this.#thread = new Worker(waker, { eval: true, execArgv: [], workerData: this.#waking })
    this.#ready = new Promise((resolve) =>
      this.#thread.once("message", () => {
        this.#isReady = true
        this.#thread.unref()
        resolve()
      })
    )
  }

  /** Hands over what arrives, as long as `wants` more. */
  pump(wants: () => boolean, take: (text: string) => void): void {
    const resume = (): void => this.pump(wants, take)
    if (!this.#isReady) return void this.#ready.then(resume)
    while (wants()) {
      const bytes = this.#buffer.subarray(0, readSync(this.#reading, this.#buffer))
      if (bytes.includes(0)) {
        const text = this.#decoder.write(bytes.filter((byte) => byte !== 0))
        return void setImmediate(() => {
          take(text)
          resume()
        })
      }
      take(this.#decoder.write(bytes))
    }
  }

  /** Lets a running `pump` hand over what it has read, and what is in the pipe. */
  async drain(): Promise<void> {
    await this.#ready
    for (let turn = 0; turn < 2; turn++) await new Promise((resolve) => setImmediate(resolve))
  }

  async close(): Promise<void> {
    await this.#thread.terminate()
    for (const descriptor of [this.#reading, this.writing, this.#waking]) closeSync(descriptor)
  }
}
