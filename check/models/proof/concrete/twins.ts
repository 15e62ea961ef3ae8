/** For each function that the proof of the code trusts: how to call it on a random input. */
import type { Log, Settings } from "../../../../src/raft/index.ts"
import {
  configurationValue, entryValue, idsValue, logValue, messageValue, namedValue, serverValue
} from "./fromCode.ts"
import { lastOf } from "./Samples.ts"
import type { Code, Samples } from "./Samples.ts"
import { equal, EvaluationError, setOf, tableOf } from "./values.ts"
import type { RecordValue, Value } from "./values.ts"

/** One call, within the function's documented precondition. */
export interface Call {
  /** The arguments by name, in order, as values of the specification. */
  readonly input: RecordValue
  /** Calls the code. */
  readonly actual: () => Value
}

/** `undefined`: the current log meets no precondition of the function. */
type Twin = (code: Code, samples: Samples, settings: Settings) => Call | undefined

/** The value of a new log. The page layout and the cached index are no part of the value, so they are checked here. */
const wellFormed = (code: Code, log: Log): Value => {
  const entries = log.pages.flat()
  const base = log.lastIncludedIndex
  const wrong = (what: string): never => {
    throw new EvaluationError(`the result is malformed: ${what} misreads it`)
  }
  if (code.lastIndex(log) !== lastOf(log)) wrong("lastIndex")
  if (entries.some((entry, n) => code.entryAt(log, base + n + 1) !== entry)) wrong("entryAt")
  const configuration = base + 1 + entries.findLastIndex(({ type }) => type === "configuration")
  if (code.configurationIndex(log, lastOf(log)) !== configuration) wrong("configurationIndex")
  return logValue(log)
}

const isEmpty = (log: Log): boolean => lastOf(log) === log.lastIncludedIndex

/** A range of entries, which may be empty. */
const someRange = (samples: Samples): { readonly from: number; readonly to: number } => {
  const before = samples.index()
  return { from: before + 1, to: samples.index(before) }
}

const logs: Readonly<Record<string, Twin>> = {
  lastIndex: (code, { log }) => ({ input: { log: logValue(log) }, actual: () => code.lastIndex(log) }),
  entryAt: (code, samples) => {
    const { log } = samples
    if (isEmpty(log)) return undefined
    const k = samples.index(log.lastIncludedIndex + 1)
    return { input: { log: logValue(log), k }, actual: () => entryValue(code.entryAt(log, k)) }
  },
  entriesFrom: (code, samples) => {
    const { log } = samples
    const { from, to } = someRange(samples)
    return { input: { log: logValue(log), from, to }, actual: () => code.entriesFrom(log, from, to).map(entryValue) }
  },
  sizeOf: (code, samples) => {
    const { log } = samples
    const { from, to } = someRange(samples)
    return { input: { log: logValue(log), from, to }, actual: () => code.sizeOf(log, from, to) }
  },
  compact: (code, samples) => {
    const { log } = samples
    const k = samples.index()
    return { input: { log: logValue(log), k }, actual: () => wellFormed(code, code.compact(log, k)) }
  },
  replaceAfter: (code, samples) => {
    const { log } = samples
    const k = samples.index()
    const entries = samples.entries()
    return {
      input: { log: logValue(log), k, entries: entries.map(entryValue) },
      actual: () => wellFormed(code, code.replaceAfter(log, k, entries))
    }
  },
  configurationIndex: (code, samples) => {
    const { log } = samples
    const k = samples.index()
    return { input: { log: logValue(log), k }, actual: () => code.configurationIndex(log, k) }
  }
}

