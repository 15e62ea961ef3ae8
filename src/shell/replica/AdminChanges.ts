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
import { tell } from "./Requests.ts"
import type { Steps } from "./Steps.ts"

type Waiting = Deferred.Deferred<Changed>

interface HandingOver {
  /** Absent: whoever has most of the log. */
  readonly to?: ServerId
  /** Their programs don't know how to take over. */
  readonly older: ReadonlyArray<ServerId>
  readonly term: Term
  /** Until then others must have taken over. */
  readonly until: number
  readonly answers: Array<Waiting>
  /** Who has been told to campaign, and in which round of heartbeats: a message may get lost. */
  told?: { readonly to: ServerId; readonly round: number }
}

/** A request for a change. Only responses after `since` show that a server is up: it may have failed a moment ago. */
interface Proposal {
  readonly wish: Wish
  readonly answer: Waiting
  readonly since: number
  /** The members at that time. */
  readonly from: Configuration
}

/** A guarded change waits at least so long for responses. */
const probeTimeoutMs = 5000

export interface ChangesOptions {
  readonly contact: Pick<PeerContact, "responding">
  readonly steps: Pick<Steps<unknown>, "aside" | "expect" | "leader" | "server" | "take">
  /** Milliseconds of a clock that nobody sets. */
  readonly now: () => number
  /** So many milliseconds another server has to take over. */
  readonly patience: number
}

const refused = (reason: string): Changed => ({ type: "refused", reason })
const sameIds = (a: ReadonlyArray<ServerId>, b: ReadonlyArray<ServerId>): boolean => [...a].sort().join() === [...b].sort().join()

/** Whether the configuration, or what it is on the way to, is as wished. */
const isWished = ({ learners, places, voters }: Configuration, wish: Wish): boolean =>
  sameIds(voters.at(-1)!, wish.voters) && sameIds(learners, wish.learners)
  && Object.entries(wish.places ?? {}).every(([j, place]) => places?.[j] === place)

export class Changes {
  readonly #of: ChangesOptions
  /** Who waits for the end of the change that this server has begun or leads on, in this term. */
  #wished: { readonly term: Term; readonly answers: Array<Waiting> } | undefined
  #handingOver: HandingOver | undefined
  /** Guarded changes that wait for responses to the next heartbeats. */
  readonly #probing: Array<Proposal> = []

  constructor(options: ChangesOptions) {
    this.#of = options
  }

  /** Whether leadership is being handed on: requests wait for the end of that. */
  get holds(): boolean {
    return this.#handingOver !== undefined
  }

