/**
 * The decoder of the messages that forward a command to the leader (`src/replica/node/forwarding.ts`). Each command
 * passes through it, so it uses no Schema.
 */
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

type Fields = Readonly<Record<string, unknown>>

const isObject = (value: unknown): value is Fields => typeof value === "object" && value !== null

const isRequest = (request: unknown): boolean => {
  if (!isObject(request)) return false
  const { first, operation, seq, session, timeout, type } = request
  if (type === "open") return Number.isSafeInteger(timeout)
  return type === "command" && typeof operation === "string"
    && Number.isSafeInteger(session) && Number.isSafeInteger(seq) && Number.isSafeInteger(first)
}

const isServerOrNull = (value: unknown): boolean => value === null || typeof value === "string"

const isAnswer = (answer: unknown): boolean => {
  if (!isObject(answer)) return false
  switch (answer.type) {
    case "replied":
      return isObject(answer.reply) && typeof answer.reply.status === "string"
    case "notLeader":
      return isServerOrNull(answer.leader)
    case "elsewhere":
      return isServerOrNull(answer.server)
    case "busy":
      return true
    case "unsent":
    case "unreachable":
    case "refused":
      return typeof answer.reason === "string"
    default:
      return false
  }
}

const isLetter = (letter: unknown): letter is ForwardingLetter => {
  if (!isObject(letter) || typeof letter.life !== "string" || !Number.isSafeInteger(letter.call)) return false
  switch (letter.type) {
    case "hello":
    case "unknown":
      return true
    case "request":
      return typeof letter.channel === "string" && typeof letter.patience === "number" && isRequest(letter.request)
    case "welcome":
      return typeof letter.channel === "string"
    case "answer":
      return isAnswer(letter.answer)
    default:
      return false
  }
}

export const decodeForwarding = (body: string): ForwardingLetter | undefined => {
  const letter: unknown = JSON.parse(body)
  return isLetter(letter) ? letter : undefined
}
