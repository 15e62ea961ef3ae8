/**
 * Watches the digests that servers send each other. The store's machines are deterministic, so any two digests of one
 * log at one index are equal (NoFalseAlarm), also those that a lost letter keeps from being compared.
 */
import type { Index, ServerId } from "../../../../src/raft/Server.ts"
import { decodeDigestLetter } from "../../../../src/shell/digests/DigestLetters.ts"
import { controllerName } from "../../../../src/shell/GroupMembership.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"

/** How a server has reached its state, other than by applying every entry. */
export type Origin = "restart" | "install"

interface Reports {
  readonly happens: (what: string) => void
  readonly violate: (property: string, detail: string) => void
  /** A server that only an edited cluster file lists may have another log under the same name. */
  readonly isMember: (log: string, id: ServerId) => boolean
}

const kindOf = (log: string): string => log === defaultGroup ? "store" : log === controllerName ? log : "group"

export class DigestWatch {
  readonly #reports: Reports
  /** The digests by log, index and server. */
  readonly #logs = new Map<string, Map<Index, Map<ServerId, string>>>()
  /** By log and server. */
  readonly #origins = new Map<string, Origin>()

  constructor(reports: Reports) {
    this.#reports = reports
  }

  /** The server's state now comes from a snapshot. */
  loaded(log: string, id: ServerId, origin: Origin): void {
    this.#origins.set(`${log} ${id}`, origin)
  }

  /** Another log takes the place of this one. */
  forget(log: string): void {
    this.#logs.delete(log)
  }

  /** Sees a letter of server `id`. `circumstances` name what else holds, for the coverage. */
  see(id: ServerId, text: string, circumstances: () => ReadonlyArray<string>): void {
    const [head = "", log = defaultGroup] = /^@(\S+) /.exec(text) ?? []
    const letter = decodeDigestLetter(text.slice(head.length))
    if (letter?.digest === undefined || !this.#reports.isMember(log, id)) return
    const { digest, index } = letter
    const known = this.#logs.getOrInsertComputed(log, () => new Map()).getOrInsertComputed(index, () => new Map())
    for (const [other, theirs] of known) {
      if (theirs === digest) continue
      this.#reports.violate("NoFalseAlarm", `${id} and ${other} have different digests at index ${index} of log ${log}`)
    }
    if (known.size > 0 && !known.has(id)) {
      const origin = this.#origins.get(`${log} ${id}`)
      const kinds = [kindOf(log), ...origin === undefined ? [] : [origin], ...circumstances()]
      for (const kind of kinds) this.#reports.happens(`digests.${kind}`)
    }
    known.set(id, digest)
  }
}
