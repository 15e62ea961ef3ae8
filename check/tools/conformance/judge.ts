/** Checks whether the files of one run conform to Raft. Memory grows with terms and entries, not with lines. */
import { statSync } from "node:fs"
import { join } from "node:path"
import { setImmediate } from "node:timers/promises"
import { Facts } from "./Facts.ts"
import { withInputs } from "./inputs.ts"
import type { Input } from "./inputs.ts"
import { BadFile, LineFile } from "./LineFile.ts"
import type { Id, Observation } from "./Observation.ts"
import { checkFieldNames, notesOf } from "./notes.ts"
import { begin, isGuess, take } from "./Observed.ts"
import type { Broken } from "./Observed.ts"
import { survey } from "./FirstPass.ts"
import type { Survey } from "./FirstPass.ts"

export interface Options {
  /**
   * How many lines of a file are read beyond one that waits for others. Who writes lines from several threads may write an
   * answer before its question; in the files of one server each, nothing can be out of order.
   */
  readonly ahead?: number
  readonly signal?: AbortSignal
  /** How many of the last lines the verdict has with it, for a picture; by default none. */
  readonly recent?: number
  readonly onProgress?: (lines: number) => void
}

export type Wrong = Broken & { readonly look: Observation }

export interface Verdict {
  readonly status: "accepted" | "rejected" | "nothing"
  readonly servers: ReadonlyArray<Id>
  /** Lines that were accepted. */
  readonly lines: number
  readonly terms: number
  readonly committed: number
  /** The line that can't be a Raft's, and why. */
  readonly broken: Wrong | undefined
  /** Lines of other files, of which one may be the mistake instead: they and that line wait for each other. */
  readonly others: ReadonlyArray<Wrong>
  readonly recent: ReadonlyArray<Observation>
  /** What was not judged, and what was assumed. */
  readonly notes: ReadonlyArray<string>
}

const defaultAhead = 64

/** After so many lines, a signal gets its turn. */
const linesAtOnce = 256

/** Whether no other line can mend it. */
const isFinal = ({ awaits = [] }: Broken): boolean => awaits.length === 0

/** Why a line waits that shows a leader only if nobody else led then. It is never the last word. */
const mayNotLead: Broken = { rule: "Fig2.C2", why: "may have led" }

/**
 * A file whose lines are taken in their order, but for those that wait for others. If there are more files, nothing is final as
 * long as one goes on: who led may stand in another.
 */
class Source {
  readonly file: LineFile
  readonly #isAlone: boolean
  readonly #run: Survey
  readonly #ahead: number
  /** By server: its lines that wait, and why the first of them does. */
  readonly waiting = new Map<Id, { broken: Broken; readonly looks: Array<Observation> }>()
  #count = 0
  taken = 0
  #mayGuess = false
  readonly #recent: Recent

  constructor(file: LineFile, isAlone: boolean, run: Survey, ahead: number, recent: Recent) {
    this.file = file
    this.#isAlone = isAlone
    this.#run = run
    this.#ahead = ahead
    this.#recent = recent
  }

  /** Takes what it can; returns a line that nothing can mend. `mayGuess`: no file goes on unless somebody led whom no line shows. */
  async advance(f: Facts, mayGuess: boolean, pause: () => Promise<void>): Promise<Wrong | undefined> {
    this.#mayGuess = mayGuess
    const final = this.#retry(f)
    if (final !== undefined) return final
    while (this.#count <= this.#ahead && await this.file.fill()) {
      for (let n = 0; n < linesAtOnce; n++) {
        const look = this.file.next(this.#run.members)
        if (look === undefined) break
        const wrong = this.#take(f, this.#run.meaningOf(look))
        if (wrong !== undefined) return wrong
        if (this.#count > this.#ahead) return undefined
      }
      await pause()
    }
    return undefined
  }

  #take(f: Facts, look: Observation): Wrong | undefined {
    const queue = this.waiting.get(look.node)
    if (queue !== undefined) {
      queue.looks.push(look)
      this.#count++
      return undefined
    }
    const broken = this.#try(f, look)
    if (broken === undefined) {
      this.#accept(look)
      return this.waiting.size > 0 ? this.#retry(f) : undefined
    }
    if (this.#isAlone && isFinal(broken)) return { ...broken, look }
    this.waiting.set(look.node, { broken, looks: [look] })
    this.#count++
    return undefined
  }

  #try(f: Facts, look: Observation): Broken | undefined {
    return this.#isAlone || this.#mayGuess || !isGuess(f, look) ? take(f, look) : mayNotLead
  }

  #accept(look: Observation): void {
    this.taken++
    this.#recent.add(look)
  }

  /** Tries again what waits, until nothing more is allowed. */
  #retry(f: Facts): Wrong | undefined {
    for (let before = -1; before !== this.taken;) {
      before = this.taken
      for (const [id, queue] of this.waiting) {
        while (queue.looks.length > 0) {
          const [look] = queue.looks
          const broken = this.#try(f, look!)
          if (broken !== undefined) {
            if (this.#isAlone && isFinal(broken)) return { ...broken, look: look! }
            queue.broken = broken
            break
          }
          queue.looks.shift()
          this.#count--
          this.#accept(look!)
        }
        if (queue.looks.length === 0) this.waiting.delete(id)
      }
    }
    return undefined
  }
}

