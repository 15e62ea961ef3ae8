/**
 * The snapshots and digests of a user's machine. A snapshot is written in the tokens of `src/kv/Netstrings.ts`.
 *
 *     snapshot = "m1" name "new" sessions                  before the group has begun
 *              | "m1" name program sessions part*          the parts of the encoded state
 *     sessions = the snapshot of an empty store: epoch, log time and sessions (`src/kv/Encoding.ts`)
 */
import { readSessions, sessionsText } from "../../kv/Encoding.ts"
import { netstring } from "../../kv/Netstrings.ts"
import type { Reader } from "../../kv/Netstrings.ts"
import * as Table from "../../kv/Table.ts"
import type { Sliced } from "../../raft/Machine.ts"
import { hashOf } from "../../shell/digests/hash.ts"
import type { StateCodec } from "../state/stateCodec.ts"
import type { Program } from "./Versions.ts"
import { format, programText, readFormat, readProgram } from "./entries.ts"
import type { Hosted } from "./Hosted.ts"
import { reasonOf } from "./reasons.ts"
import { agreedPart } from "./responses.ts"

export function* snapshotText<State>(name: string, codec: StateCodec<State>, state: Hosted<State>): Generator<string> {
  const { data, program } = state
  yield `${format} ${netstring(name)}${program === undefined ? "new " : programText(program)}`
  yield* sessionsText(state)
  if (program !== undefined) { for (const part of codec.parts(data)) yield netstring(part) }
}

/** What a snapshot begins with. */
export interface Header {
  readonly name: string
  readonly program: Program | undefined
}

export const readHeader = (reader: Reader): Header => {
  readFormat(reader)
  const name = reader.text()
  if (reader.atNumber) return { name, program: readProgram(reader) }
  reader.word()
  return { name, program: undefined }
}

function* remainingTexts(reader: Reader): Generator<string> {
  while (!reader.done) yield reader.text()
}

/** Reads a state, which an earlier version of the machine may have written. */
export function* readData<State>(codec: StateCodec<State>, parts: Iterable<string>): Sliced<State> {
  try {
    return yield* codec.restore(parts)
  } catch (cause) {
    const advice = "a new Schema must accept old states, so a new field must be optional or have a decoding default"
    throw new Error(`${reasonOf(cause)}; ${advice}`, { cause })
  }
}

/** Reads what follows the header. `initial`: the data of a group that has not begun. */
export function* readBody<State>(
  reader: Reader,
  program: Program | undefined,
  codec: StateCodec<State>,
  initial: State
): Sliced<Hosted<State>> {
  const sessions = yield* readSessions(reader)
  if (program === undefined) return { ...sessions, data: initial }
  return { ...sessions, program, data: yield* readData(codec, remainingTexts(reader)) }
}

/** The parts of the sessions that servers of this version must agree on. */
function* agreedSessions({ restored, sessions, time }: Hosted<unknown>, version: number): Generator<string> {
  yield `${time} ${restored?.epoch} ${restored?.offset} `
  for (const [id, { first, replies, timeout, used }] of Table.walk(sessions)) {
    yield `${id} ${timeout} ${used} ${first} ${replies.size} `
    for (const [seq, response] of Table.walk(replies)) yield `${seq} ${netstring(agreedPart(response, version))}`
  }
}

/** The digest of the whole replicated state, for servers that run `version`. */
export function* digestOf<State>(codec: StateCodec<State>, version: number, state: Hosted<State>): Sliced<string> {
  const { data, program } = state
  const own = program === undefined ? [] : [programText(program), yield* codec.digest(data)]
  return yield* hashOf([...own, yield* hashOf(agreedSessions(state, version))])
}
