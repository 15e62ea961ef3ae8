/**
 * Commands as text: JSON if that gives the command back, and otherwise the exact form, which is "~" and the lines of
 * the state codec. Both directions are strict: a field that the Schema lacks is an error, and is never dropped.
 */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { completed } from "../../raft/Machine.ts"
import { withinDepth } from "../state/nesting.ts"
import { stateCodec } from "../state/stateCodec.ts"
import { changeOf } from "./changeOf.ts"
import { maxCommandLength } from "./limits.ts"
import { messageOf, reasonOf } from "./reasons.ts"

export interface TextCodec<A> {
  readonly encode: (value: A) => string
  readonly decode: (text: string) => A
  /** `decode` that drops unknown fields. */
  readonly decodeLeniently: (text: string) => A
}

const strict = { onExcessProperty: "error" } as const

const codecs = new WeakMap<object, unknown>()

/** The functions throw if the value does not fit the Schema, or is nested too deeply. */
export const textCodec = <A>(schema: Schema.Codec<A, unknown>): TextCodec<A> => {
  if (!codecs.has(schema)) {
    const json = Schema.toCodecJson(schema)
    const [encode, decode] = [Schema.encodeSync(json, strict), Schema.decodeSync(json, strict)]
    const lenient = Schema.decodeSync(json)
    codecs.set(schema, {
      encode: (value: A) => JSON.stringify(withinDepth(encode(value))),
      decode: (text: string) => decode(withinDepth(JSON.parse(text))),
      decodeLeniently: (text: string) => lenient(JSON.parse(text))
    })
  }
  return codecs.get(schema) as TextCodec<A>
}

export const exactText = <A>(schema: Schema.Codec<A, unknown>, value: A): string =>
  [...stateCodec(schema).parts(value)].join("\n")

export const fromExactText = <A>(schema: Schema.Codec<A, unknown>, text: string, dropsFields = false): A =>
  completed(stateCodec(schema).read(text.split("\n"), () => dropsFields))

export const hasExactForm = (text: string): boolean => text[0] === "~"

interface HasCommands<Command> {
  readonly command: Schema.Codec<Command, unknown>
}

/** How the state codec begins its messages, if a validator has refused the whole command, and otherwise. */
const wholeSubject = "the state does not fit its Schema at state: its encoded form cannot be decoded: "
const stateSubject = /^the (stored )?state does not fit its Schema at state/

/** An error has several issues only for a Union: one for each member that might have fitted. */
const unfit = (error: unknown): string => {
  const reason = reasonOf(messageOf(error).replaceAll(/\]\n(?=\S)/g, "]; or: "))
  return `the command does not fit its Schema: ${reason.replace(wholeSubject, "").replace(stateSubject, "command")}`
}

export const tooLong = `the command has more than ${maxCommandLength} characters as JSON`

/** The command that every server applies for this text, or the reason why there is none. */
export const decodeCommand = <Command>(machine: HasCommands<Command>, text: string): Result.Result<Command, string> =>
  Result.try({
    try: () =>
      hasExactForm(text) ? fromExactText(machine.command, text.slice(1)) : textCodec(machine.command).decode(text),
    catch: unfit
  })

/** A text that decodes to the command, or the reason why there is none. */
export const encodeCommand = <Command>(
  machine: HasCommands<Command>,
  command: NoInfer<Command>
): Result.Result<string, string> => {
  const verified = (text: string): Result.Result<string, string> =>
    text.length > maxCommandLength ? Result.fail(tooLong) : Result.flatMap(decodeCommand(machine, text), (decoded) => {
      const change = changeOf(command, decoded)
      return change === undefined ? Result.succeed(text) : Result.fail(`the Schema would alter command${change}`)
    })
  const json = Result.try({ try: () => textCodec(machine.command).encode(command), catch: unfit })
  const exactly = (): Result.Result<string, string> =>
    Result.flatMap(Result.try({ try: () => `~${exactText(machine.command, command)}`, catch: unfit }), verified)
  return Result.flatMap(json, (text) => Result.orElse(verified(text), exactly))
}

/** Whether the machine decodes the text to another value than the command. */
export const misreads = (machine: HasCommands<unknown>, text: string, command: unknown): boolean => {
  const decoded = decodeCommand(machine, text)
  return Result.isSuccess(decoded) && changeOf(command, decoded.success, true) !== undefined
}
