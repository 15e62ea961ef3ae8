/** Tells a second run in the same files from servers that have lost their disks. */
import type { Id, Look } from "./Look.ts"
import { isSame } from "./Logs.ts"

/** So many servers that start over together are a cluster, also if the run before had more. */
const cluster = 3

export class SecondRun {
  readonly #isOneFile: boolean
  /** By server: its first line that starts over. */
  readonly #anew = new Map<Id, Look>()
  /** The servers that had lines before the first of those. */
  readonly #earlier = new Set<Id>()
  /** The latest lines, if they repeat a blank state: a server that did nothing starts over in the same term. */
  readonly #idle = new Map<Id, Look>()
  /** A server has continued its run after another has started over. */
  #goesOn = false

  constructor(isOneFile: boolean) {
    this.#isOneFile = isOneFile
  }

  add(look: Look, before: Look | undefined, first: Look): void {
    const { last, node, term } = look
    if (this.#anew.size === 0 || !this.#isOneFile) this.#earlier.add(node)
    if (before === undefined || this.#anew.has(node) || !this.#earlier.has(node)) return
    const isBlank = (term === 0 && last[0] === 0) || (term === first.term && isSame(last, first.last))
    if (isBlank && term < before.term) {
      if (this.#anew.size === 0 && this.#isOneFile) for (const [id, idle] of this.#idle) this.#anew.set(id, idle)
      this.#anew.set(node, look)
    } else if (isBlank) (this.#isOneFile && this.#anew.size > 0 ? this.#anew : this.#idle).set(node, look)
    else if (this.#anew.size > 0) this.#goesOn = true
    else this.#idle.clear()
  }

  /** The line at which a second run begins. */
  get start(): Look | undefined {
    const looks = [...this.#anew.values()]
    const areAll = looks.length === this.#earlier.size
    // Without a common order, or with one server, only a line that isn't a restart shows another run.
    if (!this.#isOneFile || this.#earlier.size === 1) {
      return areAll && looks.every(({ restart }) => !restart) ? looks[0] : undefined
    }
    return !this.#goesOn && (areAll || looks.length >= cluster) ? looks[0] : undefined
  }
}
