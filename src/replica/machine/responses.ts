/**
 * The outcome of `apply`, as the text that a session caches. `version` is the group's when the command was applied.
 *
 *     response = version ("~" exact)? "=" json?   a result; without JSON: `undefined`
 *              | version "!" message              `apply` has thrown
 *
 * `exact` is the state codec's text in base64url, if the JSON does not give the result back. Earlier releases skip it.
 * It is empty if it would be too long.
 */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import type { Response } from "../../kv/Map.ts"
import { withinDepth } from "../state/nesting.ts"
import { isPlain } from "../state/objects.ts"
import { changeOf } from "./changeOf.ts"
import { exactText, fromExactText, textCodec } from "./commands.ts"
import { maxExactLength, maxResultLength } from "./limits.ts"
import { reasonOf } from "./reasons.ts"

interface HasResults<A> {
  readonly result?: Schema.Codec<A, unknown>
}

/** A replacer for `JSON.stringify` that throws where a value would not come back as it is. */
function onlyJson(this: Record<string, unknown>, key: string, replaced: unknown): unknown {
  const value = this[key]
  const isJson = typeof value === "object"
    ? value === null || (value === replaced && (Array.isArray(value) || isPlain(value)))
    : value === undefined
    ? !Array.isArray(this)
    : typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)
  if (isJson) return value
  const what = typeof value === "object" ? value?.constructor?.name : typeof value === "number" ? value : typeof value
  throw new TypeError(key === "" ? `${what}` : `${what} at ${JSON.stringify(key)}`)
}

const resultText = <A>({ result: schema }: HasResults<A>, result: A): string => {
  try {
    if (schema !== undefined) return textCodec(schema).encode(result)
    const text = JSON.stringify(result, onlyJson) ?? ""
    withinDepth(result)
    return text
  } catch (error) {
    throw new TypeError(
      schema === undefined
        ? `the result is not JSON (${reasonOf(error)}): give the machine a result Schema`
        : `the result does not fit its Schema: ${reasonOf(error)}`,
      { cause: error }
    )
  }
}

const fromJson = <A>({ result: schema }: HasResults<A>, text: string): A =>
  schema !== undefined ? textCodec(schema).decodeLeniently(text) : text === "" ? undefined as A : JSON.parse(text)

const schemaOf = <A>({ result }: HasResults<A>): Schema.Codec<A, unknown> => result ?? Schema.Any

/** This function never throws: the JSON alone decides whether a command succeeds, as on every release. */
const exactPart = <A>(machine: HasResults<A>, result: A, json: string): string => {
  const change = Result.try(() => changeOf(result, fromJson(machine, json)))
  if (Result.isSuccess(change) && change.success === undefined) return ""
  const exact = Result.try(() => Buffer.from(exactText(schemaOf(machine), result)).toString("base64url"))
  if (Result.isFailure(exact)) return ""
  return exact.success.length > maxExactLength ? "~" : `~${exact.success}`
}

/** The response for a result. Throws if the result cannot be encoded. */
export const succeeded = <A>(machine: HasResults<A>, version: number, result: A): string => {
  const text = resultText(machine, result)
  if (text.length > maxResultLength) {
    throw new RangeError(`the result has more than ${maxResultLength} characters as JSON: get large data with read`)
  }
  return `${version}${exactPart(machine, result, text)}=${text}`
}

export const failed = (version: number, message: string): string => `${version}!${message}`

const partsOf = (
  response: Response
): { version: number; isResult: boolean; text: string; exact: string | undefined } => {
  const whole = String(response)
  const at = whole.search(/[=!]/)
  const [version, exact] = whole.slice(0, at).split("~")
  return { version: Number(version), exact, isResult: whole[at] === "=", text: whole.slice(at + 1) }
}

/** Why a command has no result. */
export interface Thrown {
  readonly message: string
  /** Present if `apply` did not throw: the command has taken effect, but this server cannot decode its result. */
  readonly tookEffect?: true
}

/** The result in a response. A field that the result Schema lacks, from a newer server, is dropped. */
export const decodeResponse = <A>(machine: HasResults<A>, response: Response): Result.Result<A, Thrown> => {
  const { exact, isResult, text } = partsOf(response)
  if (!isResult) return Result.fail({ message: text })
  if (exact === "") {
    return Result.fail({ message: "the command has taken effect, but its result is too large", tookEffect: true })
  }
  return Result.try({
    try: () =>
      exact === undefined
        ? fromJson(machine, text)
        : fromExactText(schemaOf(machine), Buffer.from(exact, "base64url").toString(), true),
    catch: (error): Thrown => ({
      message: `the command has taken effect, but its result does not fit this server's Schema: ${reasonOf(error)}`,
      tookEffect: true
    })
  })
}

/** `=` and the JSON of a result, or `!` for a throw, whose text varies between Node versions. */
export const outcomeText = (response: Response): string => {
  const { isResult, text } = partsOf(response)
  return isResult ? `=${text}` : "!"
}

/** A replacer for `JSON.stringify`. */
const withSortedKeys = (_: string, value: unknown): unknown =>
  isPlain(value) ? Object.fromEntries(Object.keys(value).sort().map((key) => [key, value[key]])) : value

/**
 * What all servers that run `version` must agree on. An error's text varies between Node versions, and a response from
 * an earlier version of the group may have been computed by either program. A default or a transformation may order
 * a struct's fields differently after a snapshot.
 */
export const agreedPart = (response: Response, version: number): string => {
  const { isResult, text, version: appliedAt } = partsOf(response)
  if (appliedAt !== version) return ""
  if (!isResult) return "!"
  return `=${text.includes("{") ? JSON.stringify(JSON.parse(text), withSortedKeys) : text}`
}
