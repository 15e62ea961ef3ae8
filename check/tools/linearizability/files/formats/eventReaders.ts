// The readers of Jepsen's and Porcupine's formats. They share most of their modules, and are loaded together.
import { EdnEventForms } from "./EdnEventForms.ts"
import { Events } from "./events.ts"
import { ednEvent, jsonEvent } from "./fields.ts"
import type { FormatReader, Meaning, Reading } from "./Format.ts"
import { MapsReader } from "./jepsen.ts"
import { JepsenLogReader } from "./jepsenLog.ts"
import { JsonForms } from "./json.ts"
import { PorcupineOperations } from "./porcupineOperations.ts"

export const edn = (reading: Reading, meaning: Meaning): FormatReader => {
  const forms = new EdnEventForms(reading.file)
  return new MapsReader(forms, new Events(reading, meaning), ednEvent, () => forms.event())
}

export const json = (reading: Reading, meaning: Meaning): FormatReader =>
  new MapsReader(new JsonForms(reading.file), new Events(reading, meaning), jsonEvent)

export const log = (reading: Reading, meaning: Meaning): FormatReader => new JepsenLogReader(reading, meaning)

export const porcupineJson = (reading: Reading, meaning: Meaning): FormatReader =>
  new MapsReader(new JsonForms(reading.file), new PorcupineOperations(reading, meaning), (form) => form)
