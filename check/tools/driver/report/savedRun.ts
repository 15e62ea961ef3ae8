/** The file of a saved run: one JSON document, with a line for each action and each exchange. */
import * as Result from "effect/Result"
import type * as Schema from "effect/Schema"
import { badLine } from "../../../../src/wire/jsonText.ts"
import { printable } from "../../pages/text.ts"
import { checkJson } from "../../support/checkJson.ts"
import { excerpt } from "../adapter/parseReply.ts"
import type { SavedRun } from "../campaign/Report.ts"
import type { Exchange } from "../run/Run.ts"
import { actionSchemas, calmSchema, Document, Labeled } from "./savedRunSchema.ts"

/** A text is not a saved run. The message is one line, with the place and the reason. */
export class BadSavedRun extends Error {
  override readonly name = "BadSavedRun"
}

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
    const reason = printable(message.replace(/ (in JSON )?at position.*| is not valid JSON$/, ""))
    throw new BadSavedRun(`${file}:${badLine(text)}: not a JSON document: ${reason}`)
  }
}

/** Throws `BadSavedRun`, whose message begins with `file`. */
export const parseSavedRun = (text: string, file: string): SavedRun => {
  const json = parse(text, file)
  const decode = <A>(schema: Schema.Codec<A>, value: unknown, at?: string): A =>
    Result.getOrThrowWith(checkJson(schema, value), ({ field, found, reason }) => {
      const place = [at, field].filter(Boolean).join(".") || "the document"
      const problem = found === undefined ? "is missing" : `is ${printable(excerpt(found))}`
      return new BadSavedRun(`${file}: ${place} ${problem}, and must be ${reason}`)
    })
  const { calm, ...run } = decode(Document, json)
  const ending = (calm !== undefined || run.rule === "Stuck") && { calm: decode(calmSchema(run.servers), calm, "calm") }
  const schemas = actionSchemas(run.servers)
  const actions = run.actions.map((action, n) => {
    const at = `actions[${n}]`
    return decode(schemas[decode(Labeled, action, at).op], action, at)
  })
  // A replay only compares the text of the exchanges with its own, so their fields need no check.
  return { ...run, ...ending, actions, transcript: run.transcript as ReadonlyArray<Exchange> }
}