/** Of lines that wait for each other, the likeliest mistakes first: what a server's own lines contradict, and then what leaders do. */
const likelihood = ({ against, look }: Wrong): number => against?.node === look.node ? 0 : look.leader ? 1 : 2

/**
 * Of lines that wait, one that nothing can mend; else the first in a file; among files, those that wait for nobody but each other: one
 * of them is the mistake.
 */
const culprits = (waiting: ReadonlyArray<Wrong>): ReadonlyArray<Wrong> => {
  const final = waiting.find(isFinal)
  if (final !== undefined) return [final]
  const firsts = new Map<string, Wrong>()
  for (const one of waiting) {
    const known = firsts.get(one.look.file)
    if (known === undefined || one.look.line < known.look.line) firsts.set(one.look.file, one)
  }
  const byServer = new Map(Array.from(firsts.values(), (one) => [one.look.node, one]))
  const circles = Array.from(byServer.values(), (one) => {
    const those = new Set([one])
    for (const { awaits } of those) for (const id of awaits!) if (byServer.has(id)) those.add(byServer.get(id)!)
    return [...those]
  })
  const [smallest] = circles.sort((a, b) => a.length - b.length)
  return smallest!.sort((a, b) => likelihood(a) - likelihood(b))
}

/** The last lines that were taken, so many of them. */
class Recent {
  readonly #most: number
  #looks: Array<Observation> = []

  constructor(most: number) {
    this.#most = most
  }

  add(look: Observation): void {
    if (this.#most === 0) return
    this.#looks.push(look)
    if (this.#looks.length > 2 * this.#most) this.#looks = this.last
  }

  get last(): Array<Observation> {
    return this.#looks.slice(Math.max(0, this.#looks.length - this.#most))
  }
}

/** Reads the files twice: who is there, and whether what they did can be a Raft's. Throws a `BadFile`, or a `HistoryError`. */
export const judge = async (paths: ReadonlyArray<string>, options: Options = {}): Promise<Verdict> => {
  const twice = paths.find((path, n) => paths.indexOf(path) < n)
  if (twice !== undefined) throw new BadFile(`${twice} is given twice`)
  const folder = paths.find((path) => statSync(path, { throwIfNoEntry: false })?.isDirectory())
  if (folder !== undefined)
    throw new BadFile(`${folder} is a folder: name its files, such as ${join(folder, "*.ndjson")}`)
  return withInputs(paths, options.signal, (inputs) => judgeInputs(inputs, options))
}

const judgeInputs = async (inputs: ReadonlyArray<Input>, options: Options): Promise<Verdict> => {
  const { ahead = defaultAhead, onProgress, signal } = options
  const run = await survey(inputs, options)
  const { servers } = run
  const f = new Facts(servers, run.setting)
  for (const look of run.first.values()) begin(f, look)
  const recent = new Recent(options.recent ?? 0)
  const sources = inputs.map((input) =>
    new Source(new LineFile(input, signal), inputs.length === 1, run, ahead, recent)
  )
  const taken = () => sources.reduce((sum, source) => sum + source.taken, 0)
  let paused = performance.now()
  const pause = async (): Promise<void> => {
    signal?.throwIfAborted()
    if (performance.now() - paused < 50) return
    onProgress?.(taken())
    await setImmediate()
    paused = performance.now()
  }
  const verdict = (broken?: Wrong, ...others: ReadonlyArray<Wrong>): Verdict => {
    if (broken !== undefined) checkFieldNames(run, broken.rule, broken.look)
    return {
      status: broken !== undefined ? "rejected" : f.leaders.size === 0 ? "nothing" : "accepted",
      servers,
      lines: taken(),
      terms: f.leaders.size,
      committed: f.committed.log[0],
      broken,
      others,
      recent: recent.last,
      notes: notesOf(run, f.leaders.size > 0, broken === undefined ? 0 : run.lines - taken() - 1)
    }
  }
  try {
    for (let [goesOn, mayGuess] = [true, false]; goesOn || !mayGuess;) {
      mayGuess = !goesOn
      const before = taken()
      for (const source of sources) {
        const wrong = await source.advance(f, mayGuess, pause)
        if (wrong !== undefined) return verdict(wrong)
        // After a guess the others go on first.
        if (mayGuess && taken() > before) break
      }
      goesOn = taken() > before
      await pause()
    }
    const waiting = sources.flatMap((source) =>
      Array.from(source.waiting.values(), ({ broken, looks }): Wrong => ({ ...broken, look: looks[0]! }))
    )
    return verdict(...waiting.length > 0 ? culprits(waiting) : [])
  } finally {
    for (const { file } of sources) await file.close()
  }
}
