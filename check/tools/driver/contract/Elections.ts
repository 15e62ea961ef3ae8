/** The rules on candidates and voters. */
import { author, campaigner, dispatcher, entry, handler } from "./blame.ts"
import { type Context, isMajority } from "./Context.ts"
import { type Fault, fault } from "./Fault.ts"
import { majorityTestsOf } from "./majority.ts"
import { lists } from "./members.ts"
import { type Call, campaigns, isSame, lastOf, type MessageOf, sentOf, shown, type Turn, wins } from "./Turn.ts"

const voterFault = (turn: Turn, request: MessageOf<"RequestVote">, mayIgnore: boolean): Fault | undefined => {
  const { after, before } = turn
  const { from, last, term } = request
  const isGranted = sentOf(turn, "Vote")?.message.granted
  const vote = term > before.term ? null : before.vote
  if (term < before.term) {
    if (!isGranted && after.vote === vote) return undefined
    return fault("Fig2.RV1", dispatcher(turn), `is in term ${after.term}, and votes for a candidate of term ${term}`)
  }
  const own = lastOf(before)
  const isBehind = last[1] < own[1] || last[1] === own[1] && last[0] < own[0]
  const isFree = vote === null || vote === from
  const logs = `whose log ends at ${shown(last)}; its own ends at ${shown(own)}`
  const broken = (action: string, lesson = "election", call: Call = handler(turn)): Fault =>
    fault("Fig2.RV2", call, action, lesson)
  if (isGranted) {
    if (!isFree) {
      return broken(`has voted for s${vote} in term ${term}, and grants a second vote to s${from}`)
    }
    if (isBehind) return broken(`votes for s${from}, ${logs}`, "longest-log")
    return after.vote === from ? undefined : broken(`grants its vote to s${from}, and does not record it in \`vote\``)
  }
  if (after.term < term) return undefined
  if (isFree && !isBehind) {
    if (mayIgnore && after.vote === vote) return undefined
    const call = handler(turn).result === true ? dispatcher(turn) : handler(turn)
    const has = vote === null ? "has its vote free" : `has voted for s${from}`
    return broken(`${has} in term ${term}, and does not grant it to s${from}, ${logs}`, "election", call)
  }
  return after.vote === vote ? undefined : broken(`refuses its vote to s${from}, and yet records it in \`vote\``)
}

export class Elections {
  readonly #context: Context
  /** The servers whose votes of this term have arrived, and those of the server's earlier elections. */
  #voters = new Set<number>()
  readonly #earlier = new Set<number>()
  #campaign: Call | undefined
  #omitsOwnVote = false
  #promoter: Call | undefined
  /** The first reply in this election that should not have counted, and has changed the server. */
  #misled: Call | undefined

  constructor(context: Context) {
    this.#context = context
  }

  judge(turn: Turn, mayIgnoreCandidates: boolean): Fault | undefined {
    const { input } = turn
    if (input?.type === "RequestVote") return voterFault(turn, input, mayIgnoreCandidates)
    return (campaigns(turn) ? this.#campaignFault(turn) : undefined) ?? this.#requestFault(turn) ?? this.#count(turn)
  }

  #campaignFault(turn: Turn): Fault | undefined {
    const { after, before, id, sent } = turn
    const { instance, peers } = this.#context
    const call = campaigner(turn)
    for (const voter of this.#voters) this.#earlier.add(voter)
    this.#voters = new Set([id])
    this.#campaign = call
    this.#misled = undefined
    const countsItself = (it: Call): boolean =>
      it.parent === call && it.args[0] === id && it.result === undefined && it !== turn.changers.term
    this.#omitsOwnVote = !lists(instance, id) && !turn.calls.some(countsItself)
    const broken = (action: string): Fault => fault("Fig2.C1", call, `starts an election ${action}`)
    if (after.term !== before.term + 1) return broken(`in term ${after.term}, after term ${before.term}`)
    if (after.role === "leader") return undefined
    if (after.role !== "candidate") return broken(`as a ${after.role}`)
    if (after.vote !== id) return broken("without a vote for itself in `vote`")
    const unasked = peers.find((peer) => !sent.some(({ message, to }) => to === peer && message.type === "RequestVote"))
    return unasked === undefined ? undefined : broken(`and sends no RequestVote to s${unasked}`)
  }

  #requestFault(turn: Turn): Fault | undefined {
    for (const sending of turn.sent) {
      const { message } = sending
      // A candidate that wins in this very step may append a no-op after its requests.
      const last = lastOf(wins(turn) ? turn.before : turn.after)
      if (message.type !== "RequestVote" || isSame(message.last, last)) continue
      const action = `asks for votes with last ${shown(message.last)}, but its log ends at ${shown(last)}`
      const source = turn.calls.findLast(({ args, result }) => args.length === 0 && result === message.last)
      return fault("Fig2.C1", source ?? author(turn, sending), action, "longest-log")
    }
    return undefined
  }

  /** Whether the method that has made the server leader runs again, and again sends to every peer. */
  #winsAgain({ sent }: Turn): boolean {
    const isInPromoter = (call: Call | undefined): boolean =>
      call?.parent !== undefined && (call.name === this.#promoter?.name || isInPromoter(call.parent))
    return sent.filter(({ call }) => isInPromoter(call)).length >= this.#context.peers.length
  }

  #count(turn: Turn): Fault | undefined {
    const { after, before, input } = turn
    const context = this.#context
    const isVote = input?.type === "Vote" && input.granted && input.term === before.term && before.role === "candidate"
    if (isVote) this.#voters.add(input.from)
    else if (input?.type === "Vote" && turn.isMisled) this.#misled ??= dispatcher(turn)
    if (wins(turn)) this.#promoter = turn.changers.role
    else if (input?.type === "Vote" && after.role === "leader" && this.#winsAgain(turn)) {
      return fault("Fig2.C2", dispatcher(turn), "already leads, counts a late vote, and begins its leadership again")
    }
    const hasMajority = isMajority(context, this.#voters.size)
    if (wins(turn) ? isVote && hasMajority : !isVote || !hasMajority) return undefined
    const votes = `${this.#voters.size} of ${context.peers.length + 1} votes of term ${after.term}, its own included`
    if (!wins(turn)) {
      const counted = majorityTestsOf(turn, context)[0]?.args[0]
      const isListed = lists(context.instance, input!.from) && counted !== this.#voters.size
      const isUncounted = isListed && (this.#omitsOwnVote || this.#earlier.has(input!.from))
      return fault("Fig2.C2", isUncounted ? this.#campaign! : handler(turn), `has ${votes}, and does not become leader`)
    }
    const action = `becomes leader with ${votes}`
    if (input !== undefined && !isVote) {
      const what = before.role !== "candidate"
        ? `a message that it receives as a ${before.role}`
        : input.term < before.term
        ? `a reply of term ${input.term}`
        : "a refusal"
      return fault("Fig2.C2", dispatcher(turn), `becomes leader of term ${after.term}: it counts ${what}`)
    }
    if (this.#misled) return fault("Fig2.C2", this.#misled, `${action}: it has counted a refusal or an old vote`)
    if ([...this.#earlier].some((voter) => !this.#voters.has(voter))) {
      return fault("Fig2.C1", this.#campaign!, `${action}: it has kept the votes of an earlier election`)
    }
    const promoter = turn.changers.role ?? entry(turn)
    const decider = promoter.args.length > 0 ? promoter : promoter.parent ?? promoter
    return fault("Fig2.C2", decider, action)
  }
}
