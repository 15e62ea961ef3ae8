/**
 * Faulty clocks for real processes. libfaketime intercepts a server's clocks, including the monotonic clock. A file
 * sets the time of the next reading and the rate from then on. Like a real monotonic clock, the clock never goes back.
 */
import { existsSync, readdirSync, realpathSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import type { ServerId } from "../../../src/raft/Server.ts"
import { findProgram } from "../../tools/support/findProgram.ts"

/** The library that comes with the program `faketime`; `undefined`: it isn't installed. */
export const findFaketime = (): string | undefined => {
  const program = findProgram(["faketime"])
  if (program === undefined) return undefined
  const libraries = join(dirname(dirname(realpathSync(program))), "lib")
  if (!existsSync(libraries)) return undefined
  return ["", ...readdirSync(libraries)].map((folder) => join(libraries, folder, "faketime/libfaketimeMT.so.1")).find(
    (file) => existsSync(file)
  )
}

/** What a clock showed at a moment, both in milliseconds, and how fast it has gone on. */
interface Setting {
  readonly shown: number
  readonly at: number
  readonly speed: number
}

/** What a server says of its clock, in milliseconds, somewhere between two moments of ours. */
export interface Reading {
  readonly clock: number
  readonly from: number
  readonly to: number
}

/** The quickest of them says most exactly what a clock shows. */
const looks = 5

export class Clocks {
  readonly #library: string
  readonly #folder: string
  /** HOST:PORT of each server. */
  readonly #http: ReadonlyMap<ServerId, string>
  readonly #settings = new Map<ServerId, Setting>()

  constructor(library: string, folder: string, http: ReadonlyMap<ServerId, string>) {
    this.#library = library
    this.#folder = folder
    this.#http = http
  }

  /** The command with a clock that can be changed. */
  command(id: ServerId, command: ReadonlyArray<string>): ReadonlyArray<string> {
    this.run(id, 1)
    const settings = {
      LD_PRELOAD: this.#library,
      FAKETIME_TIMESTAMP_FILE: this.#file(id),
      // Whoever reads the clock reads the file: a change is felt at once.
      FAKETIME_NO_CACHE: 1,
      NO_FAKE_STAT: 1
    }
    return ["env", ...Object.entries(settings).map(([name, value]) => `${name}=${value}`), ...command]
  }

  /** From now on it has this speed, and has jumped so many milliseconds ahead. */
  run(id: ServerId, speed: number, ahead = 0): void {
    const at = Date.now()
    const before = this.#settings.get(id) ?? { shown: at, at, speed: 1 }
    // It may have read the last change later than this says, and so shows no more than that.
    const shown = before.shown + before.speed * (at - before.at) + ahead
    this.#settings.set(id, { shown, at, speed })
    writeFileSync(`${this.#file(id)}.new`, `@${local(new Date(shown))} x${speed}\n`)
    renameSync(`${this.#file(id)}.new`, this.#file(id))
  }

  /** `undefined`: no answer. */
  async read(id: ServerId): Promise<Reading | undefined> {
    const from = performance.now()
    try {
      const text = await (await fetch(`http://${this.#http.get(id)!}/metrics`, { signal: AbortSignal.timeout(2_000) }))
        .text()
      const [, seconds] = /^lockstep_clock_seconds ([\d.e+]+)$/m.exec(text) ?? []
      return seconds === undefined ? undefined : { clock: 1000 * Number(seconds), from, to: performance.now() }
    } catch {
      return undefined
    }
  }

  /** Looks a few times, and goes on from what it shows: since its last start it has been behind, by as long as that took. */
  async learn(id: ServerId): Promise<Reading | undefined> {
    let best: Reading | undefined
    for (let n = 0; n < looks; n++) {
      const reading = await this.read(id)
      if (reading !== undefined && (best === undefined || reading.to - reading.from < best.to - best.from))
        best = reading
    }
    if (best !== undefined)
      this.#settings.set(id, {
        shown: best.clock,
        at: Date.now() - (performance.now() - best.from),
        speed: this.#settings.get(id)!.speed
      })
    return best
  }

  #file(id: ServerId): string {
    return join(this.#folder, `${id}.clock`)
  }
}

/** As the library reads it: in the time zone of this machine. */
const local = (date: Date): string => {
  const two = (n: number) => String(n).padStart(2, "0")
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())} `
    + `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}.${
      String(date.getMilliseconds()).padStart(3, "0")
    }`
}

/** The library leaves these behind for each process that was killed. */
export const sweep = (pids: ReadonlyArray<number>): void => {
  for (const pid of pids)
    for (const name of [`faketime_shm_${pid}`, `sem.faketime_sem_${pid}`])
      rmSync(join("/dev/shm", name), {
        force: true
      })
}
