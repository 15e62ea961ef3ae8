/** Records the outcome of each entry, and refuses a program that would replay a server's log with other outcomes. */
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import type * as Scope from "effect/Scope"
import { crc32 } from "node:zlib"
import { entryAt, lastIndex } from "../../raft/Server.ts"
import type { Entry, Index } from "../../raft/Server.ts"
import type { Readable } from "../../shell/replica/Replicated.ts"
import { Storage, StorageError } from "../../shell/Storage.ts"
import type { Durable } from "../../shell/Storage.ts"
import { hasBegun } from "../machine/Hosted.ts"
import type { Hosted } from "../machine/Hosted.ts"
import { hostedMachine } from "../machine/hostedMachine.ts"
import type { HostedMachine } from "../machine/hostedMachine.ts"
import { applierOf, codeOf } from "../machine/lineage.ts"
import { Migrating } from "../machine/Migrations.ts"
import { decodeResponse } from "../machine/responses.ts"
import type { AnyMachine, StateMachine } from "../machine/StateMachine.ts"
import { fingerprintOf, isExtended, isSame } from "./fingerprint.ts"
import { addMigrations } from "./migrationsFile.ts"
import { OutcomeFiles } from "./OutcomeFiles.ts"
import type { Outcome } from "./OutcomeFiles.ts"
import { checkStoredVersions } from "./storedVersions.ts"

const discardIntervalMs = 1000

/** A replay lets the rest of the program run after this time. */
const sliceMs = 20

/** The text of an error varies between Node versions, so only the failure itself counts. */
const failure = Symbol("failure")

/** An applied entry may be lost before it is saved, and another may take its index. */
const checksumOf = (entry: Entry): number => crc32(entry.type === "command" ? entry.value : "", entry.term >>> 0)

const outcomeOf = (
  machine: AnyMachine,
  [before, index, entry]: Parameters<HostedMachine<unknown>["apply"]>,
  { reply, state }: ReturnType<HostedMachine<unknown>["apply"]>
): Outcome => {
  const applier = applierOf(machine, state.program?.version)
  const response = reply !== undefined && "response" in reply ? reply.response : undefined
  const result = typeof response === "string"
    ? Result.getOrElse(decodeResponse(applier, response), () => failure)
    : null
  // Until the group has begun, the state is this program's `initial`, which may change.
  const fingerprint = fingerprintOf(hasBegun(before) ? before.data : state.data, state.data, result)
  return [index, checksumOf(entry), applier.version, fingerprint]
}

/** A later version may give new objects and results further fields. */
const agree = ([, , v, a]: Outcome, [, , w, b]: Outcome): boolean =>
  isSame(a, b) || (v < w && isExtended(a, b)) || (w < v && isExtended(b, a))

/**
 * Replays the log as far as outcomes are recorded, and returns the index that it has reached. The effect fails if an
 * outcome differs or `previous` is missing, and dies if the machine cannot decode the data. It writes nothing.
 */
export const verifyReplay = Effect.fnUntraced(function*(
  machine: AnyMachine,
  directory: string,
  found: Durable,
  outcomes: Iterable<Outcome> = new OutcomeFiles(directory).read()
): Effect.fn.Return<Index, StorageError> {
  const { log, snapshot } = found
  const refusal = (reason: string): StorageError => new StorageError({ kind: "foreign", file: directory, reason })
  const [code, stored] = [codeOf(machine), yield* checkStoredVersions(machine, directory, found)]

  const recorded = new Map<Index, Outcome>()
  for (const outcome of outcomes) {
    const [index, checksum] = outcome
    const isInLog = index > log.lastIncludedIndex && index <= lastIndex(log)
    if (isInLog && checksum === checksumOf(entryAt(log, index))) recorded.set(index, outcome)
  }
  if (recorded.size === 0) {
    if (stored < code[0]! && lastIndex(log) > log.lastIncludedIndex) {
      yield* Effect.logWarning(
        `version ${code[0]} of ${machine.name} replays entries of version ${stored} that have no recorded outcomes: `
          + "if apply has changed, stop this server and name the earlier machine in previous"
      )
    }
    return 0
  }

  const hosted = hostedMachine(machine)
  let state: Hosted<unknown> = snapshot?.data.length ? hosted.fromPieces(snapshot.data) : hosted.init
  let index = log.lastIncludedIndex
  for (let sliceEnd = 0; recorded.size > 0; recorded.delete(index)) {
    if (performance.now() > sliceEnd) {
      yield* Effect.yieldNow
      sliceEnd = performance.now() + sliceMs
    }
    const entry = entryAt(log, ++index)
    const [first, applied] = [recorded.get(index), hosted.apply(state, index, entry)]
    if (first !== undefined && !agree(first, outcomeOf(machine, [state, index, entry], applied))) {
      return yield* refusal(
        `entry ${index} now has another outcome than version ${first[2]} of ${machine.name} gave it, so apply or `
          + "migrate has changed, or is not deterministic. Keep the old machine unchanged, and name it in the previous "
          + "of a higher version. To rewrite the past on purpose, delete the files outcomes-*"
      )
    }
    state = applied.state
  }
  return index
})

export interface ReplayGuard<State> {
  /** The hosted machine, which records its outcomes. */
  readonly machine: HostedMachine<State>
  /** Must succeed before the machine applies an entry. */
  readonly verify: Effect.Effect<void, StorageError, Scope.Scope | Storage>
  /** Keeps deleting the outcomes that the replica's snapshots cover. */
  readonly discard: (replica: Pick<Readable<unknown, never, unknown>, "applied" | "status">) => Effect.Effect<never>
}

export const replayGuard = <State, Command, A>(
  machine: StateMachine<State, Command, A>,
  directory: string
): ReplayGuard<State> => {
  const hosted = hostedMachine(machine)
  const files = new OutcomeFiles(directory)
  let verified: Index = 0
  return {
    machine: {
      ...hosted,
      apply: (state, index, entry) => {
        const applied = hosted.apply(state, index, entry)
        if (index > verified) files.append(outcomeOf(machine, [state, index, entry], applied))
        return applied
      }
    },
    verify: Effect.gen(function*() {
      const [found, outcomes] = [yield* Storage.use(({ load }) => load), [...files.read()]]
      if (found !== undefined) verified = yield* verifyReplay(machine, directory, found, outcomes)
      yield* addMigrations(directory, Migrating(codeOf(machine)))
      yield* Effect.addFinalizer(() => Effect.sync(() => files.close()))
    }),
    discard: (replica) =>
      Effect.forever(Effect.gen(function*() {
        const { snapshotIndex } = yield* Effect.delay(replica.status, discardIntervalMs)
        // The snapshot is durable once the applied state is.
        yield* replica.applied
        files.discardUpTo(snapshotIndex)
      }))
  }
}
