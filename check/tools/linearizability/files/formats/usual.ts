// Events as Jepsen mostly logs them. One expression reads such a line at once: for the few thousand lines of a usual
// history this takes a fifth of the time that EDN takes, form by form.
import type { Json } from "../../history/Texts.ts"
import type { Event } from "./events.ts"

const type = ":invoke|:ok|:fail|:info"
const value = String.raw`nil|-?\d{1,15}|\[-?\d{1,15} -?\d{1,15}\]|:[\w-]+|"[^"\\]*"`

const logLine = new RegExp(String.raw`^(?:.*[\s\]])?(\d{1,9})\s+(${type})\s+(:[\w-]+)\s+(${value})\s*$`)

/** The event in a line such as `INFO  jepsen.util - 3  :invoke  :cas  [1 4]`. */
export const eventInLog = (line: string): Event | undefined => {
  const found = logLine.exec(line)
  return found === null ? undefined : { process: Number(found[1]), type: found[2], f: found[3], value: valueOf(found[4]!) }
}

const valueOf = (text: string): Json => {
  switch (text[0]) {
    case "n":
      return null
    case ":":
      return text
    case '"':
      return text.slice(1, -1)
    case "[":
      return text.slice(1, -1).split(" ").map(Number)
    default:
      return Number(text)
  }
}
