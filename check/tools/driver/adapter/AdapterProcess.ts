/** One process of an adapter: a line in, a line out. Every failure ends the process and its children. */
import { spawn } from "node:child_process"
import type { ChildProcess } from "node:child_process"
import { AdapterError } from "./Adapter.ts"
import type { Failure, ProcessOptions } from "./Adapter.ts"
import { BlockingPipe } from "./BlockingPipe.ts"
import { excerpt, whyNoReply } from "./parseReply.ts"
import type { Reply, Request } from "./protocol.ts"

const longestReply = 2 ** 24
const keptStderr = 2 ** 13
const longestTimerMs = 2 ** 31 - 1

/** The time for a process to exit by itself, and for its pipes to drain. */
const graceMs = 1000

const notStarted = (command: string, error: unknown): AdapterError => {
  const { code } = error as { readonly code?: string }
  const reason = code === "ENOENT" ? "was not found" : `could not be started (${code})`
  const hint = code === "ENOENT" && command.includes(" ") ? ": no shell runs it, so give each argument separately" : ""
  return new AdapterError("missing", `the command ${excerpt(command)} ${reason}${hint}`)
}

export class AdapterProcess {
  stderr = ""
  /** Whether a request has failed, or `close` has been called. */
  hasEnded = false
  readonly #child: ChildProcess
  readonly #pipe = BlockingPipe.open()
  readonly #signal: AbortSignal | undefined
  readonly #timeoutMs: number
  readonly #closed: Promise<void>
  #timer: ReturnType<typeof setTimeout> | undefined
  #replies = 0
  #partial = ""
  #waiting:
    | { readonly part: "state" | "traits"; resolve(reply: Reply): void; reject(reason: unknown): void }
    | undefined
  #failure: { readonly reason: unknown } | undefined
  #isKilled = false

  constructor(command: string, args: ReadonlyArray<string>, options: ProcessOptions) {
    const { cwd, env, onStderr, signal, timeoutMs = 10_000 } = options
    this.#signal = signal
    this.#timeoutMs = timeoutMs
    try {
      // The process leads a group of its own, so that its children can be ended with it.
      const detached = process.platform !== "win32"
      this.#child = spawn(command, args, { cwd, env, detached, stdio: ["pipe", this.#pipe?.writing ?? "pipe", "pipe"] })
    } catch (error) {
      void this.#pipe?.close()
      throw notStarted(command, error)
    }
    const child = this.#child
    child.stdout?.setEncoding("utf8").on("data", (text: string) => this.#read(text))
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.stderr = (this.stderr + text).slice(-keptStderr)
      onStderr?.(text)
    })
    // A broken pipe is reported as the exit that has caused it.
    child.stdin?.on("error", () => {})
    child.on("error", (error) => this.#end(notStarted(command, error)))
    child.on("exit", () => {
      this.#kill()
      // A child that has left the group may hold the pipes open.
      setTimeout(() => [child.stdout, child.stderr].forEach((pipe) => pipe?.destroy()), graceMs).unref()
    })
    this.#closed = new Promise((resolve) =>
      child.on("close", async (code, killer) => {
        await this.#pipe?.drain()
        this.#fail("died", `the adapter ${killer === null ? `exited with code ${code}` : `was ended by ${killer}`}`)
        process.off("exit", this.#kill)
        signal?.removeEventListener("abort", this.#abort)
        resolve(this.#pipe?.close())
      })
    )
    process.on("exit", this.#kill)
    signal?.addEventListener("abort", this.#abort)
  }

  ask(request: Request): Promise<Reply> {
    return new Promise((resolve, reject) => {
      this.#waiting = { part: request.op === "reset" ? "traits" : "state", resolve, reject }
      if (this.#failure !== undefined) return this.#end(this.#failure.reason)
      if (this.#replies > 1) this.#timer!.refresh()
      else this.#startTimer(this.#timeoutMs * (this.#replies === 0 ? 10 : 1))
      this.#child.stdin?.write(`${JSON.stringify(request)}\n`)
      this.#pipe?.pump(() => this.#waiting !== undefined, (text) => this.#read(text))
    })
  }

  /** Lets the process exit at the end of its input, and ends it if it doesn't. */
  async close(): Promise<void> {
    this.hasEnded = true
    this.#child.stdin?.end()
    const timer = setTimeout(this.#kill, graceMs)
    await this.#closed
    clearTimeout(timer)
  }

  #startTimer(ms: number): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => {
      const replies = this.#replies
      // If this process was busy or suspended, the reply may be in the pipe.
      setImmediate(() => {
        if (this.#waiting === undefined || this.#replies !== replies) return
        const hint = this.#partial === "" ? "" : `: its output ${excerpt(this.#partial)} has no newline`
        const flush = replies === 0 && hint === "" ? ": it must flush stdout after each line" : ""
        this.#fail("hung", `the adapter has not answered within ${ms / 1000} s${hint}${flush}`)
      })
    }, Math.min(ms, longestTimerMs))
  }

  #read(text: string): void {
    if (this.#failure !== undefined) return
    const end = text.indexOf("\n")
    const line = this.#partial + (end < 0 ? text : text.slice(0, end))
    if (line.length > longestReply) return this.#fail("flooded", "the adapter wrote a line of more than 16 MiB")
    this.#partial = end < 0 ? line : ""
    if (end < 0) return
    let reply: Reply
    try {
      reply = JSON.parse(line) as Reply
    } catch {
      return this.#fail("nonsense", `the adapter wrote ${excerpt(line)}, which is not JSON: logs belong on stderr`)
    }
    const waiting = this.#waiting
    // If a log line and the reply arrive together, the reply must not be blamed as a second line.
    const problem = waiting && whyNoReply(reply, waiting.part)
    if (problem !== undefined) return this.#fail("nonsense", problem)
    if (waiting === undefined || end + 1 < text.length) {
      const extra = waiting === undefined ? line : text.slice(end + 1).split("\n", 1)[0]
      return this.#fail("flooded", `the adapter wrote a second line, ${excerpt(extra)}: logs belong on stderr`)
    }
    this.#waiting = undefined
    this.#replies++
    waiting.resolve(reply)
  }

  #fail(failure: Failure, message: string): void {
    this.#end(new AdapterError(failure, message))
  }

  #end(reason: unknown): void {
    const failure = this.#failure ??= { reason }
    const waiting = this.#waiting
    this.#waiting = undefined
    clearTimeout(this.#timer)
    this.#kill()
    if (waiting === undefined) return
    this.hasEnded = true
    // Once the pipes are closed, stderr is complete.
    void this.#closed.then(() => waiting.reject(failure.reason))
  }

  readonly #abort = (): void => this.#end(this.#signal!.reason)

  readonly #kill = (): void => {
    const { pid } = this.#child
    if (pid === undefined || this.#isKilled) return
    this.#isKilled = true
    try {
      process.kill(process.platform === "win32" ? pid : -pid, "SIGKILL")
    } catch {
      // The group has no process left.
    }
  }
}
