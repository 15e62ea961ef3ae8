/** The steps of the two-phase commit models, as scenario lines and as sentences. */
import { valueOf } from "../../../../src/kv/Map.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { Step } from "../../../../src/shards/Coordinator.ts"
import type { Event } from "../../../../src/shards/Coordinator.ts"
import type { Store } from "../../../../src/shards/Ledger.ts"
import { canonical } from "../../../tools/explorer/Intern.ts"
import { clientOf, Deliver, wantedBy } from "../../shards/Transactions.ts"
import type { Bounds, Sent, TransactionsWorld } from "../../shards/Transactions.ts"
import type { Transition, Wording } from "./Wording.ts"

type Taken = Transition<TransactionsWorld>

/** A request of a coordinator, and what the coordinator learns of it. */
interface Exchange {
  readonly sent: Sent
  readonly event: Event["type"] | "locked"
}

const isSame = (a: unknown, b: unknown): boolean => canonical(a) === canonical(b)

/** The exchange that explains a step of the actions `Hear`, `Fail` and `Late`. */
const exchangeIn = (bounds: Bounds, { action, after, before, of }: Taken): Exchange | undefined => {
  const delivered = (sent: Sent): ReadonlyArray<Exchange> => {
    const { reply, world } = Deliver(bounds, before, sent)
    return reply !== "away" && isSame([world.stores, world.net], [after.stores, after.net])
      ? [{ sent, event: reply }]
      : []
  }
  if (action === "Late") {
    const all = [...before.net, ...Object.values(before.machines).flatMap(wantedBy)]
    return all.filter(({ shard }) => shard === Number(of)).flatMap(delivered)[0]
  }
  if (action !== "Hear" && action !== "Fail") return undefined
  const machine = before.machines[of]!
  const failed = (sent: Sent): ReadonlyArray<Exchange> => {
    const lingers = after.net.some((one) => isSame(one, sent))
    return (lingers ? ["timeout", "interrupt"] as const : ["refused"] as const).map((event) => ({ sent, event }))
  }
  return wantedBy(machine).flatMap(action === "Hear" ? delivered : failed).find(({ event, sent }) => {
    if (event === "locked") return false
    const next = Step(machine, { type: event, shard: sent.shard })
    return after.machines[of] === null ? next.phase === "done" : isSame(next, after.machines[of])
  })
}

const writesOf = ({ after, of }: Taken): string =>
  after.calls[of]!.to.map(([key, value]) => `${key}=${value}`).join(" ")

/** What a shard does with a request. Each claim is checked in the states, because the rules may have been changed. */
const resultOf = ({ after, before }: Taken, { event, sent: { id, shard, type } }: Exchange): string => {
  const [was, is] = [before.stores[shard - 1]!, after.stores[shard - 1]!]
  const [had, has] = [Table.get(was.ledger.intents, id), Table.get(is.ledger.intents, id)]
  const hasRecord = ({ ledger }: Store): boolean => Table.get(ledger.records, id) !== undefined
  const [isChanged, unlocks] = [!isSame(was, is), had !== undefined && has === undefined]
  const claims: Readonly<Record<string, string | false>> = {
    "prepare yes": had === undefined && has !== undefined && "locks the keys and votes yes",
    "prepare no": "votes no",
    "decide yes": !hasRecord(was) && hasRecord(is) && "records the commit",
    "decide no": "votes no",
    "settle yes": hasRecord(was) && "has the commit record",
    "settle fenced": !hasRecord(was) && isChanged && `has no commit record, and replies "fenced"`,
    "commit yes": unlocks && had!.to.every(([key, value]) => valueOf(is.kv.data, key) === value)
      && "applies the writes and unlocks the keys",
    "abort yes": unlocks && isSame(was.kv.data, is.kv.data) && "discards the writes and unlocks the keys",
    "forget yes": hasRecord(was) && !hasRecord(is) && "deletes the commit record"
  }
  return claims[`${type} ${event}`] || `${isChanged ? "" : "changes nothing, and "}replies "${event}"`
}

const failures: Readonly<Record<string, string>> = {
  timeout: "times out, and may still arrive",
  interrupt: "is abandoned by the caller, and may still arrive",
  refused: "is refused without any effect"
}

const others: Readonly<Record<string, (of: string) => string>> = {
  Recover: (of) => `Shard ${of} starts the recovery of an unfinished transaction`,
  Pass: (of) => `Time passes in shard ${of}`,
  EndSession: (of) => `A session expires in shard ${of}`,
  Backup: () => "The operator takes a backup",
  Restore: () => "The operator restores the backup",
  Rebuild: () => "The operator rebuilds the cluster with empty directories",
  StartRead: () => "A client begins to read all shards",
  Read: (of) => `The reader reads shard ${of}`,
  Scan: (of) => `A client lists the keys of shard ${of}`,
  Copy: (of) => `Shard ${of} is copied ahead to another group`,
  Freeze: (of) => `The source freezes shard ${of}`,
  Install: (of) => `The target installs the last chunk of shard ${of}, and serves it`,
  DeleteCopy: (of) => `The source deletes its copy of shard ${of}`
}

export const transactionsWording = (bounds: Bounds): Wording<TransactionsWorld> => ({
  actor: (of) => /^\d+$/.test(of) ? `shard ${of}` : of,
  line: (taken) => {
    const { action, after, of } = taken
    if (action === "Call") return `call ${of} ${writesOf(taken)}`.trimEnd()
    if (action === "Recover") {
      return `recover ${clientOf(bounds, after.machines["recovery"]!.id)} at shard ${of}`
    }
    const exchange = exchangeIn(bounds, taken)
    if (exchange === undefined) return undefined
    const { id, shard, type } = exchange.sent
    const request = `${type} ${action === "Late" ? clientOf(bounds, id) : of} at shard ${shard}`
    return action === "Hear" ? request : `${action === "Late" ? "late" : exchange.event} ${request}`
  },
  repetition: (taken) => {
    const exchange = exchangeIn(bounds, taken)
    if (exchange === undefined) return undefined
    const [{ action, before, of }, { event, sent }] = [taken, exchange]
    return () => {
      if (action !== "Fail") Deliver(bounds, before, sent)
      if (action !== "Late" && event !== "locked") Step(before.machines[of]!, { type: event, shard: sent.shard })
    }
  },
  sentence: (taken) => {
    const { action, of } = taken
    if (action === "Call") return `${of} begins a transaction that writes ${writesOf(taken) || "no value"}`
    const exchange = exchangeIn(bounds, taken)
    if (exchange === undefined) return others[action]?.(of) ?? `${action} ${of}`
    const { event, sent: { id, shard, type } } = exchange
    if (action === "Fail") return `The ${type} from ${of} to shard ${shard} ${failures[event]}`
    const result = resultOf(taken, exchange)
    return action === "Hear"
      ? `${of === "recovery" ? "The recovery" : of} sends ${type} to shard ${shard}, which ${result}`
      : `The ${type} for ${clientOf(bounds, id)} reaches shard ${shard}, which ${result}; the reply is lost`
  }
})
