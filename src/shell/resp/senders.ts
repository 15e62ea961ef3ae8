/**
 * The version of the protocol on the client port. Servers and client libraries open a connection with
 * `LOCKSTEP.SERVERS version`, and send no request if it is refused.
 *
 * Releases up to 0.9.3 name no version. Their libraries open with `LOCKSTEP.SERVERS` and `INFO server`, and would take
 * locks by other rules, so such a connection gets no request served. Any other program may use the session commands
 * without a version.
 */
import { protocolMismatch } from "../../client/Servers.ts"
import { protocolVersion } from "../../wire/protocolVersion.ts"
import { error } from "../../wire/Resp.ts"
import type { Bytes, RespValue } from "../../wire/Resp.ts"
import type { Client } from "./Command.ts"

const refusal = (senderVersion: string | undefined): RespValue =>
  error(`ERR ${protocolMismatch(`${protocolVersion}`, senderVersion)}`)

/** Notes `LOCKSTEP.SERVERS [version]`. The result is the error for another version. */
export const noteSender = (client: Client, version: Bytes | undefined): RespValue | undefined => {
  if (version === undefined) client.sender ??= "unversioned"
  else if (version === `${protocolVersion}`) client.sender = "current"
  else return /^\d{1,9}$/.test(version) ? refusal(version) : error("ERR version is not a number")
  return undefined
}

/** Notes `INFO` with these sections. */
export const noteInfo = (client: Client, sections: ReadonlyArray<Bytes>): void => {
  if (client.sender === "unversioned" && sections.length === 1 && sections[0] === "server") client.sender = "outdated"
}

/** The error for a request of an outdated sender. */
export const senderRefusal = ({ sender }: Client, command: Bytes): RespValue | undefined =>
  sender === "outdated" && /^LOCKSTEP\.(OPEN|DO|READ|TXN|WATCH)$/i.test(command) ? refusal(undefined) : undefined
