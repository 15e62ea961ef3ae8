// The values that the operations of a built-in model write, remove and return, as canonical texts. A custom model has
// no such description, because the name of an operation proves nothing about its effect.
import type { Operation } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { canonical } from "../history/Texts.ts"
import type { Json } from "../history/Texts.ts"
import { models } from "../models/index.ts"

export interface Contents {
  /** A register holds one value, and the other kinds hold several. */
  readonly kind: "register" | "text" | "set" | "queue" | "unordered-queue"
  readonly initial: ReadonlyArray<string>
  /** The value that the operation writes or adds, if it takes effect. */
  readonly written: (x: Operation) => string | undefined
  /** The value that the operation may remove from a text or a set, or `EVERYTHING`. */
  readonly removed: (x: Operation) => string | undefined
  /** The values in the result of a read or a dequeue. `undefined` for other operations, and for an ambiguous text. */
  readonly returned: (x: Operation) => ReadonlyArray<string> | undefined
}

/** No JSON value has this text. */
export const EVERYTHING = "*"

export const isQueue = ({ step }: Model): boolean =>
  step === models["queue"]!.step || step === models["unordered-queue"]!.step

/** `operations` are those of one object, including the failed ones. */
export const contentsOf = (model: Model, operations: ReadonlyArray<Operation>): Contents | undefined => {
  const name = Object.values(models).find(({ step }) => step === model.step)?.name
  switch (name) {
    case "register":
    case "cas":
      return register(model.init as string, null)
    case "kv":
    case "kv-empty": {
      const whole = register(model.init as string, name === "kv" ? null : "")
      return operations.some(({ op }) => op === "append") ? text(whole, operations) : whole
    }
    case "set":
      return {
        kind: name,
        initial: model.init as ReadonlyArray<string>,
        written: (x) => (x.op === "add" && x.output !== false ? canonical(x.value) : undefined),
        removed: (x) => (x.op === "remove" ? canonical(x.value) : undefined),
        returned: (x) => (x.op === "read" && x.return !== null ? listOf(x.output).map(canonical) : undefined)
      }
    case "queue":
    case "unordered-queue":
      return {
        kind: name,
        initial: name === "queue" ? listOf(model.init as Json).map(canonical) : model.init as ReadonlyArray<string>,
        written: (x) => (x.op === "enq" ? canonical(x.value) : undefined),
        removed: () => undefined,
        returned: (x) =>
          x.op !== "deq" || x.return === null ? undefined : x.output === null ? [] : [canonical(x.output)]
      }
    default:
      return undefined
  }
}

const listOf = (value: Json): ReadonlyArray<Json> => value as ReadonlyArray<Json>

const register = (init: string, absent: Json): Contents => ({
  kind: "register",
  initial: [init],
  written: ({ op, output, value }) => {
    if (op === "read" || op === "get" || output === false) return undefined
    return canonical((op === "cas" ? listOf(value)[1] : value) ?? absent)
  },
  removed: () => undefined,
  returned: (x) => ((x.op === "read" || x.op === "get") && x.return !== null ? [canonical(x.output)] : undefined)
})

/** A text is the list of the strings that were put and appended. */
const text = (whole: Contents, operations: ReadonlyArray<Operation>): Contents => {
  const isPiece = (value: string | undefined): value is string =>
    value !== undefined && value !== "null" && value !== '""'
  const initial = whole.initial.filter(isPiece)
  const pieces = [...initial, ...operations.map(whole.written).filter(isPiece)]
  const split = splitter(new Set(pieces.map((piece) => JSON.parse(piece) as string)))
  return {
    kind: "text",
    initial,
    written: (x) => [whole.written(x)].find(isPiece),
    removed: (x) => (x.op !== "append" && whole.written(x) !== undefined ? EVERYTHING : undefined),
    returned: (
      x
    ) => (whole.returned(x) === undefined ? undefined : split(x.output as string | null ?? "")?.map(canonical))
  }
}

/**
 * Splits a string into `pieces`, or returns `undefined` if there are several ways. If there is no way, the only item
 * is what follows the longest prefix that can be split.
 */
const splitter = (pieces: ReadonlySet<string>): (string: string) => ReadonlyArray<string> | undefined => {
  const lengths = new Set(Array.from(pieces, ({ length }) => length))
  return (string) => {
    /** For each prefix: the number of its splits, up to 2, and the start of its last piece. */
    const ways = new Uint8Array(string.length + 1).fill(1, 0, 1)
    const starts = new Int32Array(string.length + 1)
    for (let start = 0; start < string.length; start++) {
      if (ways[start] === 0) continue
      for (const length of lengths) {
        const end = start + length
        if (end > string.length || !pieces.has(string.slice(start, end))) continue
        ways[end] = Math.min(2, ways[end]! + ways[start]!)
        starts[end] = start
      }
    }
    if (ways[string.length] === 0) return [string.slice(ways.findLastIndex((count) => count > 0))]
    if (ways[string.length] === 2) return undefined
    const found: Array<string> = []
    for (let end = string.length; end > 0; end = starts[end]!) found.push(string.slice(starts[end], end))
    return found.reverse()
  }
}
