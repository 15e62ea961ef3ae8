/** The rules on terms and roles, which hold in every step. */
import { author, dispatcher, entry } from "./blame.ts"
import { type Fault, fault } from "./Fault.ts"
import { campaigns, hearsLeader, isReplication, sentOf, type Turn } from "./Turn.ts"

/** `mayIgnoreCandidates`: with CheckQuorum, a server in contact with a leader ignores a RequestVote and its term. */
export const termFault = (turn: Turn, mayIgnoreCandidates: boolean): Fault | undefined => {
  const { after, before, input } = turn
  const adopter = (): ReturnType<typeof entry> => turn.changers.term ?? turn.changers.role ?? entry(turn)
  if (input !== undefined && input.term > before.term) {
    if (input.type === "RequestVote" && mayIgnoreCandidates && after.term === before.term) return undefined
    const sees = `is in term ${before.term}, receives ${input.type} of term ${input.term}`
    if (after.term !== input.term) {
      const call = turn.changers.term ?? turn.changers.role ?? dispatcher(turn)
      return fault("Fig2.A2", call, `${sees}, and is then in term ${after.term}`)
    }
    if (after.role !== "follower") return fault("Fig2.A2", adopter(), `${sees}, and remains a ${after.role}`)
    if (after.vote !== null && after.vote !== input.from) {
      return fault("Fig2.A2", adopter(), `${sees}, and keeps its vote for s${after.vote} in the new term`, "election")
    }
    const isOld = input.type === "RequestVote" && after.vote !== null && turn.changers.vote === undefined
    return isOld ? fault("Fig2.A2", adopter(), `${sees}, and keeps its old vote`, "election") : undefined
  }
  if (campaigns(turn)) return undefined
  if (after.term !== before.term) {
    return fault("Fig2.A2", adopter(), `goes from term ${before.term} to ${after.term}, and has seen no later term`)
  }
  if (before.vote !== null && after.vote !== before.vote && !sentOf(turn, "Vote")?.message.granted) {
    const call = turn.changers.vote ?? entry(turn)
    // A method that only enters a term has been called for a term that is not new.
    const isAsked = call.parent !== undefined && call.args[0] === before.term && call.args.length === 1
    const action = `forgets its vote for s${before.vote}, although it stays in term ${after.term}`
    return fault("Fig2.RV2", isAsked ? call.parent! : call, action, "election")
  }
  return undefined
}

export const roleFault = (turn: Turn): Fault | undefined => {
  const { after, before, input, op } = turn
  if (hearsLeader(turn)) {
    if (after.role === "follower") return undefined
    const action = `hears from s${input!.from}, the leader of its term ${after.term}, and remains a ${after.role}`
    return fault("Fig2.C3", dispatcher(turn), action)
  }
  if (op === "tick" || after.role === before.role || after.role === "leader" || after.term > before.term) {
    return undefined
  }
  const action = `turns from a ${before.role} into a ${after.role}, without a later term or a leader of its own term`
  const isStale = isReplication(input)
  return fault(
    isStale ? "Fig2.AE1" : "Fig2.A2",
    input ? dispatcher(turn) : turn.changers.role ?? entry(turn),
    action
  )
}

/** Every message has the sender's id and term, a reply goes to the asker, and only a leader replicates. */
export const envelopeFault = (turn: Turn): Fault | undefined => {
  const { after, before, id, input, op } = turn
  for (const sending of turn.sent) {
    const { message, to } = sending
    const { from, term, type } = message
    if (term !== after.term || from !== id) {
      const isStamped = sending.call.args.some((it) => it instanceof Object && "type" in it && !("term" in it))
      const stamps = isStamped && term !== before.term && term !== input?.term ? sending.call : undefined
      const action = `is in term ${after.term}, and sends ${type} of term ${term}${from === id ? "" : ` as s${from}`}`
      return fault(type === "RequestVote" ? "Fig2.C1" : "Fig2.A2", stamps ?? author(turn, sending), action)
    }
    if (isReplication(message)) {
      if (after.role === "leader" || op === "tick" && before.role === "leader") continue
      const call = op === "tick" && campaigns(turn) ? turn.changers.term ?? entry(turn) : dispatcher(turn)
      return fault("Fig2.F1", call, `is a ${after.role}, and sends ${type}, which only a leader may`)
    }
    if (type === "RequestVote") {
      if (after.role === "candidate") continue
      const call = turn.changers.term ?? author(turn, sending)
      return fault("Fig2.C1", call, `asks for votes as a ${after.role}, and not as a candidate`)
    }
    // A Rejected may tell any sender of an earlier term about the new one.
    const isAsked = type === "Vote"
      ? input?.type === "RequestVote"
      : isReplication(input) || type === "Rejected" && input !== undefined && input.term < after.term
    if (!isAsked || to !== input!.from) {
      return fault("Fig2.F1", author(turn, sending), `sends ${type} to s${to}, which has not asked for it`)
    }
  }
  return undefined
}
