/** The rules on the election timer. They judge when a server campaigns, so the timer may have any form. */
import { campaigner, dispatcher, entry, handler, isTimerHelper, setterOf, worker } from "./blame.ts"
import type { Context, Timing } from "./Context.ts"
import { type Fault, fault } from "./Fault.ts"
import { type Call, campaigns, hearsLeader, sentOf, type Turn } from "./Turn.ts"

/** A timeout is not random if so many in a row fall into the same share of the longest timeout. */
export const equalTimeouts = 8
export const timeoutShares = 60

/** The method that has decided to set the timer, and not the helper that has done so. */
export const resetterOf = (turn: Turn): Call => {
  let call = setterOf(turn)!
  while (isTimerHelper(turn, call)) call = call.parent!
  return call
}

/** A step after which the timer must start again. */
interface Restart {
  readonly turn: Turn
  readonly event: string
  /** Whether the starter's own `timerMs` was then out of range. */
  readonly isOff: boolean
}

export class ElectionTimer {
  readonly #context: Context
  readonly #timing: Timing
  /** The time since the timer had to start again, and since it last was allowed to. */
  #sinceDue = 0
  #sinceAllowed = 0
  #restart!: Restart
  #deposed: Turn | undefined
  /** The last step since then that has touched the timer without a reason. */
  #meddling: Turn | undefined
  /** The range that the latest undisturbed timeouts share, and their number. */
  #equal = { from: 0, to: Infinity, count: 0 }

  constructor(context: Context, timing: Timing) {
    this.#context = context
    this.#timing = timing
  }

  judge(turn: Turn): Fault | undefined {
    const { after, before, input, ms, op } = turn
    this.#sinceDue += ms
    this.#sinceAllowed += ms
    if (campaigns(turn)) {
      const found = before.role === "leader" ? undefined : this.#earlyFault(turn) ?? this.#fixedFault(turn)
      this.#start(turn, "started an election")
      return found
    }
    const isGranted = sentOf(turn, "Vote")?.message.granted
    if (op === "start") this.#start(turn, "started")
    else if (hearsLeader(turn)) this.#start(turn, `heard from the leader s${input!.from}`)
    else if (isGranted && (after.term > before.term || before.vote === null)) this.#start(turn, "granted its vote")
    else if (isGranted || after.term > before.term || before.role === "leader" || after.role === "leader") {
      this.#sinceAllowed = 0
      this.#meddling = undefined
      if (before.role === "leader") this.#deposed = turn
    } else if (op !== "tick") {
      if (turn.drawer || setterOf(turn) && !this.#meddling?.drawer) this.#meddling = turn
    } else if (this.#sinceAllowed > this.#timing.max) return this.#lateFault(turn)
    return undefined
  }

  #start(turn: Turn, event: string): void {
    const { timerMs } = this.#context.instance
    const isOff = typeof timerMs === "number" && !(timerMs >= this.#timing.min && timerMs <= this.#timing.max)
    this.#restart = { turn, event, isOff }
    this.#sinceDue = this.#sinceAllowed = 0
    this.#meddling = this.#deposed = undefined
  }

  #earlyFault(turn: Turn): Fault | undefined {
    if (this.#sinceDue >= this.#timing.min) return undefined
    const { event, isOff, turn: due } = this.#restart
    const early = `starts an election only ${this.#sinceDue} ms after it ${event}`
    const broken = (call: Call, cause: string): Fault =>
      fault(campaigns(due) ? "Fig2.C1" : "Fig2.F2", call, `${early}: ${cause}`, "election")
    if (this.#deposed) {
      const call = this.#deposed.changers.role ?? entry(this.#deposed)
      return fault("Fig2.F2", call, `${early}: it stepped down as leader, and kept the heartbeat's timer`, "election")
    }
    // No field is watched while the constructor runs.
    const setter = due.drawer ?? (due.op === "start" ? worker(due) : due.calls.find((it) => isTimerHelper(due, it)))
    if (setter === undefined) {
      const call = campaigns(due) ? campaigner(due) : hearsLeader(due) ? dispatcher(due) : handler(due)
      return broken(call, "it did not reset its timer then")
    }
    const call = isOff ? setter : this.#meddling ? resetterOf(this.#meddling) : entry(turn)
    return broken(call, `the shortest timeout is ${this.#timing.min} ms`)
  }

  #lateFault(turn: Turn): Fault {
    const late = `starts no election, although it has heard no leader and granted no vote for ${this.#sinceAllowed} ms`
    const meddling = this.#meddling
    if (meddling !== undefined) {
      const { before, input, op } = meddling
      const age = input && input.term < before.term ? " of an earlier term" : ""
      const action = `${late}: it reset its timer at ${input?.type ?? op}${age}`
      return fault("Fig2.F2", resetterOf(meddling), action, "timer-reset")
    }
    const { isOff, turn: due } = this.#restart
    const call = worker(turn) ?? (isOff && turn.changers.timer ? due.drawer : undefined) ?? entry(turn)
    const action = `${late}: the longest timeout is ${this.#timing.max} ms`
    return turn.after.role === "candidate" ? fault("Fig2.C4", call, action) : fault("Fig2.F2", call, action, "election")
  }

  #fixedFault(turn: Turn): Fault | undefined {
    const [from, to] = [this.#sinceDue - turn.ms, this.#sinceDue]
    const isExact = this.#sinceDue === this.#sinceAllowed && turn.ms <= Math.ceil(this.#timing.max / timeoutShares)
    const old = this.#equal
    const isEqual = isExact && from < old.to && to > old.from
    this.#equal = isEqual
      ? { from: Math.max(from, old.from), to: Math.min(to, old.to), count: old.count + 1 }
      : { from: 0, to: Infinity, count: 0 }
    if (this.#equal.count < equalTimeouts) return undefined
    const call = setterOf(turn) ?? entry(turn)
    const action = `waits about ${to} ms before each of ${equalTimeouts} elections: its timeout is not drawn anew`
    return fault("Timeouts", call, action)
  }
}
