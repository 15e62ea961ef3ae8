/**
 * A leader's pending admin requests: membership changes (6) and leadership transfer (diss. 3.10). Client requests wait
 * during a transfer, because the next leader would have to catch up on every further entry.
 */
import type * as Deferred from "effect/Deferred"
import { Electors } from "../../raft/Election.ts"
import { ChangeMembers, ConfigurationIsCommitted, FinishChange } from "../../raft/Membership.ts"
import { InForce, lastIndex, Voters } from "../../raft/Server.ts"
import type { Configuration, Server, ServerId, Term } from "../../raft/Server.ts"
import { TransferLeadership } from "../../raft/Transfer.ts"
import { membersStatus, riskOf } from "./MembershipStatus.ts"
import type { Changed, Wish } from "./MembershipStatus.ts"
import type { PeerContact } from "./PeerContact.ts"
import type { ReplayNotices } from "./ReplayNotices.ts"
import { tell } from "./Requests.ts"
import type { Steps } from "./Steps.ts"
import { preferredOf } from "./successors.ts"

type Caller = Deferred.Deferred<Changed>

interface Transfer {
  /** The target. Absent: the leader chooses one. */
  readonly to?: ServerId
  readonly term: Term
  /** The time by which another server must have taken over. */
  readonly deadline: number
  readonly callers: Array<Caller>
  /** The receiver of the latest TimeoutNow, and its heartbeat round. Each round resends it, since it may be lost. */
  sent?: { readonly to: ServerId; readonly round: number }
}

/** A request for a change. Only responses after `since` show that a server is up: it may have failed a moment ago. */
interface Proposal {
  readonly request: Wish
  readonly caller: Caller
  readonly since: number
  /** The members at that time. */
  readonly from: Configuration
}

/** The minimum time for which a guarded change waits for responses. */
const probeTimeoutMs = 5000

export interface ChangesOptions {
  readonly contact: Pick<PeerContact, "responding" | "unresponsive">
  readonly replayNotices: Pick<ReplayNotices, "followers">
  readonly steps: Pick<Steps<unknown>, "aside" | "expect" | "leader" | "server" | "take">
  /** A monotonic clock, in milliseconds. */
  readonly now: () => number
  /** The timeout of a leadership transfer, in milliseconds. */
  readonly patience: number
}

const refused = (reason: string): Changed => ({ type: "refused", reason })
const sameIds = (a: ReadonlyArray<ServerId>, b: ReadonlyArray<ServerId>): boolean =>
  [...a].sort().join() === [...b].sort().join()

/** Whether the configuration, or the target of a joint configuration, is the requested one. */
const isRequested = ({ learners, places, voters }: Configuration, request: Wish): boolean =>
  sameIds(voters.at(-1)!, request.voters) && sameIds(learners, request.learners)
  && Object.entries(request.places ?? {}).every(([j, place]) => places?.[j] === place)

export class Changes {
  readonly #options: ChangesOptions
  /** The callers that wait for the membership change that this leader has begun or inherited in this term. */
  #pendingChange: { readonly term: Term; readonly callers: Array<Caller> } | undefined
  #transfer: Transfer | undefined
  /** Guarded changes that wait for responses to the next heartbeats. */
  readonly #probing: Array<Proposal> = []

  constructor(options: ChangesOptions) {
    this.#options = options
  }

  /** Whether a leadership transfer is in progress. Client requests wait until it ends. */
  get holds(): boolean {
    return this.#transfer !== undefined
  }

  /** Whether the transfer has sent TimeoutNow, whose receiver is about to win its election. */
  get awaitsSuccessor(): boolean {
    return this.#transfer?.sent !== undefined
  }

