/** Applies all rules to the steps of one server, from a start to the next crash. */
import type { Context, Timing } from "./Context.ts"
import { Elections } from "./Elections.ts"
import { ElectionTimer } from "./ElectionTimer.ts"
import { type Fault, fault } from "./Fault.ts"
import { followerFault } from "./follower.ts"
import { Heartbeats } from "./Heartbeats.ts"
import { Leadership } from "./Leadership.ts"
import { compactionFault, ownLogFault } from "./log.ts"
import { Machine } from "./Machine.ts"
import { keepsSavedCopy } from "./members.ts"
import { type Culprits, restartFault, savedFields } from "./restart.ts"
import { envelopeFault, roleFault, termFault } from "./terms.ts"
import { hearsLeader, isReplication, type Turn, wins } from "./Turn.ts"

/** The rules that apply in a run. */
export interface Scope {
  /** In the first stage, heartbeats and their replies may be placeholders. */
  readonly replication: boolean
  /** With PreVote, a timeout need not start an election. */
  timers: boolean
}

export class ServerJudge {
  readonly #context: Context
  readonly #timing: Timing | undefined
  readonly #elections: Elections
  readonly #timer: ElectionTimer | undefined
  readonly #machine: Machine
  readonly #changers: Culprits = {}
  #leadership: Leadership | undefined
  #heartbeats: Heartbeats | undefined
  /** The time since the server led or heard a leader. A server that has just restarted may assume a leader. */
  #sinceLeader = Infinity

  constructor(context: Context, timing: Timing | undefined) {
    this.#context = context
    this.#timing = timing
    this.#elections = new Elections(context)
    this.#timer = timing && new ElectionTimer(context, timing)
    this.#machine = new Machine(context)
  }

  /** For the judge that follows this one after a crash. */
  get culprits(): Culprits {
    return { ...keepsSavedCopy(this.#context.instance) && this.#changers, snapshotSum: this.#machine.forgetter }
  }

  start(turn: Turn, culprits: Culprits): Fault | undefined {
    if (turn.before.term > 0) this.#sinceLeader = 0
    this.#timer?.judge(turn)
    return this.#seedFault(turn) ?? restartFault(turn, this.#context.sums, culprits) ?? this.#machine.judge(turn)
  }

  judge(turn: Turn, scope: Scope): Fault | undefined {
    const { before, input } = turn
    const { log, snapshot, term, vote } = turn.changers
    if (term ?? vote ?? log ?? snapshot) {
      for (const field of savedFields) this.#changers[field] = turn.changers[field] ?? this.#changers[field]
    }
    this.#sinceLeader = hearsLeader(turn) || before.role === "leader" ? 0 : this.#sinceLeader + turn.ms
    const mayIgnore = this.#sinceLeader <= (this.#timing?.max ?? Number.MAX_VALUE)
    if (wins(turn)) {
      this.#leadership = new Leadership(this.#context)
      this.#heartbeats = this.#timing && new Heartbeats(this.#context, this.#timing, turn)
    }
    const leads = turn.after.role === "leader"
    return this.#seedFault(turn)
      ?? termFault(turn, mayIgnore)
      ?? roleFault(turn)
      ?? (leads || before.role === "leader" ? this.#heartbeats?.judge(turn) : undefined)
      ?? this.#elections.judge(turn, mayIgnore)
      ?? (isReplication(input) ? undefined : ownLogFault(turn))
      ?? envelopeFault(turn)
      ?? (scope.timers ? this.#timer?.judge(turn) : undefined)
      ?? (isReplication(input) && scope.replication ? followerFault(turn, input) : undefined)
      ?? compactionFault(turn)
      ?? (scope.replication && leads ? this.#leadership!.judge(turn) : undefined)
      ?? (scope.replication ? this.#machine.judge(turn) : undefined)
  }

  /** Judges a step in which a PreVote message is delivered or sent. Only an election that it starts counts. */
  judgePreVote(turn: Turn): Fault | undefined {
    const tick = { ...turn, op: "tick", input: undefined }
    return turn.after.role === "candidate" && turn.after.term > turn.before.term
      ? this.#elections.judge(tick, true)
      : undefined
  }

  #seedFault({ unseeded }: Turn): Fault | undefined {
    const action = "calls Math.random, with which no run can be replayed: use host.random"
    return unseeded && fault("Timeouts", unseeded, action)
  }
}
