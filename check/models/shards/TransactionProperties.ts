/** The invariants and reachability predicates for the models of spec/Transactions.tla, which explains each property. */
import { isDeepStrictEqual } from "node:util"
import { livesOf } from "../../../src/kv/Map.ts"
import type { Swap } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Outcome } from "../../../src/shards/Coordinator.ts"
import { homeOf, slotOf } from "../../../src/shards/Ledger.ts"
import type { Ledger } from "../../../src/shards/Ledger.ts"
import type { LocalStep, Predicate } from "../../tools/explorer/Model.ts"
import { Absent, byName, Cells, Deliver, InitWorld, wantedBy, writtenCell } from "./Transactions.ts"
import type { Bounds, Cell, TransactionsWorld as World } from "./Transactions.ts"

type Property = Predicate<World, never, null>

const ofStep = (name: string, holds: (step: LocalStep<World, never>) => boolean): Property => ({
  name,
  reads: "step",
  holds
})

const ofWorld = (name: string, holds: (w: World) => boolean): Property => ({
  name,
  reads: "actors",
  holds: ([w]) => holds(w!)
})

export const fits = (cells: Readonly<Record<string, Cell>>, swap: Swap): boolean =>
  swap.from.every(([key, value]) => cells[key]!.value === value)
  && livesOf(swap).every(([key]) => writtenCell(cells[key]!, swap, key).value !== null)

const isAtomicStep = (bounds: Bounds, before: World, after: World): boolean => {
  const [old, now] = [Cells(bounds, before), Cells(bounds, after)]
  const keys = Object.keys(old)
  if (before.restored !== after.restored)
    return isDeepStrictEqual(now, Cells(bounds, { ...after, stores: (before.backup ?? InitWorld(bounds)).stores }))
  const changed = Object.keys(before.results).filter((c) => before.results[c] !== after.results[c])
  if (changed.length === 0) {
    return keys.every((key) =>
      isDeepStrictEqual(now[key], old[key]) || (old[key]!.expires && isDeepStrictEqual(now[key], Absent))
    )
  }
  return changed.every((c) => {
    const [swap, isDone] = [after.calls[c]!, after.results[c] === "yes"]
    return before.results[c] === "none" && fits(old, swap) === isDone
      && isDeepStrictEqual(now, isDone ? byName(keys, (key) => writtenCell(old[key]!, swap, key)) : old)
  })
}

/** Whether the outcome that was reported to client `c` is true. */
export const isTrue = ({ machines, restored, results }: World, c: string): boolean => {
  const [outcome, result] = [machines[c]?.outcome, results[c]]
  if (outcome === "committed") return restored || result === "yes"
  if (outcome === "mismatch") return restored ? result !== "yes" : result === "no"
  return outcome !== "aborted" || result !== "yes"
}

const TellsTruth = (w: World): boolean => Object.keys(w.results).every((c) => isTrue(w, c))

const hasRead = ({ reader, stores }: World): boolean => reader?.checked.length === stores.length

const ReadsOneMoment = (w: World): boolean => {
  if (!hasRead(w)) return true
  const values = Object.fromEntries(w.reader!.got.flatMap((got) => Object.entries(got!.values)))
  return w.reader!.moments.some((moment) => isDeepStrictEqual(moment, values))
}

const endsRecovery = ({ after, label }: LocalStep<World, never>): boolean =>
  label === "HearAction_recovery" && after.machines["recovery"] === null

const RecoveryCleans = (step: LocalStep<World, never>): boolean => {
  if (!endsRecovery(step)) return true
  const { id, knowsAll, participants } = step.before.machines["recovery"]!
  const { stores } = step.after
  return knowsAll
    ? Table.get(stores[homeOf(id) - 1]!.ledger.records, id) === undefined
    : Table.get(stores[participants[0]! - 1]!.ledger.intents, id) === undefined
}

export const properties = (bounds: Bounds): ReadonlyArray<Property> => [
  ofStep("Atomic", ({ after, before }) => isAtomicStep(bounds, before, after)),
  ofWorld("TellsTruth", TellsTruth),
  ofWorld("ReadsOneMoment", ReadsOneMoment),
  ofWorld(
    "RecoveryNeverWaits",
    (w) => wantedBy(w.machines["recovery"]!).every((sent) => Deliver(bounds, w, sent).reply !== "locked")
  ),
  ofStep("RecoveryCleans", RecoveryCleans)
]

