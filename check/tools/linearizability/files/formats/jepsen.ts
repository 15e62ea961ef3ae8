// Histories as Jepsen, Knossos and Elle have them: a vector or list of maps, or just maps, each an event:
// `{:process 3, :type :invoke, :f :cas, :value [1 4], :time 5120, :index 17}`; in JSON an array of objects.
// Porcupine's logs of a map are written so, too: `{:process 0, :type :invoke, :f :append, :key "4", :value "x 0 1 y"}`.
import type { Json } from "../../history/Texts.ts"
import { NOT_LOADED } from "./Format.ts"
import type { FormatReader, Sink } from "./Format.ts"
import { END } from "./Forms.ts"
import type { Forms } from "./Forms.ts"

/** For the bytes that open a sequence of events: those that close it. */
const closing = new Map([["[", "]"], ["(", ")"]].map(([open, close]) => [open!.charCodeAt(0), close!.charCodeAt(0)]))

/** A vector or list of maps, or one map after the other. */
export class MapsReader<Item> implements FormatReader {
  readonly #forms: Forms
  readonly #sink: Sink<Item>
  readonly #itemOf: (form: Json) => Item | undefined
  /** What closes the sequence of events, or END if it has been closed; `undefined` where there is no sequence. */
  #close: number | undefined
  /** The error if the sequence isn't closed. */
  #isOpen: Error | undefined
  readonly #fastItem: (() => Item | undefined) | undefined
  #isFirst = true

  /** `fastItem` reads the next item of `forms` without making a form of it, where it can. */
  constructor(forms: Forms, sink: Sink<Item>, itemOf: (form: Json) => Item | undefined, fastItem?: () => Item | undefined) {
    this.#forms = forms
    this.#sink = sink
    this.#itemOf = itemOf
    this.#fastItem = fastItem
  }

  get line(): number {
    return this.#forms.line
  }

  get operations(): number {
    return this.#sink.operations
  }

  read(bytes: Uint8Array, end: number, isLast: boolean): number {
    return this.#forms.block(bytes, end, isLast, () => this.#next())
  }

  /** Reads what comes next; false at the end. */
  #next(): boolean {
    const forms = this.#forms
    const next = forms.next()
    if (next === END) return false
    if (this.#close === END) throw forms.error("there is more behind the end of the history")
    if (next === this.#close) {
      this.#close = END
      this.#isOpen = undefined
      forms.pass()
    } else if (this.#isFirst && closing.has(next)) {
      this.#close = closing.get(next)
      this.#isOpen = forms.error("the history that begins here does not end")
      forms.pass()
    } else if (!this.#item()) return false
    this.#isFirst = false
    return true
  }

  /** False if the item must be read again later. */
  #item(): boolean {
    const forms = this.#forms
    const { at, line } = forms
    const item = this.#fastItem?.() ?? this.#itemOf(forms.form())
    const wrong = item === undefined ? "not an event: expected a map of process, type, f and value" : this.#sink.add(item, line)
    if (wrong === undefined) return true
    if (wrong !== NOT_LOADED) throw forms.error(wrong, at)
    forms.at = at
    forms.line = line
    return false
  }

  end() {
    if (this.#isOpen !== undefined) throw this.#isOpen
    this.#sink.end()
  }
}
