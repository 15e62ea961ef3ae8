/** Distinguishes a second run in the same files from servers that have lost their disks. */
import { isSame } from "./deductions.ts"
import type { Id, Observation } from "./Observation.ts"

/** So many servers that start over together are a cluster, also if the run before had more. */
const cluster = 3

export class SecondRun {
  readonly #isOneFile: boolean
  /** The servers of the first run. */
  readonly #earlier = new Set<Id>()
  /** By server: the line at which it may start over. Until a term has fallen, only the latest lines count. */
  readonly #anew = new Map<Id, Observation>()
  #hasFallen = false
  /** A server has continued its run after another has started over. */
  #goesOn = false

  constructor(isOneFile: boolean) {
    this.#isOneFile = isOneFile
  }

  add(look: Observation, before: Observation | undefined, first: Observation): void {
    const { last, node, restart, term } = look
    if (!this.#hasFallen || !this.#isOneFile) this.#earlier.add(node)
    if (before === undefined || !this.#earlier.has(node) || (this.#hasFallen && this.#anew.has(node))) return
    const isBlank = last[0] === 0 || isSame(last, first.last)
    const falls = isBlank && term < before.term
    // A server that did little in the first run starts over without a fall of its term.
    const isFresh = this.#isOneFile && isBlank && (restart || (term === first.term && look.vote === first.vote))
    if (falls || isFresh) this.#anew.set(node, look)
    else if (this.#hasFallen) this.#goesOn = true
    else if (this.#isOneFile) this.#anew.clear()
    this.#hasFallen ||= falls
  }

  /** The line at which a second run begins. */
  get start(): Observation | undefined {
    if (!this.#hasFallen) return undefined
    const looks = [...this.#anew.values()]
    const areAll = looks.length === this.#earlier.size
    // Without a common order, or with one server, only a line that isn't a restart shows another run.
    if (!this.#isOneFile || this.#earlier.size === 1) {
      return areAll && looks.every(({ restart }) => !restart) ? looks[0] : undefined
    }
    return !this.#goesOn && (areAll || looks.length >= cluster) ? looks[0] : undefined
  }
}
