/**
 * Watches the servers' warnings about the origins of their logs. NoFalseRefusal: a server ignores another one only if
 * an event has given one of the two a log that began elsewhere.
 */
import type { ServerId } from "../../../../src/raft/Server.ts"
import { serverNameOf } from "../../../../src/wire/ServerAddresses.ts"

// Coverage gates count both warnings, so a batch fails if their wording changes.
const refusal = /ignores (\S+), which has another log/
const editedFile = /the cluster file lists .*, but the log in .* began with/

export class OriginWatch {
  /** The servers that an event has let begin a log apart from the cluster's. */
  readonly mayHaveAnotherLog = new Set<ServerId>()
  /** The numbers of warnings so far. */
  refusals = 0
  editWarnings = 0
  readonly #violate: (property: string, detail: string) => void

  constructor(violate: (property: string, detail: string) => void) {
    this.#violate = violate
  }

  /** Sees a warning of server `id`. */
  see(id: ServerId, warning: string): void {
    if (editedFile.test(warning)) this.editWarnings++
    const ignored = refusal.exec(warning)?.[1]
    if (ignored === undefined) return
    this.refusals++
    if (this.mayHaveAnotherLog.has(id) || this.mayHaveAnotherLog.has(serverNameOf(ignored))) return
    this.#violate("NoFalseRefusal", `${id} logs: ${warning}`)
  }
}
