// Makes an event of the fields of a map, in EDN or JSON.
import type { Json } from "../../history/Texts.ts"
import type { Event } from "./events.ts"

type Fields = { readonly [name: string]: Json }

const usual = ["process", "type", "f", "key", "value", "index", "time", "error", "final?"]
const ednNames = new Set(usual.map((name) => `:${name}`))
const jsonNames = new Set(usual)

/** `:start-ts`, `start_ts`, `startTs`, `read-timestamp` and the like. */
const START = /^:?(?:(?:start|begin|read|snapshot)[-_]?(?:ts|timestamp)|sts)$/i
const COMMIT = /^:?(?:commit[-_]?(?:ts|timestamp)|cts)$/i

const isMap = (form: Json | undefined): form is Fields =>
  typeof form === "object" && form !== null && !Array.isArray(form)

/** Adds the timestamps and the names of the other fields, if the map has more than the usual ones. */
const withOthers = (event: Event, map: Fields, known: ReadonlySet<string>): Event => {
  const ignored: Array<string> = []
  let startTs: Json | undefined
  let commitTs: Json | undefined
  for (const name in map) {
    if (known.has(name) || map[name] === null) continue
    if (startTs === undefined && START.test(name)) startTs = map[name]
    else if (commitTs === undefined && COMMIT.test(name)) commitTs = map[name]
    else ignored.push(name)
  }
  if (ignored.length === 0 && (startTs ?? commitTs) === undefined) return event
  // A spread takes several times as long.
  const { error, f, final, index, key, process, time, type, value } = event
  return { process, type, f, key, value, index, time, error, final, startTs, commitTs, ignored }
}

/** Adds the fields of an event in EDN that are not among the usual ones. */
export const withOtherEdnFields = (event: Event, others: Fields): Event => withOthers(event, others, ednNames)

/** An event in EDN, also as a record: `#jepsen.history.Op{…}`. */
export const ednEvent = (form: Json): Event | undefined => {
  if (!isMap(form)) return undefined
  const [tag] = Object.keys(form)
  const map = tag?.startsWith("#") ? form[tag] : form
  if (!isMap(map)) return undefined
  const { ":process": process, ":type": type, ":f": f, ":key": key, ":value": value } = map
  const { ":index": index, ":time": time, ":error": error, ":final?": final } = map
  return withOthers({ process, type, f, key, value, index, time, error, final }, map, ednNames)
}

/** An event in JSON. */
export const jsonEvent = (map: Json): Event | undefined => {
  if (!isMap(map)) return undefined
  const { error, f, "final?": final, index, key, process, time, type, value } = map
  return withOthers({ process, type, f, key, value, index, time, error, final }, map, jsonNames)
}
