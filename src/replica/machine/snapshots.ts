/**
 * The snapshots of a user's machine. A snapshot is written in the tokens of `src/kv/Netstrings.ts`.
 *
 *     snapshot = "m1" name "new" sessions                  before the group has begun
 *              | "m1" name program sessions part* writer?  the parts of the encoded state
 *     sessions = the snapshot of an empty store: epoch, log time and sessions (`src/kv/Encoding.ts`)
 *     writer   = the version that encoded the state, if that is later than the group's
 */
import { readSessions, sessionsText } from "../../kv/Encoding.ts"
import { netstring } from "../../kv/Netstrings.ts"
import type { Reader } from "../../kv/Netstrings.ts"
import type { Sliced } from "../../raft/Machine.ts"
import { stateCodec } from "../state/stateCodec.ts"
import { applierOf } from "./lineage.ts"
import type { AnyMachine } from "./StateMachine.ts"
import type { Program } from "./Versions.ts"
import { format, programText, readFormat, readProgram } from "./entries.ts"
import type { Hosted } from "./Hosted.ts"
import { reasonOf } from "./reasons.ts"

export function* snapshotText(machine: AnyMachine, state: Hosted<unknown>, keepsUnfit = false): Generator<string> {
  const { data, program } = state
  yield `${format} ${netstring(machine.name)}${program === undefined ? "new " : programText(program)}`
  yield* sessionsText(state)
  if (program === undefined) return
  const writer = applierOf(machine, program.version)
  const { parts, tolerantParts } = stateCodec(writer.state)
  for (const part of (keepsUnfit ? tolerantParts : parts)(data)) yield netstring(part)
  if (writer.version > program.version) yield `${writer.version} `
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
export function* readData<State>(machine: AnyMachine, parts: Iterable<string>, mayDrop?: () => boolean): Sliced<State> {
  try {
    return yield* stateCodec(machine.state).restore(parts, mayDrop)
  } catch (cause) {
    const advice = "to add, rename, convert or drop a field, raise version, name the machine that wrote this state in "
      + "previous, and return the new state from migrate"
    throw new Error(`${reasonOf(cause)}; ${advice}`, { cause })
  }
}

/** Reads what follows the header. */
export function* readBody<State>(
  reader: Reader,
  program: Program | undefined,
  machine: AnyMachine
): Sliced<Hosted<State>> {
  const sessions = yield* readSessions(reader)
  if (program === undefined) return { ...sessions, data: machine.initial }
  const applier = applierOf(machine, program.version)
  // The new fields of a later version hold only their defaults until the group has moved to that version.
  const isOfLaterVersion = (): boolean => !reader.done && reader.number() > applier.version
  return { ...sessions, program, data: yield* readData<State>(applier, remainingTexts(reader), isOfLaterVersion) }
}
