/** Tracks a server's active configurations, whose members the transport dials. */
import { configurationAt, configurationIndex, lastIndex, termAt } from "../../raft/Server.ts"
import type { Configuration, Index, Server, Term } from "../../raft/Server.ts"

export interface ConfigurationInUse {
  readonly configuration: Configuration
  /** The index of the configuration's entry. */
  readonly index: Index
  readonly term: Term
  readonly committed: boolean
}

export class ActiveConfiguration {
  #latest: ReadonlyArray<ConfigurationInUse> = []

  /**
   * The latest committed configuration, then the one in force if that differs. The list is empty if neither has
   * changed.
   */
  changed(s: Server): ReadonlyArray<ConfigurationInUse> {
    const inForce = configurationIndex(s.log, lastIndex(s.log))
    const isCommitted = inForce <= s.commitIndex
    const latest = this.#latest.at(-1)
    if (isCommitted && latest?.committed === true && latest.index === inForce) return []
    const indices = isCommitted ? [inForce] : [configurationIndex(s.log, s.commitIndex), inForce]
    const active = indices.map((index): ConfigurationInUse => ({
      configuration: configurationAt(s, index),
      index,
      term: termAt(s.log, index),
      committed: index <= s.commitIndex
    }))
    const isSame = active.length === this.#latest.length
      && active.every(({ index, term }, n) => this.#latest[n]!.index === index && this.#latest[n]!.term === term)
    if (isSame) return []
    this.#latest = active
    return active
  }
}
