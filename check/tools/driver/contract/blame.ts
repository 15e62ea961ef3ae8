/** Chooses the call that a finding names. Each one has run, so the student's file has its method. */
import { type Call, type Field, lastIndexOf, type Message, type Sending, type Turn } from "./Turn.ts"

/** The starter's finished helpers, for which their caller answers. */
const helpers = new Set(["send", "resetElectionTimer", "isMajority"])

/** The starter's suggested handler of each message. `receive` compares the terms and the roles for them. */
const suggested: Readonly<Record<Message["type"], string>> = {
  RequestVote: "grantVote",
  Vote: "countVote",
  AppendEntries: "append",
  InstallSnapshot: "install",
  Appended: "recordMatch",
  Rejected: "retry"
}

const hasType = (value: unknown, type: string): boolean => (value as Partial<Message> | undefined)?.type === type

export const isHelper = ({ name }: Call): boolean => helpers.has(name)

export const owner = (call: Call): Call => isHelper(call) && call.parent ? owner(call.parent) : call

/** The public method that the adapter has called. */
export const entry = ({ calls }: Turn): Call => calls.findLast(({ parent }) => parent === undefined)!

export const named = ({ calls }: Turn, name: string): Call | undefined => calls.find((call) => call.name === name)

export const changer = (turn: Turn, field: Field): Call | undefined =>
  turn.changers[field] && owner(turn.changers[field])

/** The method that decides whether the delivered message counts: `receive`, or the one to which it hands the message. */
export const dispatcher = (turn: Turn): Call => {
  const { calls, input } = turn
  const root = entry(turn)
  if (input === undefined) return root
  const taker = calls.findLast((call) => call !== root && call.args.includes(root.args[0]) && !isHelper(call))
  if (taker !== undefined) return taker
  if (named(turn, suggested[input.type])) return root
  // A method that gets fields of the message, beyond its term, handles it.
  const fields = Object.entries(root.args[0] as object).filter(([name]) => name !== "term").map(([, value]) => value)
  const isHandler = (call: Call): boolean =>
    call.parent === root && !isHelper(call) && call !== turn.changers.term
    && call.args.some((it) => fields.includes(it)) && !call.args.some((it) => it instanceof Object && "type" in it)
  return calls.find(isHandler) ?? root
}

/** The method that has written a message, and has not merely passed it on. */
export const author = ({ calls }: Turn, { call, message: { type } }: Omit<Sending, "turn">): Call => {
  let sender = call
  while (sender.parent && (isHelper(sender) || sender.args.some((it) => hasType(it, type)))) sender = sender.parent
  const bodies = new Set<unknown>()
  for (let it: Call | undefined = call; it && it !== sender; it = it.parent) for (const arg of it.args) bodies.add(arg)
  return calls.findLast(({ result }) => hasType(result, type) && bodies.has(result)) ?? sender
}

/** The innermost method that has got the delivered message, among this call and its callers. */
const takerAbove = (turn: Turn, call: Call | undefined): Call | undefined =>
  call?.parent === undefined
    ? undefined
    : call.args.includes(entry(turn).args[0]) && !isHelper(call)
    ? call
    : takerAbove(turn, call.parent)

/** The method that does the work for the delivered message. One that only checks its term has none of these effects. */
export const handler = (turn: Turn): Call => {
  const { changers: { commit, log, snapshot }, input, sent } = turn
  if (input === undefined) return dispatcher(turn)
  const reply = sent.at(-1)
  return named(turn, suggested[input.type])
    ?? takerAbove(turn, log ?? snapshot ?? commit)
    ?? takerAbove(turn, reply && author(turn, reply))
    ?? dispatcher(turn)
}

/** The methods whose results this call has used. The starter's finished helpers are left out. */
export const helpersOf = ({ calls }: Turn, call: Call): ReadonlyArray<string> => [
  ...new Set(
    calls.filter((it) => it.parent === call && it.result !== undefined && !isHelper(it) && it.name !== call.name)
      .map(({ name }) => name)
  )
]

/** The method that has chosen the new commit index. One that only advances to its argument has not. */
export const committer = (turn: Turn): Call => {
  const call = changer(turn, "commit") ?? handler(turn)
  const [index] = call.args
  const obeys = call.args.length === 1 && typeof index === "number"
    && (index === turn.after.commit || index > lastIndexOf(turn.after))
  return obeys && call.parent ? call.parent : call
}

/** The method that was asked to commit up to an index, or else the one that should have asked. */
export const nonCommitter = (turn: Turn, index: number): Call => {
  const main = handler(turn)
  const isBelow = ({ parent }: Call): boolean => parent !== undefined && (parent === main || isBelow(parent))
  const below = turn.calls.filter((call) => isBelow(call) && /commit|appl/i.test(call.name))
  return below.findLast(({ args }) => args.length === 0 || args[0] === index) ?? main
}
