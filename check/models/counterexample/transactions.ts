/** Counterexamples in the models of two-phase commit. */
import { keysOf, livesOf, untilOf, valueOf } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Outcome } from "../../../src/shards/Coordinator.ts"
import { homeOf } from "../../../src/shards/Ledger.ts"
import type { Intent, Store } from "../../../src/shards/Ledger.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { listed, numbered, operationText, valuesText, valueText } from "../scenarios/steps/words.ts"
import { fits, isTrue } from "../shards/TransactionProperties.ts"
import { Cells, clientOf, Deliver, slotOfClient, wantedBy, writtenCell } from "../shards/Transactions.ts"
import type { Bounds, Cell, TransactionsWorld as World } from "../shards/Transactions.ts"
import { keyChanges, keysText } from "./contents.ts"
import type { Explainer, Run, Sentences, Step } from "./Explainer.ts"

type ByKey = Readonly<Record<string, Cell>>

const outcomes: Readonly<Record<Outcome, string>> = {
  pending: "is pending",
  committed: "has committed",
  mismatch: "has failed a comparison",
  aborted: "has aborted",
  unknown: "has an unknown outcome"
}

const cellText = ({ expires, value }: Cell): string => `${valueText(value)}${expires ? " with a TTL" : ""}`

const differingKeys = (a: ByKey, b: ByKey): ReadonlyArray<string> =>
  Object.keys(a).filter((key) => canonical(a[key]) !== canonical(b[key]))

const intentOf = (bounds: Bounds, { ledger }: Store, c: string): Intent | undefined =>
  Table.entries(ledger.intents).find(([id]) => clientOf(bounds, id) === c)?.[1]

const hasRecord = (bounds: Bounds, { ledger }: Store, c: string): boolean =>
  Table.keys(ledger.records).some((id) => clientOf(bounds, id) === c)

/** The shards of a transaction, ascending. The last one is its primary shard. */
const shardsOf = (bounds: Bounds, { calls }: World, c: string): ReadonlyArray<number> =>
  [...new Set(keysOf(calls[c]!).map((key) => bounds.shardOf[key]!))].toSorted((a, b) => a - b)

/** The vote that a shard has stored in the slot of the client's transaction. */
const voteOf = (bounds: Bounds, { kv }: Store, c: string): string | undefined => {
  const { seq, session } = slotOfClient(bounds, c)
  const stored = Table.get(Table.get(kv.sessions, session)?.replies ?? Table.empty, seq)
  return stored === undefined ? undefined : stored === null ? "fenced" : stored === true ? "yes" : "no"
}

const storeChanges = (bounds: Bounds, was: Store, is: Store, s: number): Sentences => [
  ...keyChanges(was.kv, is.kv),
  ...Table.keys(was.kv.sessions).map((id) =>
    Table.get(is.kv.sessions, id) === undefined && `Session ${id} ends in shard ${s}`
  ),
  ...Object.keys(bounds.operations).flatMap((c) => {
    const [had, has] = [intentOf(bounds, was, c), intentOf(bounds, is, c)]
    const [old, vote] = [voteOf(bounds, was, c), voteOf(bounds, is, c)]
    const keys = listed((has ?? had)?.held.map(([key]) => key) ?? [])
    const changes = [
      (had === undefined) !== (has === undefined) && `${has === undefined ? "unlocks" : "locks"} ${keys}`,
      hasRecord(bounds, was, c) !== hasRecord(bounds, is, c)
      && `${hasRecord(bounds, is, c) ? "gets" : "drops"} the commit record`,
      old !== vote && (vote === undefined ? `forgets the vote "${old}"` : `stores the vote "${vote}"`)
    ].filter((change) => change !== false)
    return changes.length === 0 ? [] : [`For ${c}, shard ${s} ${listed(changes)}`]
  })
]

const callText = (bounds: Bounds, world: World, c: string): Sentences => {
  const [shards, { seq, session }] = [shardsOf(bounds, world, c), slotOfClient(bounds, c)]
  const where = shards.length > 1 ? `its primary shard is ${shards.at(-1)}` : `it needs only shard ${shards[0]}`
  return [`The transaction is request ${seq} of session ${session}, and ${where}: ${operationText(world.calls[c]!)}`]
}

const effects = (bounds: Bounds, { action, after, before, of }: Step<World>): Sentences => {
  const got = after.reader?.got[Number(of) - 1]
  return [
    ...action === "Call" ? callText(bounds, after, of) : [],
    ...after.stores.flatMap((is, n) => storeChanges(bounds, before.stores[n]!, is, n + 1)),
    ...Object.keys(after.calls).map((c) => {
      const outcome = after.machines[c]?.outcome ?? "pending"
      return outcome !== (before.machines[c]?.outcome ?? "pending")
        && `${c} reports that its transaction ${outcomes[outcome]}`
    }),
    action === "Recover" && `The transaction is that of ${clientOf(bounds, after.machines["recovery"]!.id)}`,
    action === "Read" && (before.reader!.got[Number(of) - 1] === null
      ? `It finds that ${valuesText(Object.entries(got!.values))}, at version ${got!.version}`
      : `It finds version ${got!.version} again, and so accepts its values`)
  ]
}

