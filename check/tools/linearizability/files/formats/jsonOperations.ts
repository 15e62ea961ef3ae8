// Parses operations in Lockstep's own format that are not one per line: in a JSON array, or with their fields on
// several lines.
import { HistoryWriter } from "../../history/History.ts"
import type { Json } from "../../history/Texts.ts"
import { Times } from "./exact.ts"
import type { FormatReader, Reading } from "./Format.ts"
import { MapsReader } from "./jepsen.ts"
import { JsonForms } from "./json.ts"
import { Omissions } from "./Omissions.ts"
import type { StrictLines } from "./strict.ts"

export class JsonOperations implements FormatReader {
  missing: (() => Promise<void>) | undefined = () => this.#load()
  readonly #reading: Reading
  readonly #writer = new HistoryWriter()
  readonly #omissions = new Omissions()
  readonly #maps: MapsReader<Json>
  #strict: StrictLines | undefined

  constructor(reading: Reading) {
    this.#reading = reading
    const sink = {
      add: (json: Json, line: number): undefined => this.#strict!.json(json, line),
      operations: 0,
      end: () => {}
    }
    this.#maps = new MapsReader(new JsonForms(reading.file, new Set(["call", "return"])), sink, (form) => form)
  }

  get line(): number {
    return this.#maps.line
  }

  get operations(): number {
    return this.#writer.length
  }

  read(bytes: Uint8Array, end: number, isLast: boolean): number {
    return this.missing === undefined ? this.#maps.read(bytes, end, isLast) : 0
  }

  async #load() {
    const { StrictLines } = await import("./strict.ts")
    this.#strict = new StrictLines(this.#reading, this.#writer, new Times(), this.#omissions)
    this.missing = undefined
  }

  end() {
    this.#maps.end()
    if (this.#strict!.isBundle) return
    this.#reading.emit(this.#omissions.resolve(this.#writer.end(), this.#reading.file))
  }
}
