/**
 * Mistakes in the linearizability checker: of what all share, of each procedure the condition that it rests on, and of
 * the search each of its reductions. A comparison with brute force on random histories must notice (Negatives.ts).
 */
import type { Edit, Watcher } from "./mutants/Mutant.ts"

/** `edits`: file below check/tools/linearizability, what to replace, and by what. */
const mistake = (
  id: string,
  title: string,
  noticedBy: string,
  edits: ReadonlyArray<readonly [file: string, from: string, to: string]>,
  scope: Watcher["scope"] = "deep"
): Watcher => ({
  id,
  title,
  edits: edits.map(([file, from, to]): Edit => ({ file: `check/tools/linearizability/${file}.ts`, from, to })),
  noticedBy: `history: ${noticedBy}`,
  needsTlc: false,
  scope
})

export const linearizabilityWatchers: ReadonlyArray<Watcher> = [
  mistake("W08", "the linearizability checker merges all keys into one", "independent keys", [
    ["history/parts", "if (partition === undefined) return { names: history.keyNames, numbers: history.keys }", "if (partition === undefined) return { names: history.keyNames.slice(0, 1), numbers: history.keys.map(() => 0) }"]
  ], "check"),
  mistake("W20", "an operation that returns at the instant of another's call is ordered before it", "random, register", [
    ["history/parts", "sorted[r]! < call;", "sorted[r]! <= call;"]
  ], "check"),
  mistake("W21", "operations that are known to have taken effect may be omitted", "random, register", [
    ["history/parts", "    if (time === UNKNOWN) continue\n", "    if (time >= APPLIED) continue\n"],
    ["history/parts", "if (time === UNKNOWN) returns[i] = OPEN", "if (time >= APPLIED) returns[i] = OPEN"]
  ]),
  mistake("W22", "queues: dequeues of unknown outcome never remove an element", "random, queue", [
    ["procedures/fifo", "left.slice(0, open.length)", "left.slice(0, 0)"]
  ]),
  mistake("W23", "queues: dequeues of unknown outcome remove the newest elements", "random, queue", [
    ["procedures/fifo", "left.sort((x, y) => returns[enqueues[x]!]! - returns[enqueues[y]!]!)", "left.sort((x, y) => returns[enqueues[y]!]! - returns[enqueues[x]!]!)"]
  ]),
  mistake("W24", "queues: a dequeue that finds the queue empty is not checked", "random, queue", [
    ["procedures/fifo", "if (isInside && returns[i]! < to[s]!) return", "if (returns[i]! < 0) return"]
  ]),
  mistake("W25", "queues: only the order of enqueues is checked", "random, queue", [
    ["procedures/fifo", "if (nextDr < byDr.length && dr[byDr[nextDr]!]! < dc[e]!)", "if (nextDr < 0)"]
  ], "check"),
  mistake("W26", "queues: duplicate values are treated as one element", "random, queue", [
    ["procedures/fifo", "      if (stamps[value] === stamp) return undefined\n", ""]
  ]),
  mistake("W27", "queues: an arbitrary candidate is chosen as the next element", "random, queue", [
    ["procedures/fifo", "    const e = candidates.pop()\n", "    let e = candidates.pop()\n    if (candidates.size > 0 && dc[candidates.top]! < (dr[byDr[nextDr]!] ?? OPEN)) { const other = candidates.pop(); candidates.push(e); e = other }\n"]
  ]),
  mistake("W30", "mutexes: acquires are ordered by call time instead of deadline", "random, mutex", [
    ["procedures/holders", "new Heap(returns))\n  const releases", "new Heap(calls))\n  const releases"]
  ], "check"),
  mistake("W31", "mutexes: releases of unknown outcome are omitted", "random, mutex", [
    ["procedures/holders", "      releases[h]!.push(event)\n", "      if (returns[event] !== OPEN) releases[h]!.push(event)\n"]
  ]),
  mistake("W32", "registers: every cell is treated as a lock", "random, register", [
    ["procedures/holders", "  if ((kinds & ~applicable) !== 0) return undefined\n", ""]
  ]),
  mistake("W33", "sets: an element appears with its last add instead of its first", "random, set", [
    ["procedures/growOnly", "          if (elements.called[element] === NONE) elements.called[element] = i\n", "          elements.called[element] = i\n"]
  ]),
  mistake("W34", "sets: the order of reads is not checked", "random, set", [
    ["procedures/growOnly", "if (known < size) return illegal(", "if (known < 0) return illegal("]
  ]),
  mistake("W35", "sets: a read that misses an element is ignored", "random, set", [
    ["procedures/growOnly", "if (missed !== NONE && calls[missed]! > time) {", "if (missed < NONE) {"]
  ], "check"),
  mistake("W36", "sets: removals of unknown outcome never take effect", "random, set", [
    ["procedures/growOnly", "const isLeftOut = kinds.includes(Says.REMOVES)", "const isLeftOut = false"]
  ]),
  mistake("W37", "sets: all elements are treated as equal", "random, set", [
    ["procedures/elementwise", "      elements[i] = numbers[value]!\n", "      elements[i] = 0\n"]
  ]),
  mistake("W38", "sets: reads of the whole set are ignored", "random, set", [
    ["procedures/elementwise", "      if (ops[rows[i]!] === read && answered[i] === 1) return undefined\n", ""]
  ]),
  mistake("W40", "counters: adds are ordered by call time instead of return time", "random, counter", [
    ["procedures/counting", "new Heap(returns)", "new Heap(calls)"]
  ]),
  mistake("W41", "counters: all increments are treated as equal", "random, counter", [
    ["procedures/counting", "      if (unit !== 0 && increment !== unit) return undefined\n", ""]
  ]),
  mistake("W42", "counters: an add that returns a value may take effect before its call", "random, counter", [
    ["procedures/counting", "maker === NONE ? anywhere.size === 0 : isCalled[maker] === 0", "maker === NONE && anywhere.size === 0"]
  ]),
  mistake("W43", "counters: a stale read is accepted", "random, counter", [
    ["procedures/counting", "sees[i] === NONE || sees[i] === count", "sees[i] === NONE || sees[i]! <= count"]
  ]),
  mistake("W44", "locks: a failed heuristic is reported as a violation", "random, lock", [
    ["procedures/holders", `return isGuess ? undefined : { verdict: "illegal" }`, `return { verdict: "illegal" }`]
  ], "check"),
  mistake("W45", "locks: an acquire does not let other holders release first", "random, lock", [
    ["procedures/holders", "    letOthers(h)\n    return acquire(h)\n", "    return acquire(h)\n"]
  ]),
  mistake("W46", "locks with tokens: orders that use operations of unknown outcome are not searched", "random, fenced-lock", [
    ["procedures/fencing", `return isCertain ? { verdict: "illegal" } : undefined`, `return { verdict: "illegal" }`]
  ]),
  mistake("W47", "locks with tokens: acquires are not sorted by token", "random, fenced-lock", [
    ["procedures/fencing", "    acquires.sort((x, y) => token(x) - token(y))\n", ""]
  ]),
  mistake("W50", "shard controller: a query of an old configuration is treated as a query of the latest", "random, shard", [
    ["procedures/numbered", "isExact[i] = num === wanted[row] ? 0 : 1", "isExact[i] = 1"]
  ]),
  mistake("W51", "shard controller: the cache key omits the pending changes", "random, shard", [
    ["procedures/numbered", "    return openCount + 2\n", "    return 2\n"]
  ], "check"),
  mistake("W52", "shard controller: the pruning bound is off by one", "random, shard", [
    ["procedures/numbered", "if (left >= distance) continue", "if (left + 1 >= distance) continue"]
  ]),
  mistake("W53", "shard controller: a group that has left cannot rejoin", "a group that rejoins", [
    ["procedures/numbered", `!isAmong(from.gids, gid) && !this.#named("join", gid).some(isLeft)`, "!isAmong(from.gids, gid)"]
  ]),
  mistake("W55", "shard controller: a leave of an absent group never rebalances", "a leave that only rebalances", [
    ["procedures/numbered", "? op : String(kind)", `? "idle" : String(kind)`]
  ]),
  mistake("W54", "shard controller: the search abandons a state that still has changes left", "random, shard", [
    ["procedures/numbered", "    if (left >= distance) continue", "    if (left >= distance || left > 0) continue"]
  ]),
  mistake("W60", "search: a failed compare-and-swap is accepted at any value", "random, cas", [
    ["procedures/search", "k === Kind.READ ? a[i] === state : k === Kind.NOT && a[i] !== state", "k === Kind.READ ? a[i] === state : k === Kind.NOT"]
  ]),
  mistake("W61", "search: values that a failed compare-and-swap must avoid are treated as unobserved", "random, cas", [
    ["procedures/simplify", "avoids = (kinds & ((1 << Kind.NOT) | (1 << Kind.CHANGE))) !== 0", "avoids = false"]
  ]),
  mistake("W62", "search: of equivalent operations, the one that returns last is tried", "random, cas", [
    ["procedures/search", "if (other === NONE || returns[i]! < returns[other]!) bestOfClass[c] = i", "if (other === NONE || returns[i]! > returns[other]!) bestOfClass[c] = i"]
  ], "check"),
  mistake("W63", "search: hidden and visible appends are treated as equivalent", "hidden and visible appends", [
    ["procedures/search", "(kind[i] === Kind.APPEND ? hidden[i]! : 0)", "0"]
  ]),
  mistake("W64", "search: a write also hides swaps", "random, cas", [
    ["procedures/search", "if (kind[i] === Kind.APPEND || (kind[i] === Kind.WRITE &&", "if (kind[i] === Kind.APPEND || kind[i] === Kind.SWAP || (kind[i] === Kind.WRITE &&"]
  ]),
  mistake("W65", "search: every written value must be observed at once", "random, cas", [
    ["procedures/search", "needsUse = returns[choice] === OPEN || (k === Kind.WRITE && choice !== blocking)", "needsUse = true"]
  ]),
  mistake("W66", "search: a value that is still needed is never overwritten, even if it can be written again", "random, register", [
    ["procedures/search", "grown === undefined && makers[state] === 0 && needed[state]! >", "grown === undefined && needed[state]! >"]
  ]),
  mistake("W67", "search: the lookahead follows only one swap", "random, cas", [
    ["procedures/search", "      isMore = true\n", "      isMore = false\n"]
  ]),
  mistake("W68", "search: the cache key omits the hidden operations", "random, kv", [
    ["procedures/search", "      if (hidden[i] === 1) key[word + words]! |= 1 << slot\n", ""]
  ]),
  mistake("W69", "search: an append is tried only at a value that a failed compare-and-swap must avoid", "an append in time", [
    ["procedures/search", "isAvoided(state) || (avoids && k === Kind.APPEND)", "isAvoided(state)"]
  ]),
  mistake("W70", "search: the cache key omits the operations of unknown outcome that were used", "unknown appends", [
    ["procedures/search", "      key[length++] = used\n", "      key[length++] = 0\n"]
  ]),
  mistake("W72", "search: an append to an unobserved value is never considered necessary", "random, kv", [
    ["procedures/search", "if (k === Kind.APPEND && state === DEAD && hidden[i] === 1) return Infinity", "if (k === Kind.APPEND && state === DEAD) return Infinity"]
  ]),
  mistake("W73", "search: prefixes of strings are compared by length only", "random, kv", [
    ["procedures/strings", "const name = length * sorted.length + from", "const name = length"]
  ]),
  mistake("W74", "search: the range of strings with a common prefix is not narrowed from below", "random, kv", [
    ["procedures/strings", "    const from = boundary(piece, beginning, false)", "    const { from } = beginning"]
  ]),
  mistake("W80", "distinct values: two writes of one value are treated as one", "random, register", [
    ["procedures/distinct", "      if (stamps[b[i]!] === stamp) return undefined\n", ""]
  ]),
  mistake("W81", "distinct values: a failed compare-and-swap that does not fit one order is reported as a violation", "random, cas", [
    ["procedures/distinct", "return order === undefined ? undefined :", `return order === undefined ? { verdict: "illegal" } :`]
  ]),
  mistake("W82", "zones: overlapping zones are accepted", "random, register", [
    ["procedures/zones", "if (fAt < zoneEnd) {", "if (fAt < 0) {"]
  ]),
  mistake("W83", "zones: real-time order inside a block is not checked", "random, register", [
    ["procedures/zones", "          if (returned < sAt) {", "          if (returned < 0) {"]
  ]),
  mistake("W84", "appends: a value that is a prefix of another is treated as unambiguous", "random, kv", [
    ["procedures/appends", "if (sorted[k]!.startsWith(sorted[k - 1]!)) return undefined", "if (sorted[k]! === sorted[k - 1]!) return undefined"]
  ]),
  mistake("W85", "appends: reads may disagree on the order", "random, kv", [
    ["procedures/appends", "if (!texts.startsWith(epoch.longest, value)) {", "if (!texts.startsWith(epoch.longest, value) && length < 2) {"]
  ]),
  mistake("W86", "depth-first search: an operation that keeps the state is treated as a read", "random, automaton", [
    ["procedures/depth", "if (machine.reads(kind)) next = trail.place(i)", "if (kind >= 0) next = trail.place(i)"]
  ]),
  mistake("W87", "depth-first search: the cache key omits which operations are free", "random, automaton", [
    ["procedures/Visited", "2 * rank + isFree[events[rank]!]!", "2 * rank"]
  ]),
  mistake("W88", "depth-first search: a visit covers later ones, whichever operations of unknown outcome it had spent", "random, automaton", [
    ["procedures/Visited", "if (spent.group.spent < spent.count) return false", "if (spent.count < 0) return false"]
  ]),
  mistake("W89", "depth-first search: an operation that must be placed is skipped where it keeps the state", "random, automaton", [
    ["procedures/depth", "(isOptional && to === state)", "to === state"]
  ]),
  mistake("W90", "depth-first search: an operation of unknown outcome is useless if the next one was allowed without it", "random, automaton", [
    ["procedures/depth", "to === this.#machine.next(without, kind)", "NOT_ALLOWED !== this.#machine.next(without, kind)"]
  ]),
  mistake("W91", "depth-first search: an operation of unknown outcome that frees another counts as unused", "random, automaton", [
    ["procedures/depth", "trail.length === length ? before : NONE", "before"]
  ]),
  mistake("W92", "depth-first search: of equal operations, the one that returns last is tried", "random, automaton", [
    ["procedures/depth", "returns[j]! < returns[i]!", "returns[j]! > returns[i]!"]
  ]),
  mistake("W93", "depth-first search: any two consecutive operations of unknown outcome count as a cycle", "random, automaton", [
    ["procedures/depth", "if (on.without === to) return false", "if (on.without !== NONE) return false"]
  ]),
  mistake("W94", "depth-first search: a place counts as refuted although a limited pass left out choices after it", "random, automaton", [
    ["procedures/depth", "      else frame.earlier.isIncomplete = true\n", ""]
  ]),
  mistake("W95", "depth-first search: a limited pass that finds no order refutes the history", "random, automaton", [
    ["procedures/depth", "return this.#nextPass()", "break"]
  ])
]
