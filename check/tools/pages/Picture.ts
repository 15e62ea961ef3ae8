/**
 * What a page shows, as its script gets it: plain data, small enough for 10,000 operations and more. A sheet is one
 * drawing: the operations on one object of a history, or an execution of the protocol. Operations lie in columns, and
 * whatever is said twice is a number in `texts`.
 */

export interface Picture {
  readonly title: string
  /** The terminal's text for the same result, which `page` adds. */
  readonly report?: string
  readonly texts: ReadonlyArray<string>
  /** The highest number in the labels of long values (ValueLabels.ts). */
  readonly labelCount?: number
  readonly operations: Operations
  /** The file's name for each client that is not called by its number. */
  readonly clientNames?: Readonly<Record<number, string | number>>
  /** The clock of `operations`, if there are any. */
  readonly clock?: Clock
  /** What isn't an operation, such as a partition of the network; drawn on the sheets of a history. */
  readonly annotations: ReadonlyArray<Annotation>
  /** Those with something to see come first. */
  readonly sheets: ReadonlyArray<Sheet>
}

/** What the times of operations count, and the time at which the history starts. A `tick` is an unknown unit. */
export interface Clock {
  readonly unit: "event" | "microsecond" | "tick"
  readonly start: number
}

/** Something that was so from one moment to another (`null`: to the end), on the clock of the history. */
export interface Annotation {
  /** The group that it belongs to, which can be hidden: `partition`, `kill`. */
  readonly group: string
  readonly label: string
  readonly from: number
  readonly to: number | null
}

/** How an operation ended. */
export const RETURNED = 0
export const OPEN = 1
export const TOOK_EFFECT = 2
export const HAD_NO_EFFECT = 3

/** Operation `i` is what each column has at `i`. Those of one sheet are neighbours, in the order of their calls. */
export interface Operations {
  readonly clients: ReadonlyArray<number>
  /** Numbers in `texts`: the operation in few words, its name, its value and its output as JSON. */
  readonly labels: ReadonlyArray<number>
  readonly names: ReadonlyArray<number>
  readonly values: ReadonlyArray<number>
  readonly outputs: ReadonlyArray<number>
  readonly calls: ReadonlyArray<number>
  /** 0 where `outcomes` isn't RETURNED. */
  readonly returns: ReadonlyArray<number>
  readonly outcomes: ReadonlyArray<number>
  /** 1: changes no state. */
  readonly reads: ReadonlyArray<number>
  /** The line in the file, from 1; 0: none. */
  readonly lines: ReadonlyArray<number>
  /** The `note` of each operation that has one, as JSON. */
  readonly notes?: Readonly<Record<number, string>>
}

export type Sheet = ObjectSheet | StorySheet | CourseSheet | CircleSheet

/** The operations on one object, `count` of them from number `first` on. */
export interface ObjectSheet {
  readonly kind: "object"
  /** The key. */
  readonly name: string
  readonly verdict: "ok" | "illegal" | "unknown"
  /** The verdict as a sentence, with its reason. */
  readonly headline: string
  /** The line under the name in the list of sheets. A linearizable object has none. */
  readonly reason: string
  readonly first: number
  readonly count: number
  /** So many operations on the object are not in the picture, for want of room. */
  readonly left: number
  readonly core: ReadonlyArray<number>
  /** False where the search for a smaller core reached its limit. */
  readonly isMinimal: boolean
  readonly context: ReadonlyArray<number>
  /** The operation with whose return there was no order any more. */
  readonly blocked: number | null
  /** True if `blocked` is only where the search for that operation reached its limit. */
  readonly isUndetermined?: boolean
  /** How many operations had returned before. */
  readonly before: number
  /** The longest orders that work; of a linearizable object, the one that shows it. */
  readonly orders: ReadonlyArray<Order>
}

/** An order of operations; -1 stands for one that isn't in the picture. */
export interface Order {
  /** It begins with so many operations of the order before it in `Sheet.orders`, and goes on with these. */
  readonly shared: number
  readonly operations: ReadonlyArray<number>
  /** Numbers in `texts`: the states after the last operations of the whole order, as many as are known. */
  readonly states: ReadonlyArray<number>
  readonly next: ReadonlyArray<{ readonly operation: number; readonly why: string }>
}

/** An execution: steps of servers one after the other. */
export interface StorySheet {
  readonly kind: "story"
  readonly name: string
  readonly reason: string
  /** What it shows is its last step, so it opens there; else at the first. */
  readonly isAboutLast: boolean
  /** The step that contradicts the last one, if one does. */
  readonly against?: number
  readonly servers: ReadonlyArray<{ readonly name: string; readonly state: string; readonly role: string }>
  readonly steps: ReadonlyArray<StoryStep>
}

export interface StoryStep {
  /** Position in `servers`. */
  readonly server: number
  readonly label: string
  /** What it changed, in words; "" when nothing. */
  readonly changes: string
  /** The server's state after it, in words, and its role. */
  readonly state: string
  readonly role: string
}

/** What happened in the course of time, in parallel: a lane for each who was there, and bars for what was so on it. */
export interface CourseSheet {
  readonly kind: "course"
  readonly name: string
  readonly reason: string
  /** Milliseconds. */
  readonly duration: number
  readonly lanes: ReadonlyArray<{ readonly name: string; readonly hint: string }>
  readonly bars: ReadonlyArray<CourseBar>
}

export interface CourseBar {
  /** Position in `lanes`. */
  readonly lane: number
  /** Milliseconds. */
  readonly from: number
  readonly to: number
  readonly label: string
  /** Names its colours in the style sheet. */
  readonly look: string
  readonly facts: ReadonlyArray<readonly [name: string, text: string]>
}

/** An operation of a transaction. */
export interface Step {
  /** With its whole key and value. */
  readonly text: string
  /** Three labels, from the longest to the shortest. */
  readonly labels: ReadonlyArray<string>
  readonly isCited: boolean
}

/** Transactions of which each must come before the next, and the last before the first; or some that one read contradicts. */
export interface CircleSheet {
  readonly kind: "circle"
  readonly name: string
  readonly reason: string
  /** The line under the name: how often this kind was found. */
  readonly found: string
  /** Further sentences of the explanation. */
  readonly notes?: ReadonlyArray<string>
  readonly transactions: ReadonlyArray<{
    readonly name: string
    readonly process: number | string
    readonly line: number
    /** Numbers of events; `null`: nobody knows its end. */
    readonly call: number
    readonly return: number | null
    /** The operations as the terminal lists them. */
    readonly summary: string
    readonly operations: ReadonlyArray<Step>
    readonly isRead: boolean
    readonly outcome: "committed" | "aborted" | "unknown"
  }>
  /** Positions in `transactions`, and why one comes before the other. */
  readonly steps: ReadonlyArray<{
    readonly from: number
    readonly to: number
    readonly kind: string
    readonly reason: string
    /** The positions in the `operations` of both transactions that the step joins. An order in time has none. */
    readonly joins?: readonly [from: number, to: number]
  }>
}
