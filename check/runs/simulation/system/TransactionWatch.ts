/**
 * What the proof of atomic commit assumes of coordinators and servers, checked on the requests that reach a log, on its
 * replies and on its states. A coordinator's own state stays unseen: a wrong event or phase shows in its next request.
 *
 * - `OwnSlots`: A slot belongs to one transaction, its session was opened, and all copies of a request are equal.
 * - `OwnSessions`: A session has commands or transactions, and never both.
 * - `OnlyWanted`: `decide` names exactly the shards that were asked to prepare, and all have voted yes. `settle` follows
 *   a `prepare`, and `commit` a record. `forget` follows the commit in every participant. Each goes to its proper shard.
 * - `OneDecision`: Until its record is forgotten, no transaction gets both `commit` and `abort`.
 * - `LedgerFollowsRequests`: An intent or a record appears and disappears only after the request for that.
 * - `Unconditional`: A shard that has replied to `commit` has no intent of that transaction.
 */
import { isDeepStrictEqual } from "node:util"
import * as Table from "../../../../src/kv/Table.ts"
import type { Shard } from "../../../../src/shards/Configs.ts"
import type { TransactionRequest } from "../../../../src/shards/Intents.ts"
import { EmptyLedger, homeOf, slotOf } from "../../../../src/shards/Ledger.ts"
import type { Slot, TransactionId } from "../../../../src/shards/Ledger.ts"
import type { GroupCommand, GroupReply, GroupState } from "../../../../src/shards/Machine.ts"
import type { Reports } from "../shards/ChunkWatch.ts"

type Request = Exclude<TransactionRequest, { readonly type: "convert" }>

/** What has been seen of one transaction. */
class Transaction {
  /** The first copy of each request, by type and shard. */
  readonly #sent = new Map<Request["type"], Map<Shard, Request>>()
  /** The requests that were answered with yes, each as its type and shard. */
  readonly accepted = new Set<string>()
  /** The participants of its record, once the home has had one. */
  recorded: ReadonlyArray<Shard> | undefined
  /** The theorem does not cover it. */
  isExempt = false

  sent(type: Request["type"]): Map<Shard, Request> {
    return this.#sent.getOrInsertComputed(type, () => new Map())
  }
}

const isWanted = (t: Transaction, shard: Shard, request: Request): boolean => {
  const isHome = shard === homeOf(request.id)
  const prepared = [...t.sent("prepare").keys()].sort((a, b) => a - b)
  switch (request.type) {
    case "prepare":
      return shard < homeOf(request.id) && (t.sent("decide").size === 0 || prepared.includes(shard))
    case "decide":
      return isHome && prepared.length > 0 && isDeepStrictEqual(request.participants, prepared)
        && prepared.every((s) => t.accepted.has(`prepare ${s}`))
    case "settle":
      return isHome && prepared.length > 0
    case "commit":
      return t.recorded?.includes(shard) === true
    case "abort":
      // A `prepare` that has timed out may never have reached a log.
      return shard < homeOf(request.id)
    case "forget":
      return isHome && t.recorded?.every((s) => t.accepted.has(`commit ${s}`)) === true
  }
}

export class TransactionWatch {
  readonly #reports: Reports
  readonly #transactions = new Map<TransactionId, Transaction>()
  /** The use of each session that was opened, by shard and id. */
  readonly #sessions = new Map<string, "none" | "commands" | "transactions">()
  /** The transaction of each slot, by shard, session and sequence number. */
  readonly #slots = new Map<string, TransactionId>()

  constructor(reports: Reports) {
    this.#reports = reports
  }

  /** Sees a command for a group's log. */
  asked(command: GroupCommand): void {
    if (command.type === "serve" && command.request.type === "command")
      this.#uses(command.shard, command.request.session, "commands")
    if (command.type !== "transact" || command.request.type === "convert") return
    const { request, shard } = command
    const t = this.#transactionOf(request.id)
    if (t === undefined) return
    const what = `shard ${shard} gets ${request.type} for ${request.id}`
    const first = t.sent(request.type).get(shard)
    if (first !== undefined) return this.#check("OwnSlots", isDeepStrictEqual(first, request), `${what}, changed`)
    if (request.type === "prepare") {
      this.#takes(shard, request.slot, request.id)
      this.#takes(homeOf(request.id), slotOf(request.id), request.id)
    }
    this.#check("OnlyWanted", isWanted(t, shard, request), `${what}, which no coordinator may send there now`)
    t.sent(request.type).set(shard, request)
    // Txn.Unknown: once the record is forgotten, a late recovery may abort what is no longer there.
    if ((request.type !== "commit" && request.type !== "abort") || t.sent("forget").size > 0) return
    this.#check("OneDecision", t.sent("commit").size === 0 || t.sent("abort").size === 0, `${what}, and its opposite`)
  }

