/**
 * The log entries of a user's machine, in the tokens of `src/kv/Netstrings.ts`.
 *
 *     entry   = "m1" time request                     "m1": the format
 *     request = "open" timeout
 *             | "do" session seq first json
 *             | "begin" program count part*           the parts of the initial state
 *             | "upgrade" program
 *     program = version description
 */
import { netstring, Reader } from "../../kv/Netstrings.ts"
import type { Time } from "../../kv/Sessions.ts"
import type { Program } from "./Versions.ts"
import type { HostedRequest } from "./Hosted.ts"

/** The first word of every entry and snapshot. */
export const format = "m1"

export const readFormat = (reader: Reader): void => {
  if (reader.word() !== format) throw new SyntaxError(`its format is not ${format}`)
}

export const programText = ({ commands, version }: Program): string => `${version} ${netstring(commands)}`

export const readProgram = (reader: Reader): Program => ({ version: reader.number(), commands: reader.text() })

const requestText = (request: HostedRequest): string => {
  switch (request.type) {
    case "open":
      return `open ${request.timeout} `
    case "command":
      return `do ${request.session} ${request.seq} ${request.first} ${netstring(request.operation)}`
    case "begin":
      return `begin ${programText(request.program)}${request.initial.length} ${request.initial.map(netstring).join("")}`
    case "upgrade":
      return `upgrade ${programText(request.program)}`
  }
}

const readRequest = (reader: Reader): HostedRequest => {
  const type = reader.word()
  switch (type) {
    case "open":
      return { type, timeout: reader.number() }
    case "do": {
      const [session, seq, first] = [reader.number(), reader.number(), reader.number()]
      return { type: "command", session, seq, first, operation: reader.text() }
    }
    case "begin":
      return { type, program: readProgram(reader), initial: [...reader.many(() => reader.text())] }
    case "upgrade":
      return { type, program: readProgram(reader) }
    default:
      throw new SyntaxError("its kind is unknown")
  }
}

export const encodeEntry = (time: Time, request: HostedRequest): string => `${format} ${time} ${requestText(request)}`

/** Throws if `encodeEntry` did not make the value. */
export const decodeEntry = (value: string): { readonly time: Time; readonly request: HostedRequest } => {
  const reader = new Reader(value)
  readFormat(reader)
  const stamped = { time: reader.number(), request: readRequest(reader) }
  if (!reader.done) throw new SyntaxError("it has more fields than expected")
  return stamped
}