  #tell(answers: ReadonlyArray<Waiting>, changed: Changed): void {
    this.#of.steps.aside(...answers.map((answer) => tell(answer, changed)))
  }

  reconfigure(wish: Wish, answer: Waiting): void {
    const { now, steps } = this.#of
    this.#attempt({ wish, answer, since: now(), from: InForce(steps.server) })
  }

  #attempt(proposal: Proposal): void {
    const { answer } = proposal
    const { server } = this.#of.steps
    const began = this.#begin(server, proposal)
    if (began === "probing") this.#probing.push(proposal)
    else if (began !== undefined) this.#tell([answer], began)
    else if (this.#wished?.term === server.currentTerm) this.#wished.answers.push(answer)
    else this.#wished = { term: server.currentTerm, answers: [answer] }
  }

  /** What there is to say at once; `undefined`: the change is under way. */
  #begin(s: Server, { from, since, wish }: Proposal): Changed | "probing" | undefined {
    const { contact, now, patience, steps } = this.#of
    if (s.role !== "leader") return { type: "notLeader", leader: steps.leader }
    if (this.holds) return refused("a leadership transfer is in progress")
    const { caughtUp, changing, configuration } = membersStatus(s)
    if (isWished(configuration, wish)) return changing ? undefined : { type: "done", configuration }
    const isOvertaken = !isWished(configuration, { voters: from.voters.at(-1)!, learners: from.learners })
    if (changing || isOvertaken) return refused("another change is in progress")
    if (wish.voters.length === 0) return refused("no voter would be left")
    const both = wish.voters.find((j) => wish.learners.includes(j))
    if (both !== undefined) return refused(`${both} can't both vote and learn`)
    // Else a majority might have to wait until it has the whole log.
    const late = wish.voters.filter((j) => !Voters(configuration).includes(j) && !caughtUp.includes(j))
    if (late.length > 0) return refused(`${late.join(", ")} can't vote before having learnt the log`)
    const risk = wish.guarded === true ? riskOf(configuration, wish, contact.responding(s, since)) : undefined
    if (risk !== undefined) return now() < since + Math.max(probeTimeoutMs, patience) ? "probing" : refused(risk)
    const changes = steps.take("ChangeAction", ChangeMembers(s, wish.voters, wish.learners, wish.places))
    return changes ? undefined : refused("the rules don't allow it now")
  }

  /** `older`: members that don't know how to take over. */
  transfer(to: ServerId | undefined, older: ReadonlyArray<ServerId>, answer: Waiting): void {
    const { server, leader } = this.#of.steps
    const others = Electors(server)
    if (server.role !== "leader") this.#tell([answer], { type: "notLeader", leader })
    else if (to === server.id) this.#tell([answer], { type: "done", configuration: InForce(server) })
    else if (to !== undefined && !others.includes(to)) this.#tell([answer], refused(`${to} has no vote`))
    else if (to !== undefined && older.includes(to)) this.#tell([answer], refused(`${to} runs an older version, which can't take over`))
    else if (others.every((j) => older.includes(j))) this.#tell([answer], refused("no other server can become leader"))
    else if (this.#handingOver === undefined) this.#handOver(to, older, [answer])
    else if (to === undefined || to === this.#handingOver.to) this.#handingOver.answers.push(answer)
    else this.#tell([answer], refused("a leadership transfer to another server is in progress"))
  }

  #handOver(to: ServerId | undefined, older: ReadonlyArray<ServerId>, answers: Array<Waiting>): void {
    const { now, patience, steps } = this.#of
    this.#handingOver = { ...to === undefined ? {} : { to }, older, term: steps.server.currentTerm, until: now() + patience, answers }
  }

  /** The server ends: whoever waits is told that it won't know. */
  end(): void {
    const answers = [...this.#wished?.answers ?? [], ...this.#handingOver?.answers ?? []]
    answers.push(...this.#probing.splice(0).map(({ answer }) => answer))
    this.#wished = this.#handingOver = undefined
    this.#tell(answers, { type: "unknown", reason: `${this.#of.steps.server.id} ends` })
  }

  /** Goes on with what is under way, as far as the server in memory allows by now. */
  proceed(): void {
    if (this.#probing.length > 0) for (const proposal of this.#probing.splice(0)) this.#attempt(proposal)
    this.#finishChange()
    if (this.#handingOver !== undefined) this.#proceedTo(this.#handingOver)
  }

  #finishChange(): void {
    const { steps } = this.#of
    const { server } = steps
    if (this.#wished !== undefined) {
      const { answers, term } = this.#wished
      const leads = server.role === "leader" && server.currentTerm === term
      const { changing, configuration } = membersStatus(server)
      if (!leads || !changing) {
        this.#wished = undefined
        this.#tell(answers, leads ? { type: "done", configuration } : { type: "unknown", reason: `${server.id} leads no more` })
      }
    }
    if (server.role !== "leader" || !ConfigurationIsCommitted(server)) return
    const step = FinishChange(server)
    if (step?.server.role === "leader") steps.take("FinishChangeAction", step)
    // The others have done without this server in the configuration that is committed: one of them takes over before it goes.
    else if (step !== undefined && !this.holds) this.#handOver(undefined, [], [])
  }

  #proceedTo(handing: HandingOver): void {
    const { now, patience, steps } = this.#of
    const { server } = steps
    const { answers, older, term, to, until } = handing
    const end = (changed: Changed) => {
      this.#handingOver = undefined
      this.#tell(answers, changed)
    }
    const isLate = now() >= until
    if (server.role !== "leader" || server.currentTerm !== term) {
      const { leader } = steps
      // Whoever has been told to campaign will lead presently; else clients needn't wait here.
      if (leader === null && !isLate && handing.told !== undefined) return
      const isSo = leader !== null && leader !== server.id && (to ?? leader) === leader
      end(isSo ? { type: "done", configuration: InForce(server) } : { type: "unknown", reason: `${leader ?? "nobody"} leads after ${server.id}` })
      return
    }
    const next = to ?? successor(server, older)
    if (next !== undefined && handing.told?.round !== server.round && steps.take("TransferAction", TransferLeadership(server, next))) {
      handing.told = { to: next, round: server.round }
    }
    const leaves = !Voters(InForce(server)).includes(server.id)
    if (leaves && (handing.told !== undefined || isLate) && steps.take("FinishChangeAction", FinishChange(steps.server))) {
      // Nobody will tell this server who leads.
      steps.expect(handing.told?.to ?? null)
      end({ type: "done", configuration: InForce(server) })
    } else if (isLate) {
      const { told } = handing
      end(told === undefined
        ? refused(`${to ?? "no other server"} had the whole log within ${Math.ceil(patience)} ms`)
        : { type: "unknown", reason: `${told.to} was told to take over, and hasn't within ${Math.ceil(patience)} ms` })
    }
  }
}

/** Who has the whole log; of those, who was there last. */
const successor = (s: Server, older: ReadonlyArray<ServerId>): ServerId | undefined =>
  Electors(s)
    .filter((j) => s.matchIndex[j] === lastIndex(s.log) && !older.includes(j))
    .sort((a, b) => (s.answered[b] ?? 0) - (s.answered[a] ?? 0))[0]
