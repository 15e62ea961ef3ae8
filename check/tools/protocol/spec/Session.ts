/** One oracle from its start to its end: questions in order, each with a reply or with the reason for the end. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, join, resolve } from "node:path"
import { setImmediate } from "node:timers/promises"
import { failedStart } from "../../tlc/javaVersion.ts"
import { ReportReader } from "../../tlc/Report.ts"
import { ProtocolError } from "../values/index.ts"
import { explained, faultAdvice } from "./causes.ts"
import { requireCommunityClasses } from "./community.ts"
import { EvaluationError } from "./errors.ts"
import type { Warned } from "./hazards.ts"
import { jarOf } from "./jarOf.ts"
import type { Exit, Jvm } from "./jvm.ts"
import { modelOf } from "./Model.ts"
import type { Model } from "./Model.ts"
import { translated } from "./pluscal.ts"
import { copyReadable } from "./readable.ts"
import type { Readable } from "./readable.ts"
import { Replies } from "./replies.ts"
import type { Reply } from "./replies.ts"
import { oneLine, Sources } from "./Sources.ts"
import type { SpecOptions } from "./Spec.ts"

interface Waiting {
  resolve(reply: Reply): void
  reject(error: unknown): void
}

/** In characters. */
const mostMessages = 1_000_000

/** TLC's reason, in the words of this tool where TLC's own would mislead. */
const reasonOf = (text: string): string => {
  const register = /TLCGet\("?([a-z]+)"?\) was undefined/.exec(text)?.[1]
  if (register !== undefined)
    return `TLCGet("${register}") has a value only in TLC's own search: use a variable instead`
  const assertion = /first argument of Assert evaluated to FALSE; the second argument was:\s*([^]*)/.exec(text)?.[1]
  if (assertion !== undefined) return `Assert failed: ${oneLine(assertion, 400)}`
  const reason = oneLine(text.replace(/(?:\bat\s+)?line \d+, col \d+ to line \d+, col \d+ of module \w+\s*$/, ""), 600)
  return reason + faultAdvice(text)
}

export class Session {
  readonly replies = new Replies({ reply: (reply) => this.settle(reply), printed: (text) => this.print(text) })
  /** These are final once Java has started, and so before the first reply. */
  readable: Readable
  sources: Sources
  model: Model | undefined

  private readonly name: string
  private readonly config: string
  private readonly onPrint: (line: string) => void
  private readonly waiting: Array<Waiting> = []
  /** Its reason is the rejection of every open and later question. */
  private readonly stop = new AbortController()
  private readonly finished: Promise<void>
  private jvm: Jvm | undefined
  private readonly unsent: Array<string> = []
  /** The beginning of what TLC wrote to stderr. */
  private messages = ""

  constructor(module: string, config: string, nil: string, options: SpecOptions) {
    this.name = basename(module, ".tla")
    this.config = config
    this.onPrint = options.onPrint ?? ((line) => console.error(line))
    const directory = mkdtempSync(join(tmpdir(), "lockstep-spec-"))
    const remove = (): void => rmSync(directory, { recursive: true, force: true })
    try {
      this.readable = copyReadable(module, config, directory, options.library?.map((path) => resolve(path)))
    } catch (error) {
      remove()
      throw error
    }
    this.sources = new Sources(this.readable)

    const { signal } = options
    const abort = (): void => this.end(signal!.reason)
    if (signal?.aborted) abort()
    signal?.addEventListener("abort", abort)
    this.finished = this.run(directory, nil, options).catch((error: unknown) => this.end(error)).finally(() => {
      signal?.removeEventListener("abort", abort)
      remove()
    })
  }

  ask(question: string): Promise<Reply> {
    return new Promise((resolve, reject) => {
      this.stop.signal.throwIfAborted()
      if (this.waiting.push({ resolve, reject }) === 1) this.jvm?.hold(true)
      if (this.jvm === undefined) this.unsent.push(question)
      else this.jvm.write(question)
    })
  }

