// A custom model gets what a file says: a client's name, an integer beyond 2^53 as a bigint, and a reply with each of its
// meanings.
import { HistoryError, isAnswered } from "../history/History.ts"
import type { History, Operation } from "../history/History.ts"
import { isRecord } from "../history/keyOrder.ts"
import { isLargeInteger } from "../history/largeIntegers.ts"
import type { Model } from "../history/Model.ts"
import { programOf, programs } from "../history/programs.ts"
import type { Comparison, Runner } from "../history/programs.ts"
import type { Json } from "../history/Texts.ts"
import type { Ambiguous } from "../models/calls.ts"
import { withoutBorrowed } from "../models/derivedModels.ts"
import { models } from "../models/index.ts"
import { isOwn } from "../models/validateModel.ts"
import type { Found } from "../weaker/promises.ts"
import { customKeyPlace, customReplies } from "./formats/customEvents.ts"
import type { CustomModel, Read } from "./formats/Format.ts"

type OtherOutputs = NonNullable<Read["otherOutputs"]>

const builtInShapes = new Set(Object.values(models).flatMap(({ operations = {} }) => Object.values(operations)))

/** A model with a built-in `step` is not custom, whatever else it has of its own. */
export const customModel = (model: Model): CustomModel | undefined => {
  if (!isOwn(model)) return undefined
  const { operations = {} } = model
  const lists = (op: string): boolean => Object.hasOwn(operations, op)
  return {
    lists,
    defines: (op) => !(lists(op) && builtInShapes.has(operations[op]!)),
    takesValue: (op) => programOf(model)?.takesValue(op),
    hasPartition: model.partition !== undefined,
    keyPlace: customKeyPlace,
    replies: customReplies
  }
}

/** Where the model's `operations` refuse a recorded reply, the history gets another meaning of that reply. */
export const fitReplies = (history: History, model: Model, otherOutputs: OtherOutputs): void => {
  const { operations } = model
  if (operations === undefined || programOf(model) !== undefined) return
  for (let row = 0; row < history.length; row++) {
    const x = history.operation(row)
    const shape = Object.hasOwn(operations, x.op) ? operations[x.op]!.output : undefined
    if (shape === undefined || !isAnswered(history, row) || shape.accepts(x.output)) continue
    const other = otherOutputs(x).find((output) => shape.accepts(output))
    if (other !== undefined) history.outputs[row] = history.texts.of(other)
  }
}

/** The model whose `step` gets each operation through `translate`. */
const translating = (given: Model, translate: (x: Operation) => Ambiguous): Model => {
  const model = withoutBorrowed(given)
  const known = new WeakMap<Operation, Ambiguous>()
  const translated = (x: Operation): Ambiguous => known.getOrInsertComputed(x, translate)
  const program = programOf(model)
  if (program === undefined) {
    const step = (state: unknown, operation: Operation): unknown => {
      const x = translated(operation)
      const next: unknown = model.step(state, x)
      // A `step` may take any output but true for a refusal, so a success has no second meaning here.
      if (next !== undefined || x.output === true || x.otherOutputs?.includes(null) !== true) return next
      try {
        return model.operations?.[x.op]?.output.accepts(null) === false
          ? undefined
          : model.step(state, { ...x, output: null })
      } catch {
        // This operation never returns null.
        return undefined
      }
    }
    return { ...model, step }
  }
  function step(this: Comparison<unknown>, state: unknown, x: Operation): unknown {
    return model.step.call(this, state, translated(x))
  }
  const runner: Runner = {
    ...program,
    run: (state, x, comparison) => program.run(state, translated(x), comparison),
    outputs: (state, x) => program.outputs(state, translated(x)),
    mayAnswer: (x, output) => program.mayAnswer(translated(x), output)
  }
  programs.set(step, runner)
  return { ...model, step }
}

/** The methods of a model that take one operation. */
const onOperations = ["partition", "reads", "overwrites", "alike", "about", "describe"] as const

/** A history has a substitute number for a client that is a name. The result's methods get the name instead. */
const withClientNames = (given: Model, history: History): Model => {
  if (history.clientNames.size === 0 || programOf(given) !== undefined) return given
  const model = withoutBorrowed(given)
  const known = new WeakMap<Operation, Operation>()
  const named = (x: Operation): Operation =>
    known.getOrInsertComputed(x, () => ({ ...x, client: history.clientName(x.client) as number }))
  const methods = onOperations.filter((name) => model[name] !== undefined)
    .map((name) => [name, (x: Operation): unknown => model[name]!(named(x))])
  return { ...model, ...Object.fromEntries(methods), step: (state, x) => model.step(state, named(x)) }
}

