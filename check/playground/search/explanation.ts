/** Sentences about a counterexample: what the bug changed in a step, and what was lost in the end. */
import { empty, entries, get } from "../../../src/kv/Table.ts"
import type { Log, Server } from "../../../src/raft/Server.ts"
import { entryText, raftFaults } from "../../models/counterexample/raftFaults.ts"
import { invariantTexts } from "../../models/table/invariantTexts.ts"
import type { Promised } from "../../models/kv/KV.ts"
import { mapText, replyText } from "../../models/kv/Notation.ts"
import { promised as promisedByStore } from "../../models/kv/Properties.ts"
import type { KVWorld } from "../../models/kv/ReplicatedKV.ts"
import { stateLinesOf } from "../../models/scenarios/runner/ModelRun.ts"
import type { ModelMoment } from "../../models/scenarios/runner/ModelRun.ts"
import { entriesOf } from "../../models/raft/Log.ts"
import { boxes, contents, snapshotText } from "../../models/scenarios/story/Notation.ts"
import type { Moment, RaftMoment } from "../../models/scenarios/runner/Stepper.ts"
import { promised as promisedByShards } from "../../models/shards/Properties.ts"
import type { ShardedWorld } from "../../models/shards/ShardedKV.ts"
import type { TransactionsWorld } from "../../models/shards/Transactions.ts"
import { canonical } from "../../tools/explorer/Intern.ts"

const same = (a: unknown, b: unknown): boolean => a === b || canonical(a ?? null) === canonical(b ?? null)

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value)

const shown = (value: unknown): string => {
  if (value === undefined || value === null) return "none"
  if (isRecord(value) && "pages" in value) {
    const log = value as unknown as Log
    return `${log.lastIncludedIndex > 0 ? snapshotText({ log } as Server) : ""}${boxes(entriesOf(log))}` || "empty"
  }
  return JSON.stringify(value).replace(/"(\w+)"/g, "$1")
}

/** The fields in which two values differ: `matchIndex.s2 is 3 instead of 0`. */
const fieldDifferences = (path: string, actual: unknown, correct: unknown): Array<string> => {
  if (same(actual, correct)) return []
  if (Array.isArray(actual) && Array.isArray(correct) && actual.length === correct.length && isRecord(actual[0])) {
    return actual.flatMap((item, n) => fieldDifferences(`${path}[${n}]`, item, correct[n]))
  }
  if (!isRecord(actual) || !isRecord(correct) || "pages" in actual) {
    return [`${path} is ${shown(actual)} instead of ${shown(correct)}`]
  }
  return Object.keys({ ...actual, ...correct })
    .flatMap((key) => fieldDifferences(`${path}.${key}`, actual[key], correct[key]))
}

const dataText = ({ data }: Pick<Promised, "data">): string =>
  `{${entries(data).map((pair) => pair.join("=")).join(", ")}}`

const messageDifferences = (actual: ReadonlyArray<string>, correct: ReadonlyArray<string>): Array<string> => {
  const extra = actual.find((text) => !correct.includes(text))
  const missing = correct.find((text) => !actual.includes(text))
  if (extra === undefined) return missing === undefined ? [] : [`${missing} is not sent`]
  if (missing === undefined) return [`${extra} is sent, which the rules in src/ never do here`]
  const [kind] = extra.split("(")
  return [`${extra} is sent instead of ${missing.replace(kind!, "")}`]
}

/** A difference in one of these fields causes or outweighs those in the others. */
const mainFields = ["role", "currentTerm", "votedFor", "log", "commitIndex"] as const

const serverDifferences = (actual: Server, correct: Server): Array<string> => {
  const main = mainFields.flatMap((field) => fieldDifferences(`${actual.id}.${field}`, actual[field], correct[field]))
  return main.length > 0 ? main : fieldDifferences(actual.id, actual, correct)
}

const timerDifferences = ({ event }: RaftMoment, correct: RaftMoment): Array<string> =>
  event.resetsTimer === correct.event.resetsTimer
    ? []
    : [`${event.server} ${event.resetsTimer ? "wrongly resets" : "does not reset"} its election timer`]

const raftDifferences = (actual: RaftMoment, correct: RaftMoment): Array<string> => {
  const sent = (moment: RaftMoment): Array<string> =>
    moment.sent.slice(moment.parent?.sent.length).map((m) => `${m.type} ${m.source}→${m.dest} (${contents(m)})`)
  const reads = actual.reads.flatMap((read, n) => {
    if (read.answeredAt !== actual.depth || correct.reads[n]?.answeredAt !== undefined) return []
    return [`${read.leader} replies to a read that the rules in src/ keep waiting`]
  })
  const states = actual.ids.flatMap((id) => serverDifferences(actual.servers.get(id)!, correct.servers.get(id)!))
  return [
    ...(states.length > 0 ? states : messageDifferences(sent(actual), sent(correct))),
    ...reads,
    ...timerDifferences(actual, correct),
    ...[...actual.clients].flatMap(([n, client]) => fieldDifferences(`c${n}`, client, correct.clients.get(n)))
  ]
}

/** The parts of the state's lines that `others` lacks, each with the first words of its line. */
const partsMissingIn = (lines: ReadonlyArray<string>, others: ReadonlyArray<string>): string | undefined => {
  const subjectOf = (line: string): string => line.split("; ")[0]!
  return lines.filter((line) => !others.includes(line)).map((line) => {
    const shared = others.find((other) => subjectOf(other) === subjectOf(line))?.split("; ").slice(1) ?? []
    return `“${line.split("; ").filter((part) => !shared.includes(part)).join("; ")}”`
  }).join(", ") || undefined
}

