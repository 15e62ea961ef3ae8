/** A user's state machine as a `Machine` for the replica, with the store's sessions, log time and epochs. */
import * as Result from "effect/Result"
import { BeginEpoch, epochIn } from "../../kv/Epochs.ts"
import { once } from "../../kv/Machine.ts"
import { inPieces, Reader } from "../../kv/Netstrings.ts"
import { Advance, applyOn, Reading } from "../../kv/Sessions.ts"
import type { Reply, Request, Transition } from "../../kv/Sessions.ts"
import * as Table from "../../kv/Table.ts"
import { completed } from "../../raft/Machine.ts"
import type { Machine, Sliced } from "../../raft/Machine.ts"
import type { Index } from "../../raft/Server.ts"
import type { StateMachine } from "./StateMachine.ts"
import type { HasBackups } from "../../shell/backup/BackupFile.ts"
import { freeze } from "../state/freeze.ts"
import { describe, partsOf } from "./descriptions.ts"
import { hostedDigest } from "./digests.ts"
import { applierOf, codeOf, migrated, previousIsMissing } from "./lineage.ts"
import { NeedsPrevious } from "./Migrations.ts"
import { Adopt, Begin, CanRun } from "./Versions.ts"
import type { Program } from "./Versions.ts"
import { decodeCommand } from "./commands.ts"
import { decodeEntry, encodeEntry } from "./entries.ts"
import type { Hosted, HostedRequest, ProgramRequest } from "./Hosted.ts"
import { outcomeOf } from "./outcome.ts"
import { CannotApply, reasonOf } from "./reasons.ts"
import { failed } from "./responses.ts"
import { readBody, readData, readHeader, snapshotText } from "./snapshots.ts"
import { reportThrow } from "./throws.ts"

export type HostedGauges = "sessions" | "bytes" | "machine_version"

export type HostedMachine<State> =
  & Machine<Hosted<State>, HostedRequest, Reply, HostedGauges>
  & HasBackups<Hosted<State>>

/** Encoding a longer piece of a snapshot would block the server. */
const maxPieceLength = 2 ** 16

const isClientRequest = (request: HostedRequest): request is Request<string> =>
  request.type === "command" || request.type === "open"

export const hostedMachine = <State, Command, A>(machine: StateMachine<State, Command, A>): HostedMachine<State> => {
  const { name, version } = machine
  const initial = freeze(machine.initial)
  /** The length of the latest snapshot. Only encoding a state tells its size. */
  let snapshotLength = 0

  const cannot = (what: string, cause: unknown): CannotApply =>
    new CannotApply(`version ${version} of ${name} cannot ${what}: ${reasonOf(cause)}`, { cause })

  const checkVersion = (program: Program | undefined): void => {
    if (!CanRun(version, program)) {
      throw new Error(`the group has moved to version ${program?.version}; start this server with that version`)
    }
  }

  const withProgram = (state: Hosted<State>, request: ProgramRequest): Hosted<State> => {
    const program = (request.type === "begin" ? Begin : Adopt)(state.program, request.program)
    checkVersion(program)
    if (program === undefined || program === state.program) return state
    const applier = applierOf(machine, program.version)
    if (request.type === "begin") return { ...state, program, data: completed(readData(applier, request.initial)) }
    const from = state.program!.version
    if (NeedsPrevious(codeOf(machine), partsOf(program).migrating ?? [], from)) throw new Error(previousIsMissing(from))
    return { ...state, program, data: migrated(machine, state.data, from, program.version) }
  }

  const transition = (index: Index, program: Program | undefined): Transition<State, string> => (kv, text) => {
    if (program === undefined) throw new Error("the group has not begun")
    const applier = applierOf(machine, program.version)
    const command = decodeCommand(applier, text)
    if (Result.isSuccess(command)) {
      const context = { index, time: kv.time, version: program.version }
      const outcome = outcomeOf(applier, kv.data, command.success, context, partsOf(program).exact === true)
      if ("thrown" in outcome) reportThrow(machine, text, outcome.response, outcome.thrown)
      return outcome
    }
    // A migration may remove a command that a rolled-back leader still admits. No server can decode that one.
    const { commands, migrating } = partsOf(program)
    if (migrating !== undefined && commands === describe(applier.command)) {
      return { data: kv.data, response: failed(program.version, command.failure) }
    }
    throw new Error(`${command.failure}; start this server with a version whose Schema accepts the command`)
  }

  const applyValue = (state: Hosted<State>, index: Index, value: string): ReturnType<HostedMachine<State>["apply"]> => {
    const { request, time } = decodeEntry(value)
    if (!isClientRequest(request)) {
      return { state: withProgram({ ...state, ...Advance(state, time) }, request), reply: undefined }
    }
    const { kv, reply } = applyOn(transition(index, state.program), state, index, { time, request })
    return { state: { ...state, ...kv }, reply }
  }

  function* restore(pieces: ReadonlyArray<string>): Sliced<Hosted<State>> {
    try {
      const reader = new Reader("", pieces)
      const header = readHeader(reader)
      if (header.name !== name) throw new Error(`it belongs to the machine ${header.name}`)
      checkVersion(header.program)
      const state = yield* readBody<State>(reader, header.program, machine)
      snapshotLength = pieces.reduce((length, piece) => length + piece.length, 0)
      return state
    } catch (error) {
      throw cannot("read the snapshot", error)
    }
  }

  return {
    init: { time: 0, data: initial, sessions: Table.empty },
    encode: (request, elapsed, state) => encodeEntry(Reading(state, elapsed), request),
    timeOf: ({ time }) => time,
    apply: (state, index, entry) => {
      if (entry.type !== "command") return { state, reply: undefined }
      const epoch = epochIn(entry)
      if (epoch !== undefined) return { state: { ...state, ...BeginEpoch(state, index, epoch) }, reply: undefined }
      try {
        return applyValue(state, index, entry.value)
      } catch (error) {
        throw cannot(`apply entry ${index}`, error)
      }
    },
    *piecesOf(state, size) {
      let length = 0
      for (const piece of inPieces(snapshotText(machine, state), Math.min(size, maxPieceLength))) {
        length += piece.length
        yield piece
      }
      snapshotLength = length
    },
    backupPiecesOf: (state, size) => inPieces(snapshotText(machine, state, true), Math.min(size, maxPieceLength)),
    fromPieces: (pieces) => completed(restore(pieces)),
    restore,
    digest: hostedDigest(machine),
    once: {
      idOf: (request) => isClientRequest(request) ? once.idOf(request) : undefined,
      replyIn: (state, request) => isClientRequest(request) ? once.replyIn(state, request) : undefined
    },
    gauges: {
      sessions: { description: "open sessions", read: ({ sessions }) => sessions.size },
      bytes: { description: "the size of the state in the latest snapshot", read: () => snapshotLength },
      machine_version: {
        description: "the group's version of the machine",
        read: ({ program }) => program?.version ?? 0
      }
    }
  }
}
