/** The letters that forward a request to the leader. Each is `>` and a JSON object. */
import type { Answer } from "../../client/Servers.ts"
import type { Request } from "../../kv/Sessions.ts"

/** `life` identifies one run of the asking server, and `call` one of its questions. A reply repeats both. */
export type ForwardingLetter =
  & { readonly life: string; readonly call: number }
  & (
    /** Asks for a channel. */
    | { readonly type: "hello" }
    | {
      readonly type: "request"
      readonly channel: string
      readonly patience: number
      readonly request: Request<string>
    }
    | { readonly type: "welcome"; readonly channel: string }
    | { readonly type: "answer"; readonly answer: Answer }
    /** The receiver does not know the request's channel. */
    | { readonly type: "unknown" }
  )

export const textOf = (letter: ForwardingLetter): string => `>${JSON.stringify(letter)}`

/** `undefined`: the text is for another listener, or is malformed. */
export const letterIn = (text: string): ForwardingLetter | undefined => {
  if (text[0] !== ">") return undefined
  try {
    const letter = JSON.parse(text.slice(1)) as ForwardingLetter
    return typeof letter.life === "string" && Number.isSafeInteger(letter.call) ? letter : undefined
  } catch {
    return undefined
  }
}