  /** TLC's warnings before its latest reply. */
  async warned(): Promise<Warned> {
    // Java wrote them before the reply, but to another pipe, which a whole turn of the event loop reads.
    await setImmediate()
    await setImmediate()
    const { graveWarning, printed, warnings = [] } = this.read(this.messages).report(true)
    // Once it has read the module, the oracle writes warnings without markers.
    const later = printed.join("\n").split(/^Warning: /m).slice(1)
      .map((text) => oneLine(text.replace(/\(Use the -nowarning[^]*/, ""), Infinity))
    return { warnings: [...warnings, ...later], ...graveWarning === undefined ? {} : { graveWarning } }
  }

  close(): Promise<void> {
    this.end(new ProtocolError(`${this.name}.tla: the specification has been closed`))
    return this.finished
  }

  private async run(directory: string, nil: string, { jar, java = [], resident }: SpecOptions): Promise<void> {
    const { refusedStatus, startJvm } = await import("./jvm.ts")
    const start = resident ? (await import("./residentJvm.ts")).residentJvm : startJvm
    const { signal } = this.stop
    let hasReplied = false
    const onOutput = (bytes: Uint8Array): void => {
      try {
        if (!signal.aborted) this.replies.push(bytes)
        hasReplied = true
      } catch (error) {
        if (hasReplied) this.end(error)
        else failedStart(Buffer.from(bytes).toString()).catch((reason: unknown) => this.end(reason))
      }
    }
    this.readable = await translated(this.readable, directory, { jar: () => jarOf(jar, signal), signal })
    this.sources = new Sources(this.readable)
    this.model = modelOf(this.readable, directory, this.config, nil)
    await requireCommunityClasses(this.model, () => jarOf(jar, signal))
    signal.throwIfAborted()
    const onMessages = (text: string): void => {
      if (this.messages.length < mostMessages) this.messages += text
    }
    const jvm = this.jvm = await start({ directory, name: this.name, nil, jar, java, signal, onOutput, onMessages })
    for (const question of this.unsent.splice(0)) jvm.write(question)
    const exit = await jvm.ended
    this.end(exit.status === refusedStatus ? this.refusal(exit) : this.crash(exit))
  }

  private end(reason: unknown): void {
    this.stop.abort(reason)
    for (const { reject } of this.waiting.splice(0)) reject(this.stop.signal.reason)
  }

  private read(messages: string): ReportReader {
    const reader = new ReportReader(this.name, `${this.name}.cfg`)
    for (const line of messages.split(/\r?\n/)) reader.line(line)
    return reader
  }

  private refusal(exit: Exit): Error {
    const message = this.read(exit.messages).refusal()
    return message === undefined ? this.crash(exit) : new ProtocolError(explained(message, this.readable, this.config))
  }

  private crash({ messages, status }: Exit): Error {
    // TLC's reports of its progress have markers; Java's complaint follows them.
    const last = oneLine(messages.split(/@!@!@ENDMSG.*/).at(-1)!, 300)
    const cause = messages.includes("OutOfMemoryError")
      ? "Java ran out of memory: choose smaller constants, or a larger heap with -Xmx"
      : `Java ended unexpectedly (${status})${last === "" ? "" : `: ${last}`}`
    return new ProtocolError(`${this.name}.tla: ${cause}`)
  }

  private settle(reply: Reply): void {
    const waiting = this.waiting.shift()
    if (waiting === undefined) return
    if (this.waiting.length === 0) this.jvm!.hold(false)
    if (reply.failure === undefined) return waiting.resolve(reply)
    const [state, spans, ...reason] = reply.failure.split("\n")
    const message = `${this.placeOf(spans!)}: ${reasonOf(reason.join("\n"))}`
    waiting.reject(new EvaluationError(message, this.replies.ours[Number(state)]))
  }

  private print(text: string): void {
    const [span, ...lines] = text.split("\n")
    this.onPrint(`${this.placeOf(span!)}: ${oneLine(lines.join(" ").replace(/\p{Cc}/gu, " "), Infinity)}`)
  }

  private placeOf(spans: string): string {
    return this.sources.firstPlace(spans.split(",")) ?? `${this.name}.tla`
  }
}
