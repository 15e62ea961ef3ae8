/** The rules on the time of one leadership. */
import { broadcaster, entry, nonSender, setterOf, unwritten, worker } from "./blame.ts"
import { type Context, isMajority, type Timing } from "./Context.ts"
import { resetterOf } from "./ElectionTimer.ts"
import { type Fault, fault } from "./Fault.ts"
import { isReplication, type Turn } from "./Turn.ts"

export class Heartbeats {
  readonly #context: Context
  readonly #timing: Timing
  readonly #election: Turn
  #now = 0
  /** By peer: the time of the last request to it, and of its last Appended. */
  readonly #sentAt = new Map<number, number>()
  readonly #heardAt = new Map<number, number>()
  /** The last step that has set the timer, and has not only counted it down. */
  #setting: Turn
  /** The very short ticks in a row with heartbeats. After a long tick a timer may catch up, so they no longer count. */
  #hasty = 0

  constructor(context: Context, timing: Timing, election: Turn) {
    this.#context = context
    this.#timing = timing
    this.#election = this.#setting = election
  }

  /** Judges each step from the election to the one that ends the leadership. */
  judge(turn: Turn): Fault | undefined {
    const { after, input, ms, op, sent } = turn
    this.#now += ms
    if (after.role !== "leader") return op === "tick" ? this.#resignationFault(turn) : undefined
    if (input?.type === "Appended") this.#heardAt.set(input.from, this.#now)
    for (const { message, to } of sent) if (isReplication(message)) this.#sentAt.set(to, this.#now)
    if (setterOf(turn) && (op !== "tick" || sent.length > 0)) this.#setting = turn
    return op === "tick" ? this.#silenceFault(turn) ?? this.#hasteFault(turn) : undefined
  }

  /** CheckQuorum lets a leader resign that has not heard from a majority for a while. */
  #resignationFault(turn: Turn): Fault | undefined {
    const isRecent = (peer: number): boolean => this.#now - (this.#heardAt.get(peer) ?? 0) < this.#timing.min / 2
    if (!isMajority(this.#context, 1 + this.#context.peers.filter(isRecent).length)) return undefined
    return fault("Fig2.L1", entry(turn), `has just heard from a majority, and gives up its leadership at a tick`)
  }

  #silenceFault(turn: Turn): Fault | undefined {
    const { heartbeat, min } = this.#timing
    const { instance, peers } = this.#context
    const election = this.#election
    const promoter = election.changers.role ?? entry(election)
    for (const peer of peers) {
      const last = this.#sentAt.get(peer)
      if (last === undefined) {
        const call = unwritten(election) ?? nonSender(election, peer) ?? broadcaster(election) ?? promoter
        return fault("Fig2.L1", call, `has won the election, and has sent no AppendEntries to s${peer}`)
      }
      if (this.#now - last < Math.max(min, 2 * heartbeat)) continue
      const setting = this.#setting
      const setter = setterOf(setting)
      const isSetWrongly = setting.drawer || setting.sent.length === 0 || Number(instance["timerMs"]) > heartbeat
      const call = worker(turn)
        ? nonSender(turn, peer) ?? broadcaster(turn) ?? worker(turn)
        : setter && isSetWrongly
        ? resetterOf(setting)
        : setter === undefined
        ? broadcaster(setting) ?? promoter
        : undefined
      const action = `leads, and has sent nothing to s${peer} for ${this.#now - last} ms; HEARTBEAT_MS is ${heartbeat}`
      return fault("Fig2.L1", call ?? entry(turn), action)
    }
    return undefined
  }

  #hasteFault(turn: Turn): Fault | undefined {
    const { heartbeat } = this.#timing
    const isEmpty = turn.sent.some(({ message }) => message.type === "AppendEntries" && message.entries?.length === 0)
    if (turn.ms >= heartbeat) this.#hasty = -Infinity
    else this.#hasty = isEmpty && turn.ms <= heartbeat / 10 ? this.#hasty + 1 : Math.min(0, this.#hasty)
    if (this.#hasty < 3) return undefined
    const action = `sends heartbeats at every tick, ${turn.ms} ms apart; HEARTBEAT_MS is ${heartbeat}`
    return fault("Fig2.L1", broadcaster(turn) ?? entry(turn), action)
  }
}
