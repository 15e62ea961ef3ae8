// The readers of events in EDN and in JSON. They share most of their modules, and are loaded together.
import { EdnEventForms } from "./EdnEventForms.ts"
import { Events } from "./events.ts"
import { ednEvent, jsonEvent } from "./fields.ts"
import type { FormatReader, Meaning, Reading } from "./Format.ts"
import { MapsReader } from "./jepsen.ts"
import { JsonForms } from "./json.ts"

export const edn = (reading: Reading, meaning: Meaning): FormatReader => {
  const forms = new EdnEventForms(reading.file)
  return new MapsReader(forms, new Events(reading, meaning), ednEvent, () => forms.event())
}

export const json = (reading: Reading, meaning: Meaning): FormatReader =>
  new MapsReader(new JsonForms(reading.file), new Events(reading, meaning), jsonEvent)
