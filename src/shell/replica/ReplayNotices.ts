/**
 * A follower tells its leader that it replays the log, so that the leader prefers another successor. Raft's replies
 * show only what a follower has saved, and not what it has applied. A notice may be lost or late, so the follower
 * renews it, and it lapses otherwise. A wrong notice costs only time: any voter with the whole log is a safe successor.
 */
import type { ServerId } from "../../raft/Server.ts"
import { controlMessages } from "../control/ControlMessages.ts"
import type { Mail } from "../Transport.ts"
import type { Steps } from "./Steps.ts"

const notice = (isReplaying: boolean): string => `${controlMessages.replayNotices.prefix}${isReplaying}}`

export interface ReplayNoticesOptions {
  readonly steps: Pick<Steps<never>, "leader" | "server">
  readonly mail: Mail["Service"] | undefined
  /** A monotonic clock, in milliseconds. */
  readonly now: () => number
  readonly renewalMs: number
  readonly lapseMs: number
}

export class ReplayNotices {
  readonly #options: ReplayNoticesOptions
  /** This server's latest notice, unless it has withdrawn that. */
  #sent: { readonly leader: ServerId; readonly at: number } | undefined
  /** The peers that replay, each with the time at which its notice lapses. */
  readonly #peers = new Map<ServerId, number>()

  constructor(options: ReplayNoticesOptions) {
    const { lapseMs, mail, now, steps } = this.#options = options
    mail?.listen(({ source, text }) => {
      const isReplaying = controlMessages.replayNotices.decode(text)
      if (isReplaying === true && steps.server.members.includes(source)) this.#peers.set(source, now() + lapseMs)
      else if (isReplaying === false) this.#peers.delete(source)
    })
  }

  /** The members that have told this server that they replay. */
  get followers(): ReadonlyArray<ServerId> {
    const { now, steps } = this.#options
    return steps.server.members.filter((j) => (this.#peers.get(j) ?? -Infinity) > now())
  }

  /** Runs in each turn of the loop. */
  proceed(isReplaying: boolean): void {
    const { mail, now, renewalMs, steps } = this.#options
    if (!isReplaying) {
      if (this.#sent !== undefined) mail?.post(this.#sent.leader, notice(false))
      this.#sent = undefined
      return
    }
    const { leader, server } = steps
    if (leader === null || leader === server.id) return
    if (this.#sent?.leader === leader && now() < this.#sent.at + renewalMs) return
    this.#sent = { leader, at: now() }
    mail?.post(leader, notice(true))
  }
}
