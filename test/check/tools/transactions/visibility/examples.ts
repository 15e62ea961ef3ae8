// Small histories at the borders of the levels from read committed to causal consistency.
import type { Level } from "../../../../../check/tools/transactions/history/levels.ts"

export interface Example {
  readonly title: string
  /** In the notation of `fromProcesses`. */
  readonly history: string
  /** The weakest violated levels, up to causal consistency. */
  readonly violates: ReadonlyArray<Level>
  /** The anomaly at the first of those levels. */
  readonly anomaly?: string
  /** A repeated value may leave a level undecided that holds. */
  readonly mayBeUnknown?: boolean
}

export const examples: ReadonlyArray<Example> = [
  {
    title: "a reader sees one write of a transaction, and then misses the other",
    history: "p0: w x 1, w y 1 | p1: r y 1, r x nil",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "a read goes back to nil",
    history: "p0: w x 1 | p1: r x 1, r x nil",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "a reader returns to a value that it had left",
    history: "p0: w x 1 | p1: w x 2 | p2: r x 1, r x 2, r x 1",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "a read goes back to the value that was read and overwritten",
    history: "p0: w x 1 | p1: r x 1, w x 2 | p2: r x 2, r x 1",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "two readers see two writes in opposite orders",
    history: "p0: w x 1 | p1: w x 2 | p2: r x 1, r x 2 | p3: r x 2, r x 1",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "the third read is the old one",
    history: "p0: w x 1, w y 1 | p1: r x nil, r y 1, r x nil",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "three readers order three writers in a circle",
    history:
      "p0: w x 1, w a 1 | p1: w y 2, w b 2, w x 2 | p2: w z 3, w y 3 | p3: r a 1, r x 2 | p4: r b 2, r y 3 | p5: w z 6, w a 6 | p6: r z 3, r z 6 | p7: r a 6, r a 1",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "a read goes back in the writer's session",
    history: "p0: w x 1 | p0: w x 2 | p1: r x 2, r x 1",
    violates: ["strong-session-monotonic-atomic-view", "strong-read-committed", "read-atomic"],
    anomaly: "non-monotonic-read-process"
  },
  {
    title: "a read goes back in real time",
    history: "p0 0-1: w x 1 | p1 2-3: w x 2 | p2 0-9: r x 2, r x 1",
    violates: ["strong-monotonic-atomic-view", "read-atomic"],
    anomaly: "non-monotonic-read-realtime"
  },
  {
    title: "a reader misses one write of a transaction, and then sees the other",
    history: "p0: w x 1, w y 1 | p1: r x nil, r y 1",
    violates: ["read-atomic"],
    anomaly: "fractured-read"
  },
  {
    title: "a reader mixes the writes of two transactions",
    history: "p0: w x 1, w y 1 | p1: w x 2, w y 2 | p2: r x 1, r y 2",
    violates: ["read-atomic"],
    anomaly: "fractured-read"
  },
  {
    title: "a non-repeatable read",
    history: "p0: w x 1 | p1: r x nil, r x 1",
    violates: ["read-atomic"],
    anomaly: "internal"
  },
  {
    title: "a non-repeatable read of two writes",
    history: "p0: w x 1 | p1: w x 2 | p2: r x 1, r x 2",
    violates: ["read-atomic"],
    anomaly: "internal"
  },
  {
    title: "a read before an own write is still fractured",
    history: "p0: w x 1, w y 1 | p1: r x nil, w x 2, r y 1",
    violates: ["read-atomic"],
    anomaly: "fractured-read"
  },
  {
    title: "two readers are wrong only together",
    history: "p0: w x 1, w y 1 | p1: w x 2, w z 2 | p2: r x 2, r y 1 | p3: r x 1, r z 2",
    violates: ["read-atomic"],
    anomaly: "fractured-read"
  },
  {
    title: "a client misses its own commit",
    history: "p0: w x 1 | p0: r x nil | p1: r x 1",
    violates: ["strong-session-read-atomic"],
    anomaly: "fractured-read-process"
  },
  {
    title: "a client misses its commit before last",
    history: "p0: w x 1 | p0: w y 1 | p0: r x nil | p1: r x 1",
    violates: ["strong-session-read-atomic"],
    anomaly: "fractured-read-process"
  },
  {
    title: "a client reads what it has overwritten",
    history: "p0: w x 1 | p0: w x 2 | p0: r x 1",
    violates: ["strong-session-read-atomic"],
    anomaly: "fractured-read-process"
  },
  {
    title: "an abort does not end a session",
    history: "p0: w x 1 | p0: aborted w x 2 | p0: r x nil | p1: r x 1",
    violates: ["strong-session-read-atomic"],
    anomaly: "fractured-read-process"
  },
  {
    title: "a stale read in real time",
    history: "p0 0-1: w x 1 | p1 2-3: r x nil | p2 4-5: r x 1",
    violates: ["strong-read-atomic"],
    anomaly: "fractured-read-realtime"
  },
  {
    title: "a stale read of an older write in real time",
    history: "p0 0-1: w x 1 | p1 2-3: w x 2 | p2 4-5: r x 1",
    violates: ["strong-read-atomic"],
    anomaly: "fractured-read-realtime"
  },
  {
    title: "two later readers disagree on the last of two writes",
    history: "p0 0-3: w x 1 | p1 1-2: w x 2 | p2 4-7: r x 1 | p3 5-6: r x 2",
    violates: ["strong-read-atomic"],
    anomaly: "fractured-read-realtime"
  },
  {
    title: "a reply is visible without its question",
    history: "p0: w q 1 | p1: r q 1, w a 1 | p2: r a 1, r q nil",
    violates: ["causal-cerone"],
    anomaly: "causality-violation"
  },
  {
    title: "the question is read first",
    history: "p0: w q 1 | p1: r q 1, w a 1 | p2: r q nil, r a 1",
    violates: ["causal-cerone"],
    anomaly: "causality-violation"
  },
  {
    title: "a chain of three causes",
    history: "p0: w x 1 | p1: r x 1, w y 1 | p2: r y 1, w z 1 | p3: r z 1, r x nil",
    violates: ["causal-cerone"],
    anomaly: "causality-violation"
  },
  {
    title: "a cause that overwrote the value",
    history: "p0: w x 1 | p1: r x 1, w x 2 | p2: r x 2, w y 1 | p3: r y 1, r x 1",
    violates: ["causal-cerone"],
    anomaly: "causality-violation"
  },
  {
    title: "a client's reads go back to nil",
    history: "p0: w x 1 | p1: r x 1 | p1: r x nil",
    violates: ["causal", "strong-read-atomic"],
    anomaly: "causality-violation-process"
  },
  {
    title: "a client's reads go back in a session",
    history: "p0: w x 1 | p0: w x 2 | p1: r x 2 | p1: r x 1",
    violates: ["causal", "strong-read-committed"],
    anomaly: "causality-violation-process"
  },
  {
    title: "a client's second write without its first",
    history: "p0: w x 1 | p0: w y 1 | p1: r y 1, r x nil",
    violates: ["causal", "strong-read-committed"],
    anomaly: "causality-violation-process"
  },
  {
    title: "a write follows a read of an earlier transaction",
    history: "p0: w x 1 | p1: r x 1 | p1: w y 1 | p2: r y 1, r x nil",
    violates: ["causal", "strong-read-committed"],
    anomaly: "causality-violation-process"
  },
  {
    title: "two clients never agree on the last write",
    history: "p0: w x 1 | p1: w x 2 | p0: r x 2 | p1: r x 1",
    violates: ["strong-session-read-atomic"],
    anomaly: "fractured-read-process"
  },
  {
    title: "two observers never agree on the last write",
    history: "p0: w x 1 | p1: w x 2 | p2: r x 1 | p2: r x 2 | p3: r x 2 | p3: r x 1",
    violates: ["causal", "strong-read-atomic"],
    anomaly: "causality-violation-process"
  },
  {
    title: "a later reader misses what an earlier one saw",
    history: "p0 0-9: w x 1 | p1 1-2: r x 1 | p2 3-4: r x nil",
    violates: ["strong-causal"],
    anomaly: "causality-violation-realtime"
  },
  { title: "a long fork", history: "p0: w x 1 | p1: w y 1 | p2: r x 1, r y nil | p3: r x nil, r y 1", violates: [] },
  { title: "a lost update", history: "p0: r x nil, w x 1 | p1: r x nil, w x 2 | p2: r x 1", violates: [] },
  { title: "a write skew", history: "p0: r x nil, w y 1 | p1: r y nil, w x 1 | p2: r x 1, r y 1", violates: [] },
  { title: "the other half was overwritten", history: "p0: w x 1, w y 1 | p1: w x 2 | p2: r y 1, r x 2", violates: [] },
  {
    title: "the last write in the file is the first to commit",
    history: "p0: w x 1 | p1: w x 2, w y 2 | p2: r y 2, r x 1",
    violates: []
  },
  { title: "an own write hides the other half", history: "p0: w x 1, w y 1 | p1: w x 2, r y 1, r x 2", violates: [] },
  { title: "a read, an own write, and a read of it", history: "p0: w x 1 | p1: r x 1, w x 2, r x 2", violates: [] },
  {
    title: "an inferred order is not a cause",
    history: "p0: w x 1, w y 1, w z 1 | p1: w x 2 | p2: r y 1, r x 2 | p3: r x 2, r z nil",
    violates: []
  },
  {
    title: "a client's write loses against a concurrent one",
    history: "p0: w x 1 | p1: w x 2 | p0: r x 2",
    violates: []
  },
  {
    title: "a client need not see its write of unknown outcome",
    history: "p0: open w x 1 | p0: r x nil | p1 0-900: r x 1",
    violates: []
  },
  {
    title: "a client's later write does not show its unknown one",
    history: "p0: open w x 1 | p0: w y 1 | p1 0-900: r y 1, r x nil | p2 0-901: r x 1",
    violates: []
  },
  {
    title: "an unknown outcome that nobody saw",
    history: "p0: open w x 1, w y 1 | p1: w z 1 | p2: r z 1, r x nil, r y nil",
    violates: []
  },
  {
    title: "what an aborted transaction read is no cause",
    history: "p0 0-900: w x 1 | p1: aborted r x 1 | p1: r x nil | p2 0-901: r x 1",
    violates: []
  },
  {
    title: "an aborted reader saw half",
    history: "p0: w x 1, w y 1 | p1: aborted r y 1, r x nil | p2: r x 1",
    violates: []
  },
  {
    title: "half of a transaction of unknown outcome",
    history: "p0: open w x 1, w y 1 | p1: r y 1, r x nil",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "an unknown outcome passes on its client's past",
    history: "p0: w x 1 | p0: open w y 1 | p1: r y 1, r x nil",
    violates: ["causal", "strong-read-committed"],
    anomaly: "causality-violation-process"
  },
  {
    title: "an aborted read",
    history: "p0: aborted w x 1 | p1: r x 1 | p2: w x 2",
    violates: ["read-committed"],
    anomaly: "G1a"
  },
  {
    title: "an intermediate read",
    history: "p0: w x 1, w x 2 | p1: r x 1",
    violates: ["read-committed"],
    anomaly: "G1b"
  },
  {
    title: "two transactions read from each other",
    history: "p0: w x 1, r y 1 | p1: w y 1, r x 1",
    violates: ["read-committed"],
    anomaly: "G1c"
  },
  {
    title: "a missed own write",
    history: "p0: w x 1 | p1: w x 2, r x 1",
    violates: ["read-committed"],
    anomaly: "internal"
  },
  {
    title: "lists: a reader sees one write of a transaction, and then misses the other",
    history: "p0: append x 1, append y 1 | p1: r y [1], r x []",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "lists: a reader misses one write of a transaction, and then sees the other",
    history: "p0: append x 1, append y 1 | p1: r x [], r y [1]",
    violates: ["read-atomic"],
    anomaly: "fractured-read"
  },
  {
    title: "lists: a list shrinks",
    history: "p0: append x 1 | p1: append x 2 | p2: r x [1 2], r x [1]",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "lists: a list grows",
    history: "p0: append x 1 | p1: append x 2 | p2: r x [1], r x [1 2]",
    violates: ["read-atomic"],
    anomaly: "internal"
  },
  {
    title: "lists: an element in the middle is observed too",
    history: "p0: append x 1, append y 1 | p1: append x 2 | p2: r x [1 2], r y []",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "lists: a read after an own append observes the others",
    history: "p0: append x 1, append y 1 | p1: append x 2, r x [1 2], r y []",
    violates: ["monotonic-atomic-view"],
    anomaly: "non-monotonic-read"
  },
  {
    title: "lists: an element appears under an own append",
    history: "p0: append x 1 | p1: r x [], append x 2, r x [1 2]",
    violates: ["read-atomic"],
    anomaly: "internal"
  },
  {
    title: "lists: a cause in the middle of a list",
    history: "p0: append q 1 | p1: r q [1], append x 1 | p2: append x 2 | p3: r x [1 2], r q []",
    violates: ["causal-cerone"],
    anomaly: "causality-violation"
  },
  {
    title: "lists: a client misses its own append",
    history: "p0: append x 1 | p1: append x 2 | p1: r x [1] | p2: r x [1 2]",
    violates: ["strong-session-read-atomic"],
    anomaly: "fractured-read-process"
  },
  {
    title: "lists: a client's list shrinks",
    history: "p0: append x 1 | p1: append x 2 | p2: r x [1 2] | p2: r x [1]",
    violates: ["causal", "strong-read-atomic"],
    anomaly: "causality-violation-process"
  },
  {
    title: "lists: merged appends have no single order",
    history: "p0: append x 1 | p1: append x 2 | p2: r x [1] | p3: r x [2] | p4: r x [1 2]",
    violates: ["read-committed"],
    anomaly: "incompatible-order"
  },
  {
    title: "lists: an append does not observe the list",
    history: "p0: append x 1, append y 1 | p1: append x 2, r y [] | p2: r x [1 2]",
    violates: []
  },
  {
    title: "lists: the order of appends is not a cause",
    history: "p0: append x 1, append y 1 | p1: append x 2, append z 1 | p2: r z [1], r y [] | p3: r x [1 2]",
    violates: []
  },
  {
    title: "lists: two appends after the same read",
    history: "p0: r x [], append x 1 | p1: r x [], append x 2 | p2: r x [1 2]",
    violates: []
  },
  {
    title: "lists: a long fork",
    history: "p0: append x 1 | p1: append y 1 | p2: r x [1], r y [] | p3: r x [], r y [1]",
    violates: []
  },
  {
    title: "a retry writes less than its aborted attempt",
    history: "p0: aborted w x 1, w y 1 | p0: w x 1 | p1 0-900: r x 1, r y nil",
    violates: []
  },
  {
    title: "a repeated value with a strict order",
    history: "p0 0-1: w x 1, w y 1 | p1 2-3: w y 2 | p2 4-5: w x 1 | p3 6-7: r x 1, r y 2",
    violates: []
  },
  {
    title: "a repeated value whose second writer fits",
    history: "p0: w x 1, w y 1 | p1: w x 1 | p2: r x 1, r y nil | p3: r a nil, w b 1 | p4: r b nil, w a 1",
    violates: [],
    mayBeUnknown: true
  },
  {
    title: "half of a transaction beside a repeated value",
    history: "p0: w x 1, w y 1 | p1: r y 1, r x nil | p2: w z 1 | p3: w z 1 | p4: r z 1",
    violates: ["monotonic-atomic-view"],
    mayBeUnknown: true
  }
]