/** Whether the primary shard commits the transaction in this step, for the first time or again. */
const commits = (bounds: Bounds, { action, after, before }: Step<World>, c: string): boolean => {
  if (after.calls[c] === null || action === "Restore" || action === "Install") return false
  const primary = shardsOf(bounds, after, c).at(-1)!
  const [was, is] = [before.stores[primary - 1]!, after.stores[primary - 1]!]
  return (!hasRecord(bounds, was, c) && hasRecord(bounds, is, c))
    || (voteOf(bounds, was, c) !== "yes" && voteOf(bounds, is, c) === "yes")
}

/** What one shard has done with a transaction, step by step. */
const partHistory = (bounds: Bounds, { after: last, steps }: Run<World>, c: string, s: number): string => {
  const isPrimary = s === shardsOf(bounds, last, c).at(-1)
  const events = steps.flatMap((step, n) => {
    const { action, after, before } = step
    const [was, is] = [before.stores[s - 1]!, after.stores[s - 1]!]
    const [intent, when] = [intentOf(bounds, was, c), `in step ${n + 1}`]
    if (action === "Restore") return [`was restored from the backup ${when}`]
    if (isPrimary) return commits(bounds, step, c) ? [`committed it ${when}`] : []
    if (intent === undefined) return intentOf(bounds, is, c) === undefined ? [] : [`prepared it ${when}`]
    if (intentOf(bounds, is, c) !== undefined) return []
    if (action === "Install") return [`lost its intent in the migration ${when}`]
    const hasWrites = ({ kv }: Store): boolean => intent.to.every(([key, value]) => valueOf(kv.data, key) === value)
    return [`${!hasWrites(is) ? "aborted it" : hasWrites(was) ? "unlocked its keys" : "committed it"} ${when}`]
  })
  const history = listed(events, isPrimary ? "has not committed it" : "has not prepared it")
  return `Transaction of ${c}: shard ${s} ${history}, and now has ${keysText(last.stores[s - 1]!.kv)}`
}

const historyOf = (bounds: Bounds, run: Run<World>, c: string): Sentences =>
  shardsOf(bounds, run.after, c).map((s) => partHistory(bounds, run, c, s))

const storedValue = (bounds: Bounds, { stores }: World, key: string): string | null =>
  valueOf(stores[bounds.shardOf[key]! - 1]!.kv.data, key)

/** The clients whose transactions have locked the key. */
const lockersOf = (bounds: Bounds, { calls, stores }: World, key: string): ReadonlyArray<string> =>
  Object.keys(calls).filter((c) =>
    intentOf(bounds, stores[bounds.shardOf[key]! - 1]!, c)?.held.some(([name]) => name === key)
  )

/** The client whose committed intent gives the key its value in `Cells`, if the shard still stores another one. */
const pendingWriter = (bounds: Bounds, world: World, key: string): string | undefined =>
  Cells(bounds, world)[key]!.value === storedValue(bounds, world, key)
    ? undefined
    : lockersOf(bounds, world, key).find((c) => world.stores.some((store) => hasRecord(bounds, store, c)))

/** `"x"`, or `"y" once shard 2 applies the committed intent of c2`. */
const committedText = (bounds: Bounds, world: World, key: string): string => {
  const writer = pendingWriter(bounds, world, key)
  return cellText(Cells(bounds, world)[key]!)
    + (writer === undefined ? "" : ` once shard ${bounds.shardOf[key]} applies the committed intent of ${writer}`)
}

/** The keys that a step writes although another transaction than that of `c` keeps them locked. */
const ignoredLocks = (bounds: Bounds, { after, before }: Step<World>, c: string): Sentences =>
  Object.keys(bounds.shardOf).filter((key) => storedValue(bounds, before, key) !== storedValue(bounds, after, key))
    .flatMap((key) =>
      lockersOf(bounds, before, key).map((other) =>
        other !== c && lockersOf(bounds, after, key).includes(other)
        && `Shard ${bounds.shardOf[key]} writes ${key} while the transaction of ${other} has it locked`
      )
    )

/** The faults of a step that decides the transaction of `c`. */
const wrongDecision = (bounds: Bounds, run: Run<World>, c: string): Sentences => {
  const { after, before } = run
  const [old, now, swap] = [Cells(bounds, before), Cells(bounds, after), after.calls[c]!]
  const isCommit = after.results[c] === "yes"
  const subject = `The transaction of ${c} ${isCommit ? "commits" : "is refused"}`
  const compared = new Set([...swap.from, ...untilOf(swap), ...livesOf(swap)].map(([key]) => key))
  const found = listed([...compared].map((key) => `${key} is ${committedText(bounds, before, key)}`))
  const conditions = compared.size === 0
    ? "it has no conditions"
    : `its conditions ${isCommit ? "fail" : "hold"}: ${found}`
  const right = isCommit
    ? Object.fromEntries(Object.entries(old).map(([key, cell]) => [key, writtenCell(cell, swap, key)]))
    : old
  const wrong = differingKeys(right, now)
  return [
    ...ignoredLocks(bounds, run, c),
    before.results[c] !== "none"
      ? `${subject}, although it ${before.results[c] === "yes" ? "has committed" : "was refused"} before`
      : fits(old, swap) !== isCommit && `${subject}, although ${conditions}`,
    ...wrong.map((key) =>
      `${subject}, so ${key} must be ${cellText(right[key]!)}, but it is ${committedText(bounds, after, key)}`
    ),
    ...historyOf(bounds, run, c)
  ]
}