  /** Sees a log's reply, and the latest state of the replica that gives it. */
  answered(command: GroupCommand, reply: GroupReply, state: GroupState): void {
    if (command.type === "serve" && reply.status === "OPENED")
      this.#sessions.set(`${command.shard} ${reply.session}`, "none")
    if (command.type !== "transact" || command.request.type === "convert") return
    if (reply.status !== "VOTED" || reply.vote !== "yes") return
    const { request: { id, type }, shard } = command
    this.#transactionOf(id)?.accepted.add(`${type} ${shard}`)
    if (type !== "commit") return
    const { intents } = Table.get(state.shards, shard)?.ledger ?? EmptyLedger
    this.#check("Unconditional", Table.get(intents, id) === undefined, `shard ${shard} keeps ${id} after its commit`)
  }

  /** Sees a state of a group. `before` is the state before the entry; `undefined`: the state is from a snapshot. */
  groupHas(before: GroupState | undefined, after: GroupState): void {
    for (const [shard, content] of Table.changes(before?.shards ?? Table.empty, after.shards)) {
      const [old, now] = [before && Table.get(before.shards, shard)?.ledger, content?.ledger]
      if (now === undefined || now === old) continue
      for (const [id, participants] of Table.changes((old ?? EmptyLedger).records, now.records)) {
        const t = this.#transactionOf(id)
        if (t !== undefined) t.recorded ??= participants
        if (old !== undefined) this.#follows(shard, id, "record", participants ? ["decide"] : ["forget"])
      }
      if (old === undefined) continue
      for (const [id, intent] of Table.changes(old.intents, now.intents))
        this.#follows(shard, id, "intent", intent ? ["prepare"] : ["commit", "abort"])
    }
  }

  /** The theorem does not cover a transaction that a restore cuts in two. */
  restored(): void {
    for (const t of this.#transactions.values()) t.isExempt = true
  }

  /** A probe is about to send this transaction's requests by hand, without a coordinator. */
  exempt(id: TransactionId): void {
    this.#transactionOf(id)!.isExempt = true
  }

  /** `undefined`: the transaction is exempt, or its id is from a restore. */
  #transactionOf(id: TransactionId): Transaction | undefined {
    if (!this.#transactions.has(id) && slotOf(id).session > 0) this.#transactions.set(id, new Transaction())
    const t = this.#transactions.get(id)
    return t?.isExempt === true ? undefined : t
  }

  #takes(shard: Shard, { seq, session }: Slot, id: TransactionId): void {
    const slot = `slot ${session}:${seq} of shard ${shard}`
    const owner = this.#slots.getOrInsert(slot, id)
    this.#check("OwnSlots", owner === id, `${owner} and ${id} share ${slot}`)
    this.#check("OwnSlots", this.#sessions.has(`${shard} ${session}`), `${id} has ${slot}, whose session nobody opened`)
    this.#uses(shard, session, "transactions")
  }

  #uses(shard: Shard, session: number, use: "commands" | "transactions"): void {
    const earlier = this.#sessions.get(`${shard} ${session}`)
    if (earlier === undefined || earlier === use) return
    this.#sessions.set(`${shard} ${session}`, use)
    this.#check("OwnSessions", earlier === "none", `session ${session} of shard ${shard} has commands and transactions`)
  }

  #follows(shard: Shard, id: TransactionId, what: string, causes: ReadonlyArray<Request["type"]>): void {
    const t = this.#transactionOf(id)
    if (t === undefined) return
    const detail = `the ${what} of ${id} in shard ${shard} changes without ${causes.join(" or ")}`
    this.#check("LedgerFollowsRequests", causes.some((type) => t.sent(type).has(shard)), detail)
  }

  #check(property: string, holds: boolean, detail: string): void {
    if (holds) this.#reports.happens(`held.${property}`)
    else this.#reports.violate(property, detail)
  }
}
