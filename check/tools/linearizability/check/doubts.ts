// Every reason why a verdict of the search is reported as `unknown`. A violation may come from the model or from the
// recording. A pass may be one that any service would get. Each entrance of the checker calls `doubtOn`.
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Verdict } from "../history/Result.ts"
import { isOwn } from "../models/validateModel.ts"
import { isWorkload } from "../workloads/Workload.ts"
import * as empty from "./emptyChecks.ts"
import { hiddenLoss } from "./lostElements.ts"
import { modelAtFault } from "./modelAtFault.ts"
import { newNumbers } from "./newNumbers.ts"
import { Replies } from "./Replies.ts"

/**
 * A `function` is one of the library's three `check…` functions. A `checker` is an `OnlineChecker`. A `bundle` is a corpus for
 * checkers, with the verdicts of the definition. A `workload` judges its own evidence, however it is entered.
 */
const entrances = ["verify", "assertion", "function", "feed", "checker", "bundle", "workload"] as const

/** A verdict, and what its entrance knows about it. */
export interface Case {
  readonly entrance: (typeof entrances)[number]
  /** An online checker has only the operations of a violation, or none. */
  readonly history: History
  readonly model: Model
  readonly verdict: Verdict
  /** The violated keys. The default, "*", stands for all keys together. */
  readonly bad?: ReadonlyArray<string>
  /** What was checked, such as "sequential consistency". The default is linearizability. */
  readonly promise?: string
  /** The verdict of the same check on another history. */
  readonly again?: ((history: History) => Verdict) | undefined
  /** The reason why the pass depends on equal times, if it does. */
  readonly ties?: (() => string | undefined) | undefined
  /** The reason why an operation without any reply is untested, if it is. */
  readonly untested?: () => string | undefined
  /** The default has the replies of `history`. */
  readonly replies?: Replies
  /** The number of reads whose nil may mean anything. */
  readonly nilReads?: number
  /** The parts of the file that are no operations. */
  readonly passedOver?: ReadonlyArray<string>
  readonly isOwnModel?: boolean
}

type Reason = (found: Case) => string | undefined

const repliesOf = ({ history, replies }: Case): Replies => replies ?? Replies.of(history)
const isOwnModel = ({ isOwnModel, model }: Case): boolean => isOwnModel ?? isOwn(model)

const silence: Reason = (found) => empty.silence(repliesOf(found))
const noResults: Reason = ({ history, nilReads = 0, passedOver = [] }) => empty.noResults(history, nilReads, passedOver)
const noRead: Reason = (found) =>
  isOwnModel(found) ? empty.noValue(found.history, repliesOf(found)) : empty.noRead(found.history, found.nilReads ?? 0)
const allowsAll: Reason = ({ history, model }) => empty.allowsAll(history, model)
const noUpdate: Reason = (found) =>
  empty.isAllAnswered(found.history) ? undefined : empty.noUpdate(found.history, found.model, isOwnModel(found))
const onlyReads: Reason = (found) =>
  empty.isAllAnswered(found.history) ? empty.noUpdate(found.history, found.model, isOwnModel(found)) : undefined
const loss: Reason = ({ history, model }) => hiddenLoss(history, model)
const ties: Reason = (found) => found.ties?.()
const untested: Reason = (found) => found.untested?.()

const [always, never] = [0, Infinity]
/** A generator draws short empty histories by chance, and those must not fail the test of a correct service. */
const from100 = 100
/** The doubt always applies, but leaves the verdict as it is. */
const noted = -1

/** The first row that applies gives the reason. It has the fewest calls from which it applies at each of `entrances`. */
// dprint-ignore
const table = [
  // doubt        verdicts                       reason         verify  assertion function feed     checker bundle  workload
  ["model",       ["illegal"],                   modelAtFault, [always, always,   always,  always,  always, always, never]],
  ["numbers",     ["illegal", "ok"],             newNumbers,   [always, always,   always,  always,  always, always, never]],
  ["silence",     ["ok"],                        silence,      [never,  never,    always,  always,  always, never,  never]],
  ["no results",  ["illegal", "ok", "unknown"],  noResults,    [always, always,   from100, from100, never,  always, always]],
  ["no read",     ["ok"],                        noRead,       [always, always,   from100, from100, never,  noted,  never]],
  ["allows all",  ["ok"],                        allowsAll,    [always, always,   from100, from100, never,  noted,  never]],
  ["no update",   ["ok"],                        noUpdate,     [always, always,   from100, from100, never,  noted,  never]],
  ["only reads",  ["ok"],                        onlyReads,    [always, always,   never,   never,   never,  noted,  never]],
  ["hidden loss", ["ok"],                        loss,         [always, always,   always,  always,  never,  noted,  never]],
  ["ties",        ["ok"],                        ties,         [always, always,   always,  always,  always, noted,  never]],
  ["untested",    ["ok"],                        untested,     [never,  always,   never,   never,   never,  never,  never]]
] as const

export interface Doubt {
  readonly name: (typeof table)[number][0]
  readonly reason: string
  readonly isOnlyNote: boolean
}

export const doubtOn = (found: Case): Doubt | undefined => {
  const column = entrances.indexOf(isWorkload(found.model) ? "workload" : found.entrance)
  for (const [name, verdicts, reasonFor, fewestCalls] of table) {
    const applies = verdicts.some((verdict) => verdict === found.verdict)
      && found.history.length >= fewestCalls[column]!
    const reason = applies ? reasonFor(found) : undefined
    if (reason !== undefined) return { name, reason, isOnlyNote: fewestCalls[column] === noted }
  }
  return undefined
}
