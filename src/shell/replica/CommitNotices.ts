/**
 * A follower learns that an entry is committed from the next AppendEntries, which after a lone write is a heartbeat.
 * A follower with a prompt subscriber asks its leader to send that heartbeat at once. The request lapses unless it is
 * renewed, and a lost request only delays the subscriber until the regular heartbeat.
 */
import { HeartbeatTimeout } from "../../raft/Replication.ts"
import { lastIndex } from "../../raft/Server.ts"
import type { Index, ServerId } from "../../raft/Server.ts"
import { controlMessages } from "../control/ControlMessages.ts"
import type { Mail } from "../Transport.ts"
import type { Steps } from "./Steps.ts"

type LeaderSteps = Pick<Steps<never>, "announced" | "leader" | "server" | "take">

/**
 * Sends `j` the commit index ahead of the next write or heartbeat, and returns whether that took a step. A peer that is
 * not `pipelined` learns the index while it catches up.
 */
export const announceCommit = (steps: LeaderSteps, j: ServerId, committed: Index): boolean =>
  committed > steps.announced(j) && steps.server.pipelined.includes(j)
  && steps.take("HeartbeatTimeoutAction", HeartbeatTimeout(steps.server), [], undefined, [j])

const request = `${controlMessages.commitNotices.prefix}true}`
const renewalMs = 1000
export const lapseMs = 3 * renewalMs

export class CommitNotices {
  readonly #steps: LeaderSteps
  readonly #mail: Mail["Service"] | undefined
  readonly #now: () => number
  #subscribers = 0
  #asked: { readonly leader: ServerId; readonly at: number } | undefined
  /** The peers that have asked this server, each with the time at which its request lapses. */
  readonly #peers = new Map<ServerId, number>()

  constructor(steps: LeaderSteps, mail: Mail["Service"] | undefined, now: () => number) {
    this.#steps = steps
    this.#mail = mail
    this.#now = now
    mail?.listen(({ source, text }) => {
      if (controlMessages.commitNotices.decode(text) === true && steps.server.members.includes(source))
        this.#peers.set(source, now() + lapseMs)
    })
  }

  /** Asks for notices until the returned function is called, which may happen repeatedly. */
  want(): () => void {
    let isWanted = true
    this.#subscribers++
    this.#ask()
    return () => {
      if (isWanted) this.#subscribers--
      isWanted = false
    }
  }

  /** Runs in each turn of the loop, before its messages leave. */
  proceed(): void {
    if (this.#subscribers > 0) this.#ask()
    if (this.#peers.size === 0) return
    const { commitIndex, log } = this.#steps.server
    for (const [j, lapse] of this.#peers) {
      if (this.#now() > lapse) this.#peers.delete(j)
      // While later entries are in flight, one notice after them serves for all.
      else if (commitIndex === lastIndex(log)) announceCommit(this.#steps, j, commitIndex)
    }
  }

  #ask(): void {
    const { leader, server } = this.#steps
    if (leader === null || leader === server.id) return
    const at = this.#now()
    if (this.#asked?.leader === leader && at < this.#asked.at + renewalMs) return
    this.#asked = { leader, at }
    this.#mail?.post(leader, request)
  }
}