/** The value itself, if it has no such integer. */
const withBigInts = (value: Json, quoted: ReadonlySet<string>): Json => {
  if (isLargeInteger(value)) return quoted.has(value) ? value : BigInt(value) as never
  if (!Array.isArray(value) && !isRecord(value)) return value
  const parts = Object.entries(value as object).map(([key, part]) => [key, withBigInts(part as Json, quoted)] as const)
  if (parts.every(([key, part]) => part === (value as Record<string, Json>)[key])) return value
  return Array.isArray(value) ? parts.map(([, part]) => part) : Object.fromEntries(parts)
}

const hasLargeIntegers = ({ texts }: History, quoted: ReadonlySet<string>): boolean => {
  for (let id = 1; id < texts.length; id++) {
    const mayHave = texts.contentLength(id) >= 16 && /"-?\d{16,}"/.test(texts.text(id))
    if (mayHave && withBigInts(texts.json(id), quoted) !== texts.json(id)) return true
  }
  return false
}

/** Lets `JSON.stringify` write a bigint as a string of digits, until the result is disposed. */
const bigIntsInJson = (): Disposable => {
  const prototype = BigInt.prototype as { toJSON?: () => string }
  if (prototype.toJSON !== undefined) return { [Symbol.dispose]: () => {} }
  prototype.toJSON = function(this: bigint): string {
    return String(this)
  }
  return { [Symbol.dispose]: () => delete prototype.toJSON }
}

const BIGINTS = "an integer beyond 2^53 reaches a model as a bigint"

interface Source extends Pick<Read, "history" | "otherOutputs"> {
  readonly model: Model
  readonly quoted?: ReadonlySet<string> | undefined
}

/**
 * Checks a history with its custom model. The last call of `check` gets the model whose result counts.
 *
 * A history that holds only with a doubtful meaning of a reply is refused.
 */
export const checkCustom = async (
  file: string,
  given: Source,
  check: (model: Model) => Promise<Found>
): Promise<Found> => {
  if (!isOwn(given.model)) return check(given.model)
  const { history, otherOutputs } = given
  const source = { ...given, model: withClientNames(given.model, history) }
  const isDoubtful = (x: Operation): boolean => otherOutputs!(x).length > otherOutputs!(x, true).length
  const row = otherOutputs && history.ops.keys().find((n) => isAnswered(history, n) && isDoubtful(history.operation(n)))
  if (row === undefined) return checkWithBigInts(source, check)
  const certain = await checkWithBigInts({ ...source, otherOutputs: (x) => otherOutputs!(x, true) }, check)
  if (certain.report.verdict !== "illegal") return certain
  const found = await checkWithBigInts(source, check)
  if (found.report.verdict !== "ok") return found
  const reason = `${history.operation(row).op} returns results elsewhere, and repeats its value here. `
    + "The history is illegal unless such a reply means null; if it does, write nil or null as that reply"
  throw new HistoryError({ file, line: history.lines[row]!, reason })
}

/**
 * A model that passes its ids through `JSON.stringify` throws at a bigint. That model gets strings of digits instead, if it
 * does not compute with them, and if both forms have the same verdict.
 */
const checkWithBigInts = async (
  { history, model, otherOutputs, quoted = new Set() }: Source,
  check: (model: Model) => Promise<Found>
): Promise<Found> => {
  const withMeanings = (x: Operation): Ambiguous => {
    const others = x.return === null ? [] : otherOutputs?.(x) ?? []
    return others.length === 0 ? x : { ...x, otherOutputs: others }
  }
  const withStrings = otherOutputs === undefined ? model : translating(model, withMeanings)
  if (!hasLargeIntegers(history, quoted)) return check(withStrings)
  // A program's output is compared by its text, which is the same in both forms.
  const outputOf = (x: Operation): Json => programOf(model) === undefined ? withBigInts(x.output, quoted) : x.output
  const exact = translating(model, (x) => ({
    ...withMeanings(x),
    value: withBigInts(x.value, quoted),
    output: outputOf(x)
  }))
  try {
    return await check(exact)
  } catch {
    const { report: { verdict } } = await (async (): Promise<Found> => {
      using _ = bigIntsInJson()
      return await check(exact)
    })().catch((error: unknown) => {
      throw error instanceof TypeError ? new TypeError(`${error.message} (${BIGINTS})`, { cause: error }) : error
    })
    const found = await check(withStrings)
    if (found.report.verdict === verdict || found.report.verdict === "unknown") return found
    throw new TypeError(`${BIGINTS}, which JSON does not keep: use structuredClone, isDeepStrictEqual or canonical`)
  }
}
