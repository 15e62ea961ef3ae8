// The kafka workload by its definition, with brute force: it tries all logs and all orders of the operations.

/** A send has no offset unless it succeeded. Messages are distinct. */
export type Step =
  | { readonly send: Item }
  | { readonly poll: ReadonlyArray<Item> }

export interface Item {
  readonly key: string
  readonly message: number
  readonly offset?: number
}

export interface Call {
  readonly client: number
  readonly op: "send" | "poll" | "txn" | "assign" | "subscribe" | "crash"
  readonly outcome: "ok" | "fail" | "info"
  readonly call: number
  readonly return: number
  /** Polls are empty unless the call succeeded. */
  readonly steps: ReadonlyArray<Step>
  /** Of `assign` and `subscribe`. */
  readonly keys: ReadonlyArray<string>
}

type Calls = ReadonlyArray<Call>
/** The message at each offset, or null. */
type Log = ReadonlyArray<number | null>

export const KEYS = ["a", "b"]
export const OFFSETS = 4

const sendsOf = (x: Call): ReadonlyArray<Item> => x.steps.flatMap((step) => ("send" in step ? [step.send] : []))
const pollsOf = (x: Call): ReadonlyArray<Item> => x.steps.flatMap((step) => ("poll" in step ? step.poll : []))
const isSame = (a: Item, b: Item): boolean => a.key === b.key && a.message === b.message
const interrupts = (x: Call): boolean => x.outcome === "info" || x.op === "crash"

function* logsOf(messages: ReadonlyArray<number>, length: number): Generator<Log> {
  if (length === 0) return yield []
  for (const first of [null, ...messages]) {
    for (const rest of logsOf(messages.filter((message) => message !== first), length - 1)) yield [first, ...rest]
  }
}

/** The calls of the same client from `a` up to `b`, without `b`. */
const between = (calls: Calls, a: Call, b: Call): Calls =>
  calls.filter((x) => x.client === a.client && a.call <= x.call && x.call < b.call)

const isSubscribed = (calls: Calls, at: Call): boolean =>
  calls.findLast((x) =>
    x.client === at.client && x.call < at.call && (x.op === "subscribe" || (x.op === "assign" && x.outcome === "ok"))
  )?.op === "subscribe"

/** Does this log explain all replies about its key? `calls` have not failed. */
const explains = (log: Log, key: string, calls: Calls): boolean => {
  const items = calls.flatMap((x) =>
    x.steps.flatMap((step) =>
      ("send" in step ? [step.send] : step.poll).filter((item) => item.key === key).map((item) => ({
        ...item,
        x,
        step
      }))
    )
  )
  if (items.some(({ message, offset }) => offset !== undefined && log[offset] !== message)) return false
  const [sends, polls] = [items.filter(({ step }) => "send" in step), items.filter(({ step }) => "poll" in step)]
  const areSendsOrdered = sends.every((a, i) =>
    sends.slice(i + 1).every((b) =>
      a.x.client !== b.x.client || between(calls, a.x, b.x).some(interrupts) || !log.includes(b.message)
      || log.indexOf(a.message) < log.indexOf(b.message)
    )
  )
  const arePollsContiguous = polls.every((a, i) => {
    const b = polls.slice(i + 1).find(({ x }) => x.client === a.x.client)
    if (b === undefined || (a.step !== b.step && isSubscribed(calls, a.x))) return true
    const moves = (x: Call): boolean =>
      interrupts(x) || x.op === "subscribe" || (x.op === "assign" && !x.keys.includes(key))
    return between(calls, a.x, b.x).some(moves)
      || log.slice(a.offset! + 1).find((message) => message !== null) === b.message
  })
  const isNothingLost = sends.every((send) =>
    send.x.outcome !== "ok" || polls.some((poll) => isSame(poll, send)) || polls.every((x) => x.offset! < send.offset!)
  )
  return areSendsOrdered && arePollsContiguous && isNothingLost
}

/** Can `rest` follow `done` in an order that respects real time, and in which each message is sent before its polls? */
const hasOrder = (done: Calls, rest: Calls): boolean =>
  rest.length === 0 || rest.some((x) =>
    rest.every((other) => other.outcome !== "ok" || other.return >= x.call)
    && pollsOf(x).every((poll) => done.flatMap(sendsOf).some((send) => isSame(send, poll)))
    && hasOrder([...done, x], rest.filter((other) => other !== x))
  )

const isFinalAndEmpty = (poll: Call, key: string, all: Calls): boolean => {
  const own = all.filter((x) => x.client === poll.client)
  const lasting = own.filter((x) => x.outcome !== "fail")
  const isAssigned = lasting.some((x, i) =>
    x.op === "assign" && x.outcome === "ok" && x.keys.includes(key)
    && lasting.slice(i + 1).every((later) => !interrupts(later) && later.op !== "assign" && later.op !== "subscribe")
  )
  return isAssigned && own.at(-1) === poll && poll.outcome === "ok" && poll.steps.some((step) => "poll" in step)
    && pollsOf(poll).every((item) => item.key !== key)
    && all.every((x) =>
      x.outcome === "fail" || sendsOf(x).length === 0 || (x.outcome === "ok" ? x.return : x.call) < poll.call
    )
}

/** `all` are in the order of their calls. */
export const kafkaDefinition = (all: Calls): "ok" | "illegal" | "unknown" => {
  const calls = all.filter((x) => x.outcome !== "fail")
  const hasLogs = KEYS.every((key) => {
    const messages = calls.flatMap(sendsOf).filter((send) => send.key === key).map(({ message }) => message)
    return logsOf(messages, OFFSETS).some((log) => explains(log, key, calls))
  })
  if (!hasLogs || !hasOrder([], calls.filter((x) => x.steps.length > 0))) return "illegal"
  const acknowledged = calls.filter((x) => x.outcome === "ok").flatMap(sendsOf)
  const unseen = acknowledged.filter((send) => !calls.flatMap(pollsOf).some((poll) => isSame(poll, send)))
  if (unseen.some(({ key }) => all.some((x) => isFinalAndEmpty(x, key, all)))) return "illegal"
  const isEachAnswered = all.every(({ op }) => op === "crash" || all.some((x) => x.op === op && x.outcome === "ok"))
  return acknowledged.length > 0 && unseen.length === 0 && isEachAnswered ? "ok" : "unknown"
}