const isTold = ({ machines, results }: World, outcome: Outcome, result?: string): boolean =>
  Object.keys(results).some((c) => machines[c]?.outcome === outcome && (result === undefined || results[c] === result))

const recoversBy = (phase: string) => (step: LocalStep<World, never>): boolean =>
  endsRecovery(step) && step.before.machines["recovery"]!.phase === phase
  && !isDeepStrictEqual(step.before.stores, step.after.stores)

/** A `decide` that never took effect is still under way, and its session has gone on to the next transaction. */
const isOvertaken = ({ net, results, stores }: World): boolean =>
  Object.values(results).includes("none") && net.some(({ id, shard, type }) => {
    const { seq, session } = slotOf(id)
    return type === "decide" && seq < (Table.get(stores[shard - 1]!.kv.sessions, session)?.first ?? 0)
  })

/** The shard arrives, and its ledger has this relation to the one that was copied ahead. */
const arrives =
  (holds: (now: Ledger, ahead: Ledger) => boolean) => ({ after, label }: LocalStep<World, never>): boolean =>
    label.startsWith("InstallAction") && holds(after.stores[after.move!.shard - 1]!.ledger, after.move!.sent.ledger!)

/** A `commit` applies an intent in a shard that has arrived at its target. */
const commitsAfterMove = ({ after, before }: LocalStep<World, never>): boolean => {
  if (before.move === null || before.move.target.shards.size === 0) return false
  const [was, is] = [before.stores[before.move.shard - 1]!, after.stores[before.move.shard - 1]!]
  return was.ledger.intents.size > is.ledger.intents.size && !isDeepStrictEqual(was.kv.data, is.kv.data)
}

/** What a model must reach ("sometimes"), by name. */
export const sometimes: ReadonlyMap<string, Property> = new Map([
  ofWorld("CommittedAcrossShards", (w) => isTold(w, "committed")),
  ofWorld("RefusedAcrossShards", (w) => isTold(w, "mismatch")),
  ofWorld("CommittedButUnknown", (w) => isTold(w, "unknown", "yes")),
  ofStep(
    "Fenced",
    ({ after, before, label }) =>
      label.startsWith("HearAction") && isTold(after, "aborted") && !isTold(before, "aborted")
  ),
  ofStep("CommittedByRecovery", recoversBy("commit")),
  ofStep("AbortedByRecovery", recoversBy("abort")),
  ofStep("ForgottenByRecovery", recoversBy("forget")),
  ofStep("RecoveredAfterRestore", (step) => step.after.restored && recoversBy("commit")(step)),
  ofWorld(
    "OutlivedItsExpiry",
    ({ stores }) =>
      stores.some(({ kv, ledger }) =>
        kv.time > 0 && Table.entries(ledger.intents).some(([, { held }]) => held.some(([, end]) => end === 0))
      )
  ),
  ofWorld("ReadBesideWrites", (w) => hasRead(w) && w.reader!.moments.length > 1),
  ofStep(
    "RebuiltDuringRead",
    ({ before, label }) =>
      label.startsWith("RebuildAction") && !hasRead(before) && before.reader?.got.some((got) => got !== null) === true
  ),
  ofWorld(
    "CommittedTwiceInSession",
    ({ machines, results }) =>
      Object.values(results).every((result) => result === "yes")
      && Object.values(machines).some((m) => m !== null && slotOf(m.id).seq > 1)
  ),
  ofWorld("DecideIsOvertaken", isOvertaken),
  ofStep("IntentMigrates", arrives((now) => now.intents.size > 0)),
  ofStep("RecordMigrates", arrives((now) => now.records.size > 0)),
  ofStep("IntentEndsDuringCopy", arrives((now, ahead) => now.intents.size < ahead.intents.size)),
  ofStep("CommittedAfterMove", commitsAfterMove)
].map((predicate) => [predicate.name, predicate]))
