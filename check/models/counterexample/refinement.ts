/** Why a step is none of a single key-value store: the violations of `RefinesKV`, with and without shards. */
import { executeAt, keysOf, untilOf, valueOf } from "../../../src/kv/Map.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import type { Call, Promised } from "../kv/KV.ts"
import { keyText, listed, operationText, resultOf, resultText, valueText } from "../scenarios/steps/words.ts"
import { changedKeys, valueChange } from "./contents.ts"
import type { Sentences } from "./Explainer.ts"

/** The command that the last step gives to the store. */
export interface Applied {
  /** `Command 1 of client c1 (add n 1)`. */
  readonly name: string
  readonly operation: Operation
  /** Set if the command had a result before: `as entry 3, and again as entry 5`. */
  readonly twice: string | undefined
}

export interface Observation {
  /** What clients can observe: at the start, and after each step. */
  readonly history: ReadonlyArray<Promised>
  readonly applied: Applied | undefined
  /** The name of a caller of `Promised`: `client c1`. */
  readonly callerName: (caller: string) => string
}

/** The keys whose value changes, except for those that may have expired. */
const writtenKeys = (before: Promised, after: Promised): ReadonlyArray<string> =>
  changedKeys(before.data, after.data).filter((key) =>
    valueOf(after.data, key) !== null || !before.mortal.includes(key)
  )

const changesText = (before: Promised, after: Promised, keys: ReadonlyArray<string>): string =>
  listed(keys.map((key) => valueChange(key, valueOf(before.data, key), valueOf(after.data, key))))

/** A call that gets its result in this step, compared with the same call on a single store. */
const wrongEffect = (before: Promised, after: Promised, name: string, { answer, operation }: Call): Sentences => {
  // Clients observe no expiry times. A swap that compares one may have guessed it.
  const guessed = new Map(answer[0] === true ? untilOf(operation) : [])
  const ends = Table.tableOf(before.mortal.map((key) => [key, guessed.get(key) ?? -1] as const), (end) => end)
  const right = executeAt(0, ends, before.data, operation)
  const result = resultOf(operation, answer[0]!)
  const single = `a single store${before.mortal.length > 0 ? " in which no key expires" : ""}`
  const expiring = Table.keys(right.ends)
  return [
    right.response !== answer[0]
    && `${name} gets the result ${result}, but ${single} returns ${resultOf(operation, right.response)}`,
    ...changedKeys(right.data, after.data).map((key) =>
      `${name} is applied, and then ${keyText(key)} is ${valueText(valueOf(after.data, key))}; `
      + `on ${single}, it is ${valueText(valueOf(right.data, key))}`
    ),
    ...Table.keys(after.data).map((key) =>
      valueOf(right.data, key) !== null && expiring.includes(key) !== after.mortal.includes(key)
      && `${name} leaves ${keyText(key)} ${expiring.includes(key) ? "without" : "with"} a TTL, unlike ${single}`
    )
  ]
}

/** Changes of keys in a step in which no waiting call gets its result. */
const unexplainedWrites = ({ applied, history }: Observation, before: Promised, after: Promised): Sentences => {
  const written = writtenKeys(before, after)
  const own = written.filter((key) => applied !== undefined && keysOf(applied.operation).includes(key))
  const unwritten = (key: string): string => {
    const step = history.slice(0, -1).findLastIndex(({ data }) => valueOf(data, key) !== valueOf(before.data, key)) + 1
    const [was, is] = [valueText(valueOf(before.data, key)), valueText(valueOf(after.data, key))]
    return `${keyText(key)} has been ${was} since ${step > 0 ? `step ${step}` : "the start"}, and no command writes it `
      + `in this step, but for clients it is now ${is}`
  }
  const how = applied?.twice === undefined
    ? "takes effect, but no client gets a result for it"
    : `has taken effect twice: ${applied.twice}`
  return [
    own.length > 0 && `${applied!.name} ${how}`,
    own.length > 0 && `${applied!.twice === undefined ? "So" : "The second time,"} ${changesText(before, after, own)}`,
    ...written.filter((key) => !own.includes(key)).map(unwritten),
    ...Table.keys(after.data).filter((key) => !written.includes(key)).map((key) =>
      before.mortal.includes(key) !== after.mortal.includes(key)
      && `${keyText(key)} ${
        after.mortal.includes(key) ? "gets a" : "loses its"
      } TTL, although no waiting call changes it`
    )
  ]
}

/** What happens to one call, unless it gets its first result. `heard` is what its caller was told last. */
const wrongCall = (name: string, was: Call | undefined, is: Call | undefined, heard: Promised["heard"][string]) => {
  const result = (call: Call): string => resultOf(call.operation, call.answer[0]!)
  if (was === undefined) return is!.answer.length > 0 && `${name} is new, but already has the result ${result(is!)}`
  if (is !== undefined) {
    if (canonical(was.operation) !== canonical(is.operation))
      return `${name} loses its number to another command (${operationText(is.operation)})`
    return was.answer.length > 0 && canonical(was.answer) !== canonical(is.answer)
      && `${name} had the result ${result(was)}, and now has ${is.answer.length === 0 ? "none" : result(is)}`
  }
  if (heard === null) return `${name} is abandoned without any result`
  if (heard.status !== "OK" || heard.response === was.answer[0]) return false
  const truth = was.answer.length === 0 ? "has not taken effect" : `took effect with the result ${result(was)}`
  return `${name} returns ${resultOf(was.operation, heard.response)} to its caller, but it ${truth}`
}

/** `observation` ends with a step that violates `RefinesKV`. */
export const refinementFaults = (observation: Observation): Sentences => {
  const { callerName, history } = observation
  const [before, after] = [history.at(-2)!, history.at(-1)!]
  const calls = Object.keys(before.calls).flatMap((caller) =>
    Object.keys({ ...before.calls[caller], ...after.calls[caller] }).map((seq) => {
      const [was, is] = [before.calls[caller]![Number(seq)], after.calls[caller]![Number(seq)]]
      const name = `Command ${seq} of ${callerName(caller)} (${operationText((was ?? is)!.operation)})`
      return { caller, name, was, is }
    })
  )
  const effective = calls.filter(({ is, was }) => was?.answer.length === 0 && is?.answer.length === 1)
  return [
    effective.length > 1 && `${listed(effective.map(({ name }) => name))} get their results in one step`,
    ...effective.length === 0
      ? unexplainedWrites(observation, before, after)
      : effective.flatMap(({ is, name }) => wrongEffect(before, after, name, is!)),
    ...calls.map(({ caller, is, name, was }) => wrongCall(name, was, is, after.heard[caller]!)),
    ...Object.entries(after.heard).map(([caller, heard]) => {
      const ended = calls.filter((call) => call.caller === caller && call.is === undefined).length
      if (heard?.status !== "OK") return false
      if (ended > 1) return `One reply ends ${ended} calls of ${callerName(caller)}`
      return ended === 0 && canonical(heard) !== canonical(before.heard[caller])
        && `The result ${resultText(heard.response)} reaches ${callerName(caller)}, but none of its calls ends`
    })
  ]
}
