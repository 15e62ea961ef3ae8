/**
 * The table of all control messages between servers. A listener hears every message, and reads its own through its row.
 * A row's decoder never throws, so an unknown or malformed message is dropped and affects no other. The decoders
 * ignore fields that they do not know, so a later version may add some.
 */
import { decodeDigest } from "./digests.ts"
import { decodeForwarding } from "./forwarding.ts"
import { decodeReadIndex } from "./readIndex.ts"
import { decodeChunk, decodeSharding } from "./sharding.ts"
import { decodeSurvey } from "./surveys.ts"

export interface ControlProtocol<Message> {
  readonly prefix: string
  /** Returns `undefined` for a message that is malformed, of another protocol, or of an unknown type. */
  readonly decode: (text: string) => Message | undefined
}

/** `decodeBody` gets the text after the prefix, and the whole text. It may throw to reject the message. */
const protocol = <Message>(
  prefix: string,
  decodeBody: (body: string, text: string) => Message | undefined
): ControlProtocol<Message> => ({
  prefix,
  decode: (text) => {
    if (!text.startsWith(prefix)) return undefined
    try {
      return decodeBody(text.slice(prefix.length), text)
    } catch {
      return undefined
    }
  }
})

/** The message of one group in a sharded cluster: the group's name, a space, and a message of another row. */
const decodeEnvelope = (body: string): { readonly group: string; readonly text: string } | undefined => {
  const group = /^([a-z0-9-]+) /.exec(body)?.[1]
  return group === undefined ? undefined : { group, text: body.slice(group.length + 1) }
}

/** The end of a JSON object with one Boolean field. */
const decodeFlag = (body: string): boolean | undefined =>
  body === "true}" ? true : body === "false}" ? false : undefined

/** Four rows read JSON objects, which their fields tell apart. A new protocol takes a first character of its own. */
export const controlMessages = {
  group: protocol("@", decodeEnvelope),
  readIndex: protocol("{", (_, text) => decodeReadIndex(text)),
  commitNotices: protocol(`{"commits":`, decodeFlag),
  replayNotices: protocol(`{"replaying":`, decodeFlag),
  digests: protocol("#", decodeDigest),
  sharding: protocol("{", (_, text) => decodeSharding(text)),
  chunks: protocol("piece ", decodeChunk),
  forwarding: protocol(">", decodeForwarding),
  surveys: protocol("^", decodeSurvey)
} as const
