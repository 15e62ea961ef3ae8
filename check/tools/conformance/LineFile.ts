/** Streams the lines of a file, compressed or not, in any common text encoding. */
import { asUtf8 } from "../linearizability/files/utf8.ts"
import { blocksOf } from "../linearizability/files/blocks.ts"
import type { Input } from "./inputs.ts"
import { fieldsOf, LineError, observationFrom } from "./parseLine.ts"
import type { Fields } from "./parseLine.ts"
import type { Observation } from "./Observation.ts"

/** A file that isn't what `lockstep conform` reads. */
export class BadFile extends Error {}

const longestLine = 2 ** 28

interface Doubt {
  readonly line: number
  readonly reason: string
}

/** Reads one file, line by line. */
export class LineFile {
  /** What messages call it. */
  readonly name: string
  /** Lines so far. */
  line = 0
  /** Lines that a crash has torn, which are left out. */
  readonly torn: Array<number> = []
  /** The latest line, as JSON has it. */
  fields: Fields = {}
  #texts: ReadonlyArray<string> = []
  #next = 0
  readonly #blocks: AsyncIterator<Uint8Array>
  readonly #decoder = new TextDecoder()
  #rest: string | undefined = ""
  /** Why the line before is none: it may be torn, if a restart follows. */
  #doubt: Doubt | undefined
  #hasLooks = false

  constructor({ name, path }: Input, signal: AbortSignal | undefined) {
    this.name = name
    this.#blocks = asUtf8(blocksOf(path, signal))
  }

  /** Whether `next` has something at once. */
  get isFilled(): boolean {
    return this.#next < this.#texts.length
  }

  /** Reads on; false at the end. */
  async fill(): Promise<boolean> {
    while (!this.isFilled) {
      if (this.#rest === undefined) {
        if (this.#doubt !== undefined) {
          if (!this.#hasLooks) throw this.#bad(this.#doubt)
          // The last line of a process that was killed.
          this.torn.push(this.#doubt.line)
        }
        this.#doubt = undefined
        return false
      }
      const { done, value } = await this.#blocks.next()
      const text = done === true ? this.#decoder.decode() : this.#decoder.decode(value, { stream: true })
      const texts = text.split("\n")
      texts[0] = this.#rest + texts[0]!
      if (texts[0].length > longestLine) {
        throw this.#bad({ line: this.line + 1, reason: "the line is longer than 256 MiB" })
      }
      this.#rest = done === true ? undefined : texts.pop()!
      this.#texts = texts
      this.#next = 0
    }
    return true
  }

  /** The next line of those that are there; `undefined` once there is none. */
  next(members: Observation["members"]): Observation | undefined {
    while (this.isFilled) {
      const text = this.#texts[this.#next++]!
      this.line++
      if (text.trim() === "") continue
      const look = this.#lookOf(text, members)
      if (this.#doubt !== undefined) {
        if (look?.restart !== true) throw this.#bad(this.#doubt)
        this.torn.push(this.#doubt.line)
        this.#doubt = undefined
      }
      if (look === undefined) {
        this.#doubt = {
          line: this.line,
          reason: `expected a JSON object on each line, and found ${text.trim().slice(0, 60)}`
        }
        continue
      }
      this.#hasLooks = true
      return look
    }
    return undefined
  }

  /** What a line tells; `undefined` if it isn't JSON. */
  #lookOf(text: string, members: Observation["members"]): Observation | undefined {
    try {
      this.fields = fieldsOf(text)
      return observationFrom(this.fields, this.name, this.line, members)
    } catch (error) {
      if (error instanceof LineError) throw this.#bad({ line: this.line, reason: error.message })
      if (error instanceof SyntaxError) return undefined
      throw error
    }
  }

  #bad({ line, reason }: Doubt): BadFile {
    return new BadFile(`${this.name}:${line}: ${reason}`)
  }

  async close(): Promise<void> {
    await this.#blocks.return?.()
  }
}