const servers: Readonly<Record<string, Twin>> = {
  Configuration: (code, samples) => {
    const { learners, places, voters } = samples.configuration()
    return {
      input: { voters: voters.map(idsValue), learners: idsValue(learners) },
      actual: () => configurationValue(code.Configuration(voters, learners, places))
    }
  },
  Voters: (code, samples) => {
    const configuration = samples.configuration()
    return {
      input: { configuration: configurationValue(configuration) },
      actual: () => idsValue(code.Voters(configuration))
    }
  },
  InitServer: (code, samples, settings) => {
    const id = samples.id()
    const named = samples.named()
    return {
      input: { id, configuration: namedValue(named) },
      actual: () => serverValue(keeping(settings, code.InitServer(id, named.configuration ?? named.members, settings)))
    }
  },
  Meet: (code, samples, settings) => {
    const s = samples.server(samples.random.of(["leader", "leader", "follower", "candidate", "preCandidate"]), settings)
    return { input: { s: serverValue(s) }, actual: () => serverValue(keeping(settings, code.Meet(s))) }
  }
}

/** The proof reads the field `settings` as a constant. */
const keeping = <S extends { readonly settings: Settings }>(settings: Settings, s: S): S => {
  if (!equal({ ...s.settings }, { ...settings })) throw new EvaluationError("the result has other settings")
  return s
}

const messages: Readonly<Record<string, Twin>> = {
  batchEnd: (code, samples, settings) => {
    if (isEmpty(samples.log)) return undefined
    const s = samples.server("leader", settings)
    const next = samples.index(s.log.lastIncludedIndex + 1)
    const last = Math.min(lastOf(s.log), next + samples.between(0, 12))
    return { input: { s: serverValue(s), next, last }, actual: () => code.batchEnd(s, next, last) }
  },
  Replicate: (code, samples, settings) => {
    const j = samples.id()
    const sent = samples.index()
    const s = samples.leader(settings, j, sent + 1, Math.max(0, sent - samples.between(0, 4)))
    return {
      input: { s: serverValue(s), j },
      actual: () => {
        const { nextIndex, sends } = code.Replicate(s, j)
        return { nextIndex, sends: setOf(sends.map(messageValue)) }
      }
    }
  },
  InstallSnapshot: (code, samples, settings) => {
    const j = samples.id()
    const s = samples.leader(settings, j, 1, 0)
    return { input: { s: serverValue(s), j }, actual: () => messageValue(code.InstallSnapshot(s, j)) }
  }
}

/** These convert between representations of one value. */
const representations: Readonly<Record<string, Twin>> = {
  configurationOf: (code, samples) => {
    const named = samples.named()
    return {
      input: { named: { configuration: namedValue(named) } },
      actual: () => configurationValue(code.configurationOf(named))
    }
  },
  configurationIn: (code, samples) => {
    const entry = samples.configurationEntry(samples.between(1, 3))
    // A second call is answered from the cache.
    if (samples.random.percent(50)) code.configurationIn(entry)
    return { input: { entry: entryValue(entry) }, actual: () => configurationValue(code.configurationIn(entry)) }
  },
  namedBy: (code, samples) => {
    const configuration = samples.configuration()
    return {
      input: { configuration: configurationValue(configuration) },
      actual: () => {
        const named = code.namedBy(configuration)
        return { configuration: namedValue(named), members: idsValue(named.members) }
      }
    }
  },
  placed: (code, samples) => {
    const configuration = samples.configuration()
    const places = samples.places()
    return {
      input: { configuration: configurationValue(configuration), places: places ? tableOf(places) : null },
      actual: () => configurationValue(code.placed(configuration, places))
    }
  },
  sorted: (code, samples) => {
    const list = Object.freeze(Array.from({ length: samples.between(0, 6) }, () => samples.id()))
    return { input: { ids: setOf(list) }, actual: () => idsValue(code.sorted(list)) }
  },
  same: (code, samples) => {
    const a = samples.ids()
    const b = samples.random.percent(30) ? [...a] : samples.ids()
    return { input: { a: idsValue(a), b: idsValue(b) }, actual: () => code.same(a, b) }
  }
}

export const twins: Readonly<Record<string, Twin>> = { ...logs, ...servers, ...messages, ...representations }