/** In a model of the key-value store, an entry is judged when it enters the log, before any server applies it. */
const storeDifferences = ({ ghost: actual }: KVWorld, { ghost: correct }: KVWorld): Array<string> => {
  if (!same(actual.answers, correct.answers)) {
    const [reply, correctReply] = [actual, correct].map(({ answers }) => answers.slice(-1).map(replyText).join())
    return [`the new log entry gets the reply “${reply}” instead of “${correctReply}”`]
  }
  const [store, correctStore] = [mapText(actual.kv), mapText(correct.kv)]
  return store === correctStore ? [] : [`the log leads to the store “${store}” instead of “${correctStore}”`]
}

/** A frozen shard appears in several lines of the state: in its group, and in each of its chunks. */
const frozenDifferences = (actual: ShardedWorld, correct: ShardedWorld): Array<string> =>
  actual.groups.flatMap(({ leaving }, n) =>
    leaving.flatMap(({ content: { kv }, num, shard }) => {
      const other = correct.groups[n]?.leaving.find((each) => each.shard === shard && each.num === num)?.content.kv
      if (other === undefined) return []
      const copy = `g${n + 1}'s frozen copy of shard ${shard}`
      if (!same(kv.data, other.data)) return [`${copy} holds ${dataText(kv)} instead of ${dataText(other)}`]
      return entries(kv.sessions).flatMap(([id, { replies }]) =>
        entries(replies).filter(([seq]) => get(get(other.sessions, id)?.replies ?? empty, seq) === undefined)
          .map(([seq]) => `${copy} wrongly stores a reply to request ${seq} of session ${id}`)
      )
    })
  )

const readerDifferences = ({ reader: actual }: TransactionsWorld, correct: TransactionsWorld): Array<string> =>
  (actual?.got ?? []).flatMap((got, n) => {
    const other = correct.reader?.got[n]
    return got && other && got.version !== other.version
      ? [`the reader is told that shard ${n + 1} has version ${got.version} instead of ${other.version}`]
      : []
  })

/** The differences that the lines of a state would bury in detail. */
const layerDifferences = ({ spec, world }: ModelMoment, correct: ModelMoment): Array<string> => {
  const [ours, theirs] = [world.actors[0], correct.world.actors[0]]
  if (spec.layer === "shards") return frozenDifferences(ours as ShardedWorld, theirs as ShardedWorld)
  return spec.layer === "transactions" ? readerDifferences(ours as TransactionsWorld, theirs as TransactionsWorld) : []
}

const modelDifferences = (actual: ModelMoment, correct: ModelMoment): Array<string> => {
  if (same(actual.world, correct.world)) return []
  const named = layerDifferences(actual, correct)
  if (named.length > 0) return named
  const [ours, theirs] = [stateLinesOf(actual), stateLinesOf(correct)]
  const [extra, missing] = [partsMissingIn(ours, theirs), partsMissingIn(theirs, ours)]
  if (extra !== undefined && missing !== undefined) return [`the state has ${extra} instead of ${missing}`]
  if (extra !== undefined) return [`the state wrongly has ${extra}`]
  if (missing !== undefined) return [`the state lacks ${missing}`]
  const [world, correctWorld] = [actual.world.actors[0], correct.world.actors[0]]
  const store = actual.spec.layer === "kv" ? storeDifferences(world as KVWorld, correctWorld as KVWorld) : []
  return store.length > 0 ? store : fieldDifferences("state", actual.world, correct.world)
}

/** How a step differs from the same step under the correct rules. Empty if it does not. */
export const differences = (actual: Moment, correct: Moment): ReadonlyArray<string> => {
  const found = actual.kind === "raft"
    ? raftDifferences(actual, correct as RaftMoment)
    : modelDifferences(actual, correct as ModelMoment)
  if (found.length > 0) return found
  // A rule that only decides whether to reply changes no state.
  return actual.violated.filter((name) => !correct.violated.includes(name))
    .map((name) => `the changed rule decides differently in this state; with the rule in src/, ${name} holds`)
}

const raftLoss = (moment: RaftMoment, name: string): string | undefined => {
  const { committed } = moment.ghost
  if (name === "ReadsAreFresh") {
    const read = moment.reads.findLast(({ answeredAt }) => answeredAt === moment.depth)
    const missed = read && committed[read.index]
    return missed && `${read.leader} serves a stale read: it misses ${entryText(missed.entry, read.index + 1)}, `
        + "which was committed before the read began."
  }
  const fault = raftFaults[name]?.([...moment.servers.values()], moment.ghost).find((one) => one !== false)
  return fault && `${fault}.`
}

const promisedAt = ({ spec, world: { actors: [world] } }: ModelMoment): Promised =>
  spec.layer === "kv" ? promisedByStore(world as KVWorld) : promisedByShards(world as ShardedWorld)

/** The change that clients can observe, and that no single key-value store would make. */
const storeLoss = (moment: ModelMoment): string | undefined => {
  const [before, now] = [promisedAt(moment.parent ?? moment), promisedAt(moment)]
  const [old, data] = [before, now].map(dataText)
  if (old === data) return undefined
  return `Clients see the store change from ${old} to ${data}, which no pending call explains.`
}

/** What the violation of an invariant at this moment has cost. */
export const lossAt = (moment: Moment, name: string): string =>
  (moment.kind === "raft" ? raftLoss(moment, name) : name === "RefinesKV" ? storeLoss(moment) : undefined)
    ?? `This guarantee is lost: ${invariantTexts[name] ?? name}`
