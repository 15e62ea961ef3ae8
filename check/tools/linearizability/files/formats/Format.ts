// What all formats have in common: each reads blocks of bytes, and hands on every history as soon as it is whole.
import type { History, Operation } from "../../history/History.ts"
import type { Json } from "../../history/Texts.ts"
import type { EventStore } from "./events.ts"
import type { Pairs } from "./Pairs.ts"
import type { StepTable } from "./StepTable.ts"

/** A history as a file has it. Of the histories in a bundle each has its id, its model and perhaps its verdict. */
export interface Read {
  readonly history: History
  readonly id?: string
  readonly model?: string
  readonly expected?: "ok" | "illegal"
  /** What of the file is no operation, in words. */
  readonly passedOver?: ReadonlyArray<string>
  /** What goes for values and outputs where the model doesn't know what the file has. */
  readonly usual?: { readonly values: Int32Array; readonly outputs: Int32Array }
  /** For a custom model: the other outputs that a recorded reply matches. `onlyCertain` omits the doubtful ones. */
  readonly otherOutputs?: ((x: Operation, onlyCertain?: boolean) => ReadonlyArray<Json>) | undefined
  /** Guesses about the file's meaning, in words. */
  readonly notes?: ReadonlyArray<string>
  /** The keys that are no strings, by their names. */
  readonly keyForms?: ReadonlyMap<string, Json>
  /** The file has transactions, and `history` has the plain operations among them. */
  readonly hasTransactions?: boolean
  /** The transactions of a file without events. */
  readonly steps?: StepTable
  /** False if a completion has no invocation; and if such a one names no process. */
  readonly hasRealTime?: boolean
  readonly hasProcesses?: boolean
}

/** What `:fail` may mean for a compare-and-set: that it certainly had no effect, or that the value was another. */
export const failMeanings = ["no-effect", "answered-no"] as const
export type FailMeans = (typeof failMeanings)[number]

/** Whether the objects' keys are in the values of events, as `[key value]`, or there are none. */
export const keyPlaces = ["in-values", "none"] as const
export type KeyPlace = (typeof keyPlaces)[number]

/** A read that answered nil: was nothing there, or does nobody know what was read? */
export const nilMeanings = ["absent", "anything"] as const
export type NilMeans = (typeof nilMeanings)[number]

export type OperationTest = (op: string) => boolean

/** What a reader may know of a custom model. The name of an operation says nothing about what that model does with it. */
export interface CustomModel {
  /** Whether the model lists this operation. */
  readonly lists: (op: string) => boolean
  /** False if the model has this operation from a built-in model, whose conventions then apply. */
  readonly defines: (op: string) => boolean
  /** Whether the operation takes an argument. A handwritten `step` does not tell. */
  readonly takesValue: (op: string) => boolean | undefined
  readonly hasPartition: boolean
  /** The rules for events, which are loaded only for such a model. */
  readonly keyPlace: (history: History, pairs: Pairs, file: string, takesValue: OperationTest) => KeyPlace
  readonly replies: (history: History, isCustom: OperationTest, takesValue: OperationTest) => Read["otherOutputs"]
}

/** What a format means by its events, where formats differ or somebody has told. */
export interface Meaning {
  readonly fail: FailMeans
  /** Found out unless told. */
  readonly keys?: KeyPlace | undefined
  /** The name of the model, if somebody has given one. */
  readonly model?: string | undefined
  readonly custom?: CustomModel | undefined
  /** Plain operations are to be judged as transactions of one step. */
  readonly asTransactions?: boolean | undefined
}

/** Takes what a file has, one after the other, and says what is wrong with it, if something is. */
export interface Sink<Item> {
  readonly operations: number
  readonly add: (item: Item, line: number) => string | undefined
  readonly end: () => void
}

/** Stores the transactions of a history (check/tools/transactions has it). */
export interface TransactionSink extends EventStore {
  /** Takes the rest of the history, whose plain operations become transactions. */
  readonly finish: (read: Read) => void
}

/** In place of the sink of transactions, and from `Sink.add`: the reader stops before the event, and gets it again. */
export const NOT_LOADED = "the checker of transactions is not loaded"

/** What a format's reader is told. */
export interface Reading {
  /** For error messages. */
  readonly file: string
  readonly emit: (read: Read) => void
  /** Who takes the events of transactions; without it they are refused. */
  readonly transactions?: (() => TransactionSink | typeof NOT_LOADED) | undefined
}

/** Reads one file of one format. Its methods throw a `HistoryError` at the first thing that is wrong. */
export interface FormatReader {
  /**
   * Reads what is whole (lines, forms) of `bytes` up to `end` and returns where it stopped: what lies behind comes again
   * as the beginning of the next block. The last block ends in a line break, and none is empty. `bytes` is written over afterwards.
   */
  readonly read: (bytes: Uint8Array, end: number, isLast: boolean) => number
  /** Set when `read` has stopped because it needs something that must be loaded first; then it is called again. */
  readonly missing?: (() => Promise<void>) | undefined
  /** The line at which `read` has stopped, from 1. */
  readonly line: number
  /** Operations so far. */
  readonly operations: number
  /** The file is over. */
  readonly end: () => void
}

/** The bytes that readers look for. */
export const TAB = 0x09
export const LINE_FEED = 0x0a
export const SPACE = 0x20
export const QUOTE = 0x22
export const COLON = 0x3a
export const BACKSLASH = 0x5c

/** Where the line at `start` ends: at its line break, or at `end`. */
export const endOfLine = (bytes: Uint8Array, start: number, end: number): number => {
  const at = bytes.indexOf(LINE_FEED, start)
  return at < 0 || at > end ? end : at
}

export const startsWith = (bytes: Uint8Array, at: number, word: Uint8Array): boolean => {
  for (let i = 0; i < word.length; i++) if (bytes[at + i] !== word[i]) return false
  return true
}

export const isDigit = (byte: number): boolean => byte >= 0x30 && byte <= 0x39
