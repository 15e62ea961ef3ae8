// Reads the history out of a page of Porcupine, which has it as one line of JSON in its script. Nothing is executed.
import { HistoryError } from "../../history/History.ts"
import type { Json } from "../../history/Texts.ts"
import { endOfLine, LINE_FEED } from "./Format.ts"
import type { FormatReader, Meaning, Read, Reading } from "./Format.ts"
import { parseJson } from "./json.ts"
import { described } from "./labDescriptions.ts"
import { PorcupineOperations } from "./porcupineOperations.ts"

const BEFORE_DATA = "const data ="

/** All operations are on one line, so a report names no lines. */
const NO_LINE = 0

const fieldOf = (json: Json | undefined, name: string): Json | undefined =>
  typeof json === "object" && json !== null ? (json as Readonly<Record<string, Json>>)[name] : undefined

const isList = (json: Json | undefined): json is ReadonlyArray<Json> => Array.isArray(json)

const quoted = (text: string): string => JSON.stringify(text.length > 100 ? `${text.slice(0, 100)}…` : text)

export class PorcupinePage implements FormatReader {
  line = 1
  readonly #file: string
  readonly #operations: PorcupineOperations
  #annotations = 0
  #isVersioned: boolean | undefined

  constructor({ emit, file }: Reading, meaning: Meaning) {
    this.#file = file
    const emitNoted = (read: Read): void => {
      const count = this.#annotations
      emit(count === 0 ? read : { ...read, passedOver: [count === 1 ? "an annotation" : `${count} annotations`] })
    }
    this.#operations = new PorcupineOperations({ file, emit: emitNoted }, meaning)
  }

  get operations(): number {
    return this.#operations.operations
  }

  read(bytes: Uint8Array, end: number, isLast: boolean): number {
    if (!isLast) return 0
    const data = this.#dataIn(Buffer.from(bytes.buffer, bytes.byteOffset, end))
    // Before Porcupine had annotations, the data were the list of partitions.
    const partitions = isList(data) ? data : fieldOf(data, "Partitions")
    if (!isList(partitions)) throw this.#error("the page's data have no Partitions")
    const annotations = fieldOf(data, "Annotations")
    this.#annotations = isList(annotations) ? annotations.length : 0
    for (const partition of partitions) {
      const history = fieldOf(partition, "History")
      if (!isList(history)) throw this.#error("a partition of the page has no History")
      for (const element of history) this.#add(element)
    }
    return end
  }

  end(): void {
    this.#operations.end()
  }

  #dataIn(page: Buffer): Json {
    const at = page.indexOf(BEFORE_DATA)
    if (at < 0) throw this.#error(`the page has no history: no line has "${BEFORE_DATA}"`)
    for (let i = 0; i < at; i++) if (page[i] === LINE_FEED) this.line++
    const text = page.toString("utf8", at + BEFORE_DATA.length, endOfLine(page, at, page.length))
    try {
      return parseJson(text) as Json
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
      throw this.#error("the page's data are not one line of JSON: the file is truncated, or was reformatted")
    }
  }

  #add(element: Json): void {
    const description = fieldOf(element, "Description")
    if (typeof description !== "string") throw this.#error("an operation of the page has no Description")
    const x = described(description)
    if (x === undefined) {
      throw this.#error(
        `${quoted(description)} is no get, put or append of the MIT labs, whose pages alone can be read; `
          + "write the operations as JSON instead (docs/check/history-formats.md)"
      )
    }
    if (x.isVersioned !== (this.#isVersioned ??= x.isVersioned)) {
      throw this.#error(`${quoted(description)}: some operations have a version, and others have none`)
    }
    // Newer pages renumber Start and End, and keep the test's own times beside them.
    const time = (name: string): Json => fieldOf(element, `Original${name}`) ?? fieldOf(element, name) ?? ""
    const [ClientId, Call, Return] = [fieldOf(element, "ClientId") ?? null, time("Start"), time("End")]
    const wrong = this.#operations.add({ ClientId, Input: x.Input, Call, Output: x.Output, Return }, NO_LINE)
    if (wrong !== undefined) throw this.#error(`${quoted(description)}: ${wrong}`)
  }

  #error(reason: string): HistoryError {
    return new HistoryError({ file: this.#file, line: this.line, reason })
  }
}
