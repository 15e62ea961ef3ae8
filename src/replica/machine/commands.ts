/** Commands as JSON text. Both directions are strict: a field that the Schema lacks is an error, and is never dropped. */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { withinDepth } from "../state/nesting.ts"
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

interface HasCommands<Command> {
  readonly command: Schema.Codec<Command, unknown>
}

/** An error has several issues only for a Union: one for each member that might have fitted. */
const unfit = (error: unknown): string =>
  `the command does not fit its Schema: ${reasonOf(messageOf(error).replaceAll(/\]\n(?=\S)/g, "]; or: "))}`

export const tooLong = `the command has more than ${maxCommandLength} characters as JSON`

/** The command that every server applies for this text, or the reason why there is none. */
export const decodeCommand = <Command>(machine: HasCommands<Command>, text: string): Result.Result<Command, string> =>
  Result.try({ try: () => textCodec(machine.command).decode(text), catch: unfit })

/** The text of the command, or the reason why it has none that a server can decode. */
export const encodeCommand = <Command>(
  machine: HasCommands<Command>,
  command: NoInfer<Command>
): Result.Result<string, string> =>
  Result.flatMap(
    Result.try({ try: () => textCodec(machine.command).encode(command), catch: unfit }),
    (text) =>
      text.length > maxCommandLength ? Result.fail(tooLong) : Result.map(decodeCommand(machine, text), () => text)
  )
