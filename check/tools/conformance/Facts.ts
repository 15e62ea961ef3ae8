/**
 * The known facts about all servers. Facts only accumulate, so a line that is allowed once stays allowed, and the files
 * of several servers need neither clocks nor a common order.
 */
import type { Index, Term } from "../../../src/raft/Server.ts"
import { empty } from "./Observation.ts"
import type { Id, Log, Observation } from "./Observation.ts"

/** Of a term. */
export interface Leader {
  readonly id: Id
  /** Its log when it campaigned, or on its first line if it already leads there. */
  readonly base: Log
  /** Its log, as far as lines show it. */
  readonly log: Log
  /** It may have sent more, which no line of its own shows. */
  readonly more: boolean
  /** The line that shows it. */
  readonly look: Observation
}

/** A server at one line, and at its next, where its term or its vote is another. */
export interface Move {
  readonly before: Observation
  readonly after: Observation
}

export interface Committed {
  readonly log: Log
  /** The latest term in which it may have been committed: leaders of later terms have it. */
  readonly by: Term
  readonly look: Observation | undefined
}

/** An entry's term where that can't be known: it equals any. */
export const unknown = -1

/** The term of an entry that a log lacks; also "in no term". */
export const absent = -2

/** What is known of a run before its lines are judged. */
export interface Setting {
  /** Servers that are named and have no lines. */
  readonly silent?: ReadonlySet<Id>
  /** The bootstrap entries, which no leader has made: the last one of each term, in ascending order. */
  readonly bootstrap?: ReadonlyArray<Log>
  /** The members, if they are known and never change. */
  readonly members?: Observation["members"]
}

export class Facts {
  /** Of all servers. */
  readonly servers: ReadonlyArray<Id>
  /** Those that are named, and have no lines: they may have done anything. */
  readonly silent: ReadonlySet<Id>
  readonly bootstrap: ReadonlyArray<Log>
  /** A leader that no line shows needs a majority of each of these groups. */
  readonly members: Observation["members"]
  /** Each server's first line. What the server did before that line is unknown. */
  readonly first = new Map<Id, Observation>()
  /** The latest term of a first line. */
  past: Term = 0
  readonly seen = new Map<Id, Observation>()
  readonly leaders = new Map<Term, Leader>()
  /** The latest term in which somebody has led; never too small. */
  newest: Term = 0
  /** Of each server, in the order of its terms. */
  readonly moves = new Map<Id, Array<Move>>()
  /** By term and voter: whom it voted for. */
  readonly votes = new Map<Term, Map<Id, Id>>()
  /** By term and server: how far it may have acknowledged entries of the term, in that term. */
  readonly held = new Map<Term, Map<Id, Index>>()
  /** By server: the logs that it has truncated, and that its disk may still have. */
  readonly truncated = new Map<Id, ReadonlyArray<Log>>()
  /** What entries hold, by index and term. */
  readonly values = new Map<string, { readonly value: string; readonly look: Observation }>()
  /** Entries that change the members, and aren't known to be committed. */
  readonly changes = new Map<string, Log>()
  /** What a leader has committed, and the line that shows it. */
  committed: Committed = { log: empty, by: 0, look: undefined }
  #undo: Array<() => void> = []

  constructor(servers: ReadonlyArray<Id>, { bootstrap = [], members = [], silent = new Set() }: Setting = {}) {
    this.servers = servers
    this.silent = silent
    this.bootstrap = bootstrap
    this.members = members
  }

  learn<K, V>(facts: Map<K, V>, key: K, value: V): void {
    const before = facts.get(key)
    this.#undo.push(() => before === undefined ? facts.delete(key) : facts.set(key, before))
    facts.set(key, value)
  }

  #forget<K, V>(facts: Map<K, V>, key: K): void {
    const before = facts.get(key)!
    this.#undo.push(() => facts.set(key, before))
    facts.delete(key)
  }

  /** The same of facts by term. */
  learnIn<V>(facts: Map<Term, Map<Id, V>>, term: Term, id: Id, value: V): void {
    let inTerm = facts.get(term)
    if (inTerm === undefined) facts.set(term, inTerm = new Map())
    this.learn(inTerm, id, value)
  }

  learnLeader(term: Term, leader: Leader): void {
    this.newest = Math.max(this.newest, term)
    this.learn(this.leaders, term, leader)
  }

  commit(committed: Committed): void {
    const before = this.committed
    this.#undo.push(() => this.committed = before)
    this.committed = committed
    // Changes of the members that are committed forbid nothing.
    for (const [key, [index]] of this.changes) if (index <= committed.log[0]) this.#forget(this.changes, key)
  }

  learnMove(id: Id, move: Move): void {
    const moves = this.moves.get(id)
    if (moves === undefined) this.moves.set(id, [move])
    else moves.push(move)
    this.#undo.push(() => this.moves.get(id)!.pop())
  }

  /** Does what learns of a line; none of it is known if that ends with a reason against the line. */
  attempt<A>(take: () => A | undefined): A | undefined {
    this.#undo = []
    const reason = take()
    if (reason !== undefined) this.takeBack()
    return reason
  }

  /** Forgets what the latest attempt has learned. */
  takeBack(): void {
    for (const undo of this.#undo.reverse()) undo()
    this.#undo = []
  }
}
