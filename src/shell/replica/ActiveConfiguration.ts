/** Tracks a server's active configurations, whose members the transport dials. */
import { configurationAt, configurationIndex, lastIndex, termAt } from "../../raft/Server.ts"
import type { Configuration, Index, Server, Term } from "../../raft/Server.ts"

export interface ConfigurationInUse {
  readonly configuration: Configuration
  /** As of which entry it is that. */
  readonly index: Index
  readonly term: Term
  readonly committed: boolean
}

export class ActiveConfiguration {
  #latest: ReadonlyArray<ConfigurationInUse> = []

  /** The latest committed configuration, and then the one in force if that isn't it; nothing if both are as they were. */
  changed(s: Server): ReadonlyArray<ConfigurationInUse> {
    const inForce = configurationIndex(s.log, lastIndex(s.log))
    const isSettled = inForce <= s.commitIndex
    const latest = this.#latest.at(-1)
    if (isSettled && latest?.committed === true && latest.index === inForce) return []
    const indices = isSettled ? [inForce] : [configurationIndex(s.log, s.commitIndex), inForce]
    const headings = indices.map((index): ConfigurationInUse => ({
      configuration: configurationAt(s, index),
      index,
      term: termAt(s.log, index),
      committed: index <= s.commitIndex
    }))
    const isSame = headings.length === this.#latest.length
      && headings.every(({ index, term }, n) => this.#latest[n]!.index === index && this.#latest[n]!.term === term)
    if (isSame) return []
    this.#latest = headings
    return headings
  }
}
