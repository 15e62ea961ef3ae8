// Parses operations in Lockstep's own format that are not one per line: in a JSON array, or with their fields on
// several lines.
import { HistoryWriter } from "../../history/History.ts"
import type { Json } from "../../history/Texts.ts"
import { Times } from "./exact.ts"
import type { FormatReader, Reading, Sink } from "./Format.ts"
import { MapsReader } from "./jepsen.ts"
import { JsonForms } from "./json.ts"
import { Omissions } from "./Omissions.ts"
import { StrictLines } from "./strict.ts"

export const jsonOperations = (reading: Reading): FormatReader => {
  const writer = new HistoryWriter()
  const omissions = new Omissions()
  const strict = new StrictLines(reading, writer, new Times(), omissions)
  const sink: Sink<Json> = {
    get operations() {
      return writer.length
    },
    add: (json, line) => strict.json(json, line),
    end: () => {
      if (!strict.isBundle) reading.emit(omissions.resolve(writer.end(), reading.file))
    }
  }
  return new MapsReader(new JsonForms(reading.file, new Set(["call", "return"])), sink, (form) => form)
}