  #reply(callers: ReadonlyArray<Caller>, result: Changed): void {
    this.#options.steps.aside(...callers.map((caller) => tell(caller, result)))
  }

  reconfigure(request: Wish, caller: Caller): void {
    const { now, steps } = this.#options
    this.#attempt({ request, caller, since: now(), from: InForce(steps.server) })
  }

  #attempt(proposal: Proposal): void {
    const { caller } = proposal
    const { server } = this.#options.steps
    const outcome = this.#begin(server, proposal)
    if (outcome === "probing") this.#probing.push(proposal)
    else if (outcome !== undefined) this.#reply([caller], outcome)
    else if (this.#pendingChange?.term === server.currentTerm) this.#pendingChange.callers.push(caller)
    else this.#pendingChange = { term: server.currentTerm, callers: [caller] }
  }

  /** Starts the change if possible. Returns an immediate result, or `undefined` if the change is in progress. */
  #begin(s: Server, { from, since, request }: Proposal): Changed | "probing" | undefined {
    const { contact, now, patience: timeoutMs, steps } = this.#options
    if (s.role !== "leader") return { type: "notLeader", leader: steps.leader }
    if (this.holds) return refused("a leadership transfer is in progress")
    const { caughtUp, changing, configuration } = membersStatus(s)
    if (isRequested(configuration, request)) return changing ? undefined : { type: "done", configuration }
    const isOvertaken = !isRequested(configuration, { voters: from.voters.at(-1)!, learners: from.learners })
    if (changing || isOvertaken) return refused("another change is in progress")
    if (request.voters.length === 0) return refused("no voter would be left")
    const both = request.voters.find((j) => request.learners.includes(j))
    if (both !== undefined) return refused(`${both} can't both vote and learn`)
    // A voter that lags could delay every commit until it has the whole log.
    const lagging = request.voters.filter((j) => !Voters(configuration).includes(j) && !caughtUp.includes(j))
    if (lagging.length > 0) return refused(`${lagging.join(", ")} can't vote before having learnt the log`)
    const risk = request.guarded === true ? riskOf(configuration, request, contact.responding(s, since)) : undefined
    if (risk !== undefined) return now() < since + Math.max(probeTimeoutMs, timeoutMs) ? "probing" : refused(risk)
    const hasBegun = steps.take("ChangeAction", ChangeMembers(s, request.voters, request.learners, request.places))
    return hasBegun ? undefined : refused("the rules don't allow it now")
  }

  transfer(to: ServerId | undefined, caller: Caller): void {
    const { server, leader } = this.#options.steps
    const others = Electors(server)
    if (server.role !== "leader") this.#reply([caller], { type: "notLeader", leader })
    else if (to === server.id) this.#reply([caller], { type: "done", configuration: InForce(server) })
    else if (to !== undefined && !others.includes(to)) this.#reply([caller], refused(`${to} has no vote`))
    else if (others.length === 0) this.#reply([caller], refused("no other server can become leader"))
    else if (this.#transfer === undefined) this.#beginTransfer(to, [caller])
    else if (to === undefined || to === this.#transfer.to) this.#transfer.callers.push(caller)
    else this.#reply([caller], refused("a leadership transfer to another server is in progress"))
  }

  #beginTransfer(to: ServerId | undefined, callers: Array<Caller>): void {
    const { now, patience: timeoutMs, steps } = this.#options
    this.#transfer = {
      ...to === undefined ? {} : { to },
      term: steps.server.currentTerm,
      deadline: now() + timeoutMs,
      callers
    }
  }

  /** Advances the pending requests as far as the server's in-memory state allows. */
  proceed(): void {
    if (this.#probing.length > 0) { for (const proposal of this.#probing.splice(0)) this.#attempt(proposal) }
    this.#finishChange()
    if (this.#transfer !== undefined) this.#advanceTransfer(this.#transfer)
  }

  #finishChange(): void {
    const { steps } = this.#options
    const { server } = steps
    if (this.#pendingChange !== undefined) {
      const { callers, term } = this.#pendingChange
      const leads = server.role === "leader" && server.currentTerm === term
      const { changing, configuration } = membersStatus(server)
      if (!leads || !changing) {
        this.#pendingChange = undefined
        this.#reply(
          callers,
          leads ? { type: "done", configuration } : { type: "unknown", reason: `${server.id} leads no more` }
        )
      }
    }
    if (server.role !== "leader" || !ConfigurationIsCommitted(server)) return
    const step = FinishChange(server)
    if (step?.server.role === "leader") steps.take("FinishChangeAction", step)
    // The committed configuration excludes this leader, so it transfers leadership before it steps down.
    else if (step !== undefined && !this.holds) this.#beginTransfer(undefined, [])
  }

  #advanceTransfer(transfer: Transfer): void {
    const { now, patience: timeoutMs, steps } = this.#options
    const { server } = steps
    const { callers, term, to, deadline } = transfer
    const end = (result: Changed) => {
      this.#transfer = undefined
      this.#reply(callers, result)
    }
    const isTimedOut = now() >= deadline
    if (server.role !== "leader" || server.currentTerm !== term) {
      const { leader } = steps
      if (leader === null && !isTimedOut && this.awaitsSuccessor) return
      const hasSucceeded = leader !== null && leader !== server.id && (to ?? leader) === leader
      end(
        hasSucceeded
          ? { type: "done", configuration: InForce(server) }
          : { type: "unknown", reason: `${leader ?? "nobody"} leads after ${server.id}` }
      )
      return
    }
    const next = to ?? this.#successor(server, deadline - now() < timeoutMs / 2)
    if (
      next !== undefined && transfer.sent?.round !== server.round
      && steps.take("TransferAction", TransferLeadership(server, next))
    ) {
      transfer.sent = { to: next, round: server.round }
    }
    const isRemoved = !Voters(InForce(server)).includes(server.id)
    if (
      isRemoved && (transfer.sent !== undefined || isTimedOut)
      && steps.take("FinishChangeAction", FinishChange(steps.server))
    ) {
      // A removed server gets no message from the next leader.
      steps.expect(transfer.sent?.to ?? null)
      end({ type: "done", configuration: InForce(server) })
    } else if (isTimedOut) {
      const { sent } = transfer
      const lag = to === undefined ? "no other server had the whole log" : `${to} did not have the whole log`
      end(
        sent === undefined
          ? refused(`${lag} within ${Math.ceil(timeoutMs)} ms`)
          : {
            type: "unknown",
            reason: `${sent.to} was told to take over, and hasn't within ${Math.ceil(timeoutMs)} ms`
          }
      )
    }
  }

  /**
   * Of the preferred voters that have the whole log, the one that has replied most recently. When time runs short, any
   * voter will do, because the preferred one may lag or may just have stopped.
   */
  #successor(s: Server, isLate: boolean): ServerId | undefined {
    const { contact, replayNotices } = this.#options
    const followers = { replayingFollowers: replayNotices.followers, unresponsive: contact.unresponsive(s) }
    const voters = Electors(s)
    return (isLate ? voters : preferredOf(voters, followers))
      .filter((j) => s.matchIndex[j] === lastIndex(s.log))
      .sort((a, b) => (s.answered[b] ?? 0) - (s.answered[a] ?? 0))[0]
  }
}
