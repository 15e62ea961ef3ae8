/**
 * Chooses the call that a finding names. Each one has run, so the student's file has its method. A private method may
 * have any name, so only its arguments, its result and its effects count.
 */
import { type Call, isSame, lastIndexOf, type Message, type Sending, type Turn } from "./Turn.ts"

const typeOf = (value: unknown): string | undefined => (value as Partial<Message> | undefined)?.type

/** Whether the call is the other one, or runs inside it. */
const isWithin = (call: Call | undefined, outer: Call): boolean =>
  call !== undefined && (call === outer || isWithin(call.parent, outer))

/** The public method that the adapter has called. */
export const entry = ({ calls }: Turn): Call => calls.findLast(({ parent }) => parent === undefined)!

/** The first call of a method that is still a TODO. */
export const unwritten = ({ calls }: Turn): Call | undefined => calls.find(({ isUnwritten }) => isUnwritten)

/** Whether the call gets a message that its caller has written, as the starter's `send` does. */
const isRelay = ({ args, parent }: Call): boolean =>
  parent !== undefined && args.some((it) => typeOf(it) !== undefined && !parent.args.includes(it))

/** A method that only passes a message on leaves the blame to its caller. */
export const owner = (call: Call): Call => isRelay(call) ? owner(call.parent!) : call

/** Whether the call sends a message, or is the last to change a public member. */
const acts = ({ changers, sent }: Turn, call: Call): boolean =>
  sent.some((it) => isWithin(it.call, call))
  || Object.entries(changers).some(([field, it]) => field !== "timer" && isWithin(it, call))

/** The call that has touched the timer in a step. With a new snapshot, a changed private number is taken for its sum. */
export const setterOf = ({ after, before, changers, drawer }: Turn): Call | undefined =>
  drawer ?? (isSame(after.snapshot, before.snapshot) ? changers.timer : undefined)

/** Whether the call only sets the timer, and gets nothing on which it could decide, as `resetElectionTimer` does. */
export const isTimerHelper = (turn: Turn, call: Call): boolean =>
  call.parent !== undefined && (call === turn.drawer || call === turn.changers.timer) && !acts(turn, call)
  && call.args.every((it) => typeof it === "number" && it !== turn.input?.from && it !== turn.ms)

/** Whether the call is there for its effects. The others compute a value, pass a message on, or set the timer. */
const isWorker = (turn: Turn, call: Call): boolean =>
  call.result === undefined && !isRelay(call) && !isTimerHelper(turn, call)

/** The first method to which the public one leaves work. */
export const worker = (turn: Turn): Call | undefined =>
  turn.calls.find((call) => call.parent === entry(turn) && isWorker(turn, call))

/** The method that decides whether the delivered message counts: the last one that has got it whole. */
export const dispatcher = (turn: Turn): Call => {
  const root = entry(turn)
  return turn.input === undefined ? root : turn.calls.findLast(({ args }) => args.includes(root.args[0])) ?? root
}

/** The method that has written a message, and has not merely passed it on. */
export const author = ({ calls }: Turn, { call, message: { type } }: Omit<Sending, "turn">): Call => {
  let sender = call
  while (sender.parent && sender.args.some((it) => typeOf(it) === type)) sender = sender.parent
  const bodies = new Set<unknown>()
  for (let it: Call | undefined = call; it && it !== sender; it = it.parent) for (const arg of it.args) bodies.add(arg)
  return calls.findLast(({ result }) => typeOf(result) === type && bodies.has(result)) ?? sender
}

/** The innermost method that has got the delivered message, among this call and its callers. */
const takerAbove = (turn: Turn, call: Call | undefined): Call | undefined =>
  call?.parent === undefined
    ? undefined
    : call.args.includes(entry(turn).args[0])
    ? call
    : takerAbove(turn, call.parent)

/** The last call to which `receive` hands the parts of the message, unless a later one gets the whole message. */
const partsTaker = (turn: Turn): Call | undefined => {
  const root = entry(turn)
  const own = turn.calls.slice(turn.calls.indexOf(dispatcher(turn)) + 1)
    .filter((call) => call.parent === root && !isRelay(call))
  const arrays: ReadonlyArray<unknown> = Object.values(root.args[0] as Message).filter(Array.isArray)
  const isReply = arrays.length === 0
  if (isReply) return own.findLast((call) => call.args[0] === turn.input!.from && isWorker(turn, call))
  return own.findLast(({ args }) => args.some((it) => arrays.includes(it)))
    ?? own.findLast(({ args }) => args.length > 1)
}

/** The method that does the work for the delivered message. One that only checks its term has none of these effects. */
export const handler = (turn: Turn): Call => {
  const { changers: { commit, log, snapshot }, input, sent } = turn
  if (input === undefined) return entry(turn)
  const reply = sent.at(-1)
  return takerAbove(turn, log ?? snapshot ?? commit)
    ?? takerAbove(turn, reply && author(turn, reply))
    ?? partsTaker(turn)
    ?? dispatcher(turn)
}

/** The method that has started an election. One that only enters the term or role of its argument has not. */
export const campaigner = (turn: Turn): Call => {
  const call = turn.changers.term ?? turn.changers.role ?? entry(turn)
  const obeys = call.args[0] === turn.after.term && call.args[0] !== turn.ms || call.args[0] === turn.after.role
  return obeys ? call.parent ?? call : call
}

/** The method that was asked to send to a peer, and has not. */
export const nonSender = (turn: Turn, peer: number): Call | undefined =>
  turn.calls.find((call) =>
    call.parent !== undefined && call.args.length === 1 && call.args[0] === peer && isWorker(turn, call)
    && !acts(turn, call)
  )

/** The method that has chosen the peers to which the step sends. */
export const broadcaster = (turn: Turn): Call | undefined => {
  const sending = turn.sent.at(-1)
  if (sending === undefined) return undefined
  let call = owner(sending.call)
  while (call.parent && call.args[0] === sending.to && call !== turn.changers.role) call = call.parent
  return call
}

/** The method that has chosen the new commit index. One that only advances to its argument has not. */
export const committer = (turn: Turn): Call => {
  const call = turn.changers.commit ?? handler(turn)
  const [index] = call.args
  const obeys = call.args.length === 1 && typeof index === "number"
    && (index === turn.after.commit || index > lastIndexOf(turn.after))
  return obeys && call.parent ? call.parent : call
}

/** The method that was asked to commit up to an index, or else the one that should have asked. */
export const nonCommitter = (turn: Turn, index: number): Call => {
  const main = handler(turn)
  // A leader's method may find the index by itself.
  const isAsked = ({ args }: Call): boolean =>
    args.length === 0 ? turn.after.role === "leader" : args.length === 1 && args[0] === index
  const below = turn.calls.filter((call) => isWithin(call.parent, main) && isWorker(turn, call) && !acts(turn, call))
  return below.findLast(isAsked) ?? main
}