/** The faults of a step that decides nothing, and yet changes the key in `Cells`. */
const undecidedChange = (bounds: Bounds, { after, before }: Step<World>, key: string): Sentences => {
  const [c, s] = [pendingWriter(bounds, before, key), bounds.shardOf[key]!]
  const [old, now] = [committedText(bounds, before, key), committedText(bounds, after, key)]
  if (c !== undefined && before.results[c] === "yes") {
    const subject = `The transaction of ${c} has committed, so ${key} must become ${
      cellText(Cells(bounds, before)[key]!)
    }`
    if (!lockersOf(bounds, after, key).includes(c))
      return [`${subject}, but shard ${s} no longer has its intent, and ${key} is ${now}`]
    if (!after.stores.some((store) => hasRecord(bounds, store, c))) {
      return [
        `${subject}, but its commit record is gone before shard ${s} has applied its intent`,
        `Without the record, a recovery may abort the transaction in shard ${s}, where ${key} is ${now}`
      ]
    }
  }
  return [`No transaction is newly decided in this step, so ${key} must still be ${old}, but it is ${now}`]
}

const Atomic = (bounds: Bounds, run: Run<World>): Sentences => {
  const { after, before } = run
  const [old, now] = [Cells(bounds, before), Cells(bounds, after)]
  if (before.restored !== after.restored) {
    const saved = Cells(bounds, { ...after, stores: before.backup!.stores })
    return differingKeys(saved, now).map((key) =>
      `The backup has ${key} ${cellText(saved[key]!)}, but after the restore it is ${cellText(now[key]!)}`
    )
  }
  const clients = Object.keys(after.calls)
  const decided = clients.filter((c) => before.results[c] !== after.results[c])
  if (decided.length > 0) return decided.flatMap((c) => wrongDecision(bounds, run, c))
  const keys = differingKeys(old, now).filter((key) => !old[key]!.expires || now[key]!.value !== null)
  const involved = clients.filter((c) =>
    after.calls[c] !== null && keysOf(after.calls[c]!).some((k) => keys.includes(k))
  )
  return [
    ...involved.map((c) =>
      before.results[c] === "yes" && commits(bounds, run, c)
      && `The transaction of ${c} has taken effect twice in shard ${shardsOf(bounds, after, c).at(-1)}`
    ),
    ...keys.flatMap((key) => undecidedChange(bounds, run, key)),
    ...involved.flatMap((c) => historyOf(bounds, run, c))
  ]
}

const TellsTruth = (bounds: Bounds, run: Run<World>): Sentences =>
  Object.entries(run.after.results).filter(([c]) => !isTrue(run.after, c)).flatMap(([c, result]) => {
    const truth = { yes: "has committed", no: "has failed a comparison", none: "is undecided" }[result]
    const report = outcomes[run.after.machines[c]!.outcome]
    return [`${c} has reported that its transaction ${report}, but it ${truth}`, ...historyOf(bounds, run, c)]
  })

export const transactionsExplainer = (bounds: Bounds): Explainer<World> => ({
  state: ({ stores }) =>
    stores.map(({ kv }, n) => {
      const keys = Object.keys(bounds.shardOf).filter((key) => bounds.shardOf[key] === n + 1)
      return `Shard ${n + 1} is responsible for ${numbered("key", keys)}, and has ${keysText(kv)}`
    }),
  effects: (step) => effects(bounds, step),
  faults: {
    Atomic: (run) => Atomic(bounds, run),
    TellsTruth: (run) => TellsTruth(bounds, run),
    ReadsOneMoment: ({ after: { reader } }) => [
      `The read returns that ${valuesText(reader!.got.flatMap((got) => Object.entries(got!.values)))}`,
      "The keys never had these values together during the read",
      ...reader!.moments.map((moment) => `At one moment, ${valuesText(Object.entries(moment))}`)
    ],
    RecoveryNeverWaits: ({ after }) =>
      wantedBy(after.machines["recovery"]!).map((sent) =>
        Deliver(bounds, after, sent).reply === "locked"
        && `The recovery must send ${sent.type} for ${clientOf(bounds, sent.id)} to shard ${sent.shard}, `
          + "where a lock blocks it"
      ),
    RecoveryCleans: ({ before }) => {
      const { id, knowsAll, participants } = before.machines["recovery"]!
      const left = knowsAll ? `${homeOf(id)} still has its commit record` : `${participants[0]} still has its intent`
      return [`The recovery of the transaction of ${clientOf(bounds, id)} has ended, but shard ${left}`]
    }
  }
})
