/** The file of a saved run: one JSON document, with a line for each action and each exchange. */
import { printable } from "../../pages/text.ts"
import { excerpt } from "../adapter/parseReply.ts"
import type { SavedRun } from "../campaign/Report.ts"
import { allRules } from "../run/Violation.ts"

/** A text is not a saved run. The message is one line, with the place and the reason. */
export class BadSavedRun extends Error {
  override readonly name = "BadSavedRun"
}

export const serverRange = { least: 2, most: 9 } as const

const format: SavedRun["format"] = "lockstep-drive-1"

type Fields = Readonly<Record<string, unknown>>

const isObject = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value)

export const savedRunText = ({ actions, transcript, ...head }: SavedRun): string => {
  const list = (items: ReadonlyArray<object>): string =>
    `[\n${items.map((item) => JSON.stringify(item)).join(",\n")}\n]`
  return `${JSON.stringify(head).slice(0, -1)},\n"actions":${list(actions)},\n"transcript":${list(transcript)}}\n`
}

const parse = (text: string, file: string): unknown => {
  if (text.trim() === "") throw new BadSavedRun(`${file}: the file is empty`)
  try {
    return JSON.parse(text)
  } catch (error) {
    const { message } = error as Error
    const line = /\(line (\d+)/.exec(message)?.[1]
    const reason = printable(message.replace(/ (in JSON )?at position.*| is not valid JSON$/, ""))
    throw new BadSavedRun(`${file}${line === undefined ? "" : `:${line}`}: not a JSON document: ${reason}`)
  }
}

/** Throws `BadSavedRun`, whose message begins with `file`. */
export const parseSavedRun = (text: string, file: string): SavedRun => {
  const expect = (isRight: boolean, field: string, found: unknown, expected: string): void => {
    if (isRight) return
    const problem = found === undefined ? "is missing" : `is ${printable(excerpt(found))}`
    throw new BadSavedRun(`${file}: ${field} ${problem}, and must be ${expected}`)
  }
  const whole = (field: string, value: unknown, least: number, most = Number.MAX_SAFE_INTEGER): void => {
    const range = most === Number.MAX_SAFE_INTEGER ? "on" : `to ${most}`
    const isRight = Number.isInteger(value) && (value as number) >= least && (value as number) <= most
    expect(isRight, field, value, `a whole number from ${least} ${range}`)
  }
  const object = (field: string, value: unknown): Fields => {
    expect(isObject(value), field, value, "an object")
    return value as Fields
  }
  const list = (field: string, value: unknown): ReadonlyArray<unknown> => {
    expect(Array.isArray(value), field, value, "a list")
    return value as ReadonlyArray<unknown>
  }
  const oneOf = (field: string, value: unknown, choices: ReadonlyArray<unknown>): void =>
    expect(choices.includes(value), field, value, `one of ${choices.join(", ")}`)

  const run = object("the document", parse(text, file))
  expect(run["format"] === format, "format", run["format"], `"${format}", as lockstep drive --save writes it`)
  whole("servers", run["servers"], serverRange.least, serverRange.most)
  whole("seed", run["seed"], 0)
  oneOf("rule", run["rule"], allRules)
  list("ignore", run["ignore"]).forEach((rule, n) => oneOf(`ignore[${n}]`, rule, allRules))
  list("transcript", run["transcript"]).forEach((exchange, n) => object(`transcript[${n}]`, exchange))
  const server = (field: string, value: unknown): void => whole(field, value, 1, run["servers"] as number)
  list("actions", run["actions"]).forEach((item, n) => {
    const at = `actions[${n}]`
    const action = object(at, item)
    const { keep, op } = action
    oneOf(`${at}.op`, op, ["start", "tick", "deliver", "lose", "cut", "propose", "compact"])
    whole(`${at}.label`, action["label"], 0)
    if (op === "deliver" || op === "lose") {
      const message = object(`${at}.message`, action["message"])
      for (const field of ["from", "to"]) server(`${at}.message.${field}`, message[field])
      for (const field of ["sentAt", "position"]) whole(`${at}.message.${field}`, message[field], 0)
      expect(typeof message["text"] === "string", `${at}.message.text`, message["text"], "a string")
      expect(typeof (keep ?? false) === "boolean", `${at}.keep`, keep, "true or false")
      return
    }
    expect(!("message" in action), `${at}.message`, action["message"], `absent in a ${op as string}`)
    server(`${at}.server`, action["server"])
    if (op === "tick") whole(`${at}.ms`, action["ms"], 1)
    if (op === "cut") server(`${at}.peer`, action["peer"])
    if (op === "propose") whole(`${at}.value`, action["value"], 1)
  })
  return run as unknown as SavedRun
}
