/** One step of one server of a starter, as seen from inside: its input, its states, its effects and its methods. */

export type Entry = readonly [term: number, value: number | null]
export type Position = readonly [index: number, term: number]

/** The messages of the starter's `raft.ts`. */
export type Message =
  & { readonly from: number; readonly term: number }
  & (
    | { readonly type: "RequestVote"; readonly last: Position }
    | { readonly type: "Vote"; readonly granted: boolean }
    | {
      readonly type: "AppendEntries"
      readonly prev: Position
      readonly entries: ReadonlyArray<Entry>
      readonly commit: number
    }
    | { readonly type: "InstallSnapshot"; readonly snapshot: Position; readonly sum: number }
    | { readonly type: "Appended"; readonly match: number }
    | { readonly type: "Rejected"; readonly next: number }
  )

export type MessageOf<Type extends Message["type"]> = Extract<Message, { readonly type: Type }>

/** The public members of `Raft`. */
export interface View {
  readonly role: string
  readonly term: number
  readonly vote: number | null
  readonly snapshot: Position
  readonly log: ReadonlyArray<Entry>
  readonly commit: number
  readonly sum: number
}

/** An instance of the student's class. */
export type Instance = View & Readonly<Record<string, unknown>>

/** One call of a method of the student's class. */
export interface Call {
  readonly name: string
  readonly args: ReadonlyArray<unknown>
  readonly parent: Call | undefined
  /** The position of its step in the run. */
  readonly at: number
  /** Whether the method's body is still the starter's placeholder. */
  readonly isUnwritten: boolean
  result?: unknown
}

export interface Sending<Body extends Message = Message> {
  readonly to: number
  readonly message: Body
  readonly call: Call
  readonly turn: Turn
}

/** `timer` stands for all private numbers, because a timer may have any name. */
export type Field = keyof View | "timer"

/** What the tracer records in a step. */
export interface Trace {
  readonly calls: Array<Call>
  /** The last call that has changed each field. */
  readonly changers: Partial<Record<Field, Call>>
  readonly sent: Array<Omit<Sending, "turn">>
  readonly applied: Array<{ readonly index: number; readonly value: number | null; readonly call: Call }>
  readonly acked: Array<{ readonly value: number; readonly call: Call }>
  /** The last calls of `host.random` and of `Math.random`, and the call that has thrown. */
  drawer?: Call | undefined
  unseeded?: Call | undefined
  thrower?: Call | undefined
}

export interface Turn extends Trace {
  readonly at: number
  readonly id: number
  readonly op: string
  /** The time of a tick, and otherwise 0. */
  readonly ms: number
  readonly proposed: number | undefined
  /** The delivered message, and the step that has sent it. */
  readonly input: Message | undefined
  readonly origin: Sending | undefined
  readonly before: View
  readonly after: View
  /** Whether a reply that the server must ignore has changed one of its fields. */
  readonly isMisled: boolean
  /** Whether a proposal has added an item to a private member. */
  readonly remembers: boolean
}

export const lastIndexOf = ({ log, snapshot }: View): number => snapshot[0] + log.length

export const entryAt = ({ log, snapshot }: View, index: number): Entry | undefined => log[index - snapshot[0] - 1]

export const termAt = (view: View, index: number): number | undefined =>
  index === view.snapshot[0] ? view.snapshot[1] : entryAt(view, index)?.[0]

export const lastOf = (view: View): Position => [lastIndexOf(view), termAt(view, lastIndexOf(view))!]

export const holds = (view: View, [index, term]: Position): boolean =>
  term !== undefined && termAt(view, index) === term

export const isSame = (one: Entry | undefined, other: Entry | undefined): boolean =>
  one?.[0] === other?.[0] && one?.[1] === other?.[1]

/** The first index above both snapshots at which two logs differ. */
export const differenceOf = (one: View, other: View): number | undefined => {
  if (one.log === other.log && one.snapshot === other.snapshot) return undefined
  const end = Math.max(lastIndexOf(one), lastIndexOf(other))
  for (let index = Math.max(one.snapshot[0], other.snapshot[0]) + 1; index <= end; index++) {
    if (!isSame(entryAt(one, index), entryAt(other, index))) return index
  }
  return undefined
}

/** A position as the run's messages show it. */
export const shown = (position: Position): string => `${position[0]}/${position[1]}`

export const sentOf = <Type extends Message["type"]>(
  { sent }: Turn,
  type: Type
): Omit<Sending<MessageOf<Type>>, "turn"> | undefined =>
  sent.find(({ message }) => message.type === type) as Omit<Sending<MessageOf<Type>>, "turn"> | undefined

export const isReplication = (
  message: Message | undefined
): message is MessageOf<"AppendEntries" | "InstallSnapshot"> =>
  message?.type === "AppendEntries" || message?.type === "InstallSnapshot"

/** Whether the step delivers a request from the leader of the server's term, or of a later one. */
export const hearsLeader = ({ before, input }: Turn): boolean => isReplication(input) && input.term >= before.term

export const campaigns = ({ after, before, op }: Turn): boolean =>
  op === "tick" && (after.term !== before.term || after.role === "candidate" && before.role !== "candidate")

export const wins = ({ after, before }: Turn): boolean => after.role === "leader" && before.role !== "leader"
