/**
 * The files `outcomes-N` of a data directory, with one line of JSON for each applied entry and each digest. They are not
 * fsynced: a power cut may lose the last lines, whose entries a start then does not compare.
 *
 * Lockstep 0.3.0 wrote an array in the fourth place of a line. Each release skips the other's lines.
 */
import * as fs from "node:fs"
import { join } from "node:path"
import type { Index } from "../../raft/Server.ts"
import type { Omitted } from "../../shell/digests/Outline.ts"
import { diskFailure } from "../../shell/storage/Disk.ts"
import { fileMode } from "../../shell/storage/filePermissions.ts"
import type { Recorded } from "./results.ts"

/** `entry` is a checksum of the log entry and its term. `version` is that of the machine that applied the entry. */
export type ResultLine = readonly [index: Index, entry: number, version: number, result: Recorded]

/** The digest of the user's state after an entry. Only digests of one `format` are comparable. */
export type DigestLine = readonly [index: Index, format: string, omitted: Omitted, digest: string]

export type Outcome = ResultLine | DigestLine

export const isResultLine = (outcome: Outcome): outcome is ResultLine => typeof outcome[1] === "number"

/** A file is deleted as a whole, once a snapshot covers its entries. */
const fileSize = 2 ** 20

const outcomesIn = (line: string): ReadonlyArray<Outcome> => {
  try {
    const outcome = JSON.parse(line) as Outcome
    return typeof outcome[3] === "string" ? [outcome] : []
  } catch {
    // A crash has cut the line short.
    return []
  }
}

export class OutcomeFiles {
  readonly #directory: string
  /** The highest index in each file, by the file's number. */
  readonly #ends = new Map<number, Index>()
  /** The file that is being written. */
  #number = 1
  #descriptor: number | undefined
  #size = 0
  #pending = ""
  #failure: Error | undefined

  constructor(directory: string) {
    this.#directory = directory
  }

  /** The stored outcomes, oldest first. They must be read before the first `append`. */
  *read(): Generator<Outcome> {
    const numbers = fs.readdirSync(this.#directory).flatMap((name) => /^outcomes-(\d+)$/.exec(name)?.[1] ?? [])
    for (const number of numbers.map(Number).sort((a, b) => a - b)) {
      const outcomes = fs.readFileSync(this.#pathOf(number), "utf8").split("\n").flatMap(outcomesIn)
      this.#ends.set(number, outcomes.reduce((end, [index]) => Math.max(end, index), 0))
      this.#number = number + 1
      yield* outcomes
    }
  }

  /**
   * The outcomes of one turn share a write, which precedes the replies in this process. After a failed write, a result
   * throws, so that the server applies no further entry.
   */
  append(outcome: Outcome): void {
    if (this.#failure !== undefined && isResultLine(outcome)) throw this.#failure
    if (this.#pending === "") queueMicrotask(() => this.#write(false))
    this.#pending += `${JSON.stringify(outcome)}\n`
    this.#ends.set(this.#number, Math.max(this.#ends.get(this.#number) ?? 0, outcome[0]))
  }

  /** Deletes the files whose entries a durable snapshot covers. */
  discardUpTo(index: Index): void {
    for (const [number, end] of this.#ends) {
      if (end > index || number === this.#number) continue
      this.#attempt(number, "remove", (file) => fs.rmSync(file, { force: true }))
      this.#ends.delete(number)
    }
  }

  close(): void {
    this.#write(true)
  }

  #write(isLast: boolean): void {
    this.#attempt(this.#number, "write", (file) => {
      if (this.#pending !== "") fs.appendFileSync(this.#descriptor ??= fs.openSync(file, "a", fileMode), this.#pending)
    })
    this.#size += this.#pending.length
    this.#pending = ""
    if (this.#descriptor === undefined || (!isLast && this.#size < fileSize)) return
    this.#attempt(this.#number++, "close", () => fs.closeSync(this.#descriptor!))
    this.#descriptor = undefined
    this.#size = 0
  }

  #attempt(number: number, verb: string, work: (file: string) => void): void {
    const file = this.#pathOf(number)
    try {
      work(file)
    } catch (cause) {
      this.#failure ??= diskFailure(file, verb, cause)
    }
  }

  #pathOf(number: number): string {
    return join(this.#directory, `outcomes-${number}`)
  }
}
