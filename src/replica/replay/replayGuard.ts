/**
 * Records the result of each entry, and the digests that comparisons compute. Refuses a program that would replay a
 * server's log with other results, or to another state than the latest digest's.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { crc32 } from "node:zlib"
import packageJson from "../../../package.json" with { type: "json" }
import { entryAt, lastIndex } from "../../raft/Server.ts"
import type { Entry, Index } from "../../raft/Server.ts"
import { abstention, coverageOf } from "../../shell/digests/Outline.ts"
import type { Omitted, Outline, OutlinedDigest } from "../../shell/digests/Outline.ts"
import type { Readable } from "../../shell/replica/Replicated.ts"
import { Storage, StorageError } from "../../shell/Storage.ts"
import type { Durable } from "../../shell/Storage.ts"
import { dataDigestIn, dataDigestOf, hostedDigest, programPart } from "../machine/digests.ts"
import type { Hosted } from "../machine/Hosted.ts"
import { hostedMachine } from "../machine/hostedMachine.ts"
import type { HostedMachine } from "../machine/hostedMachine.ts"
import { applierOf, codeOf } from "../machine/lineage.ts"
import { Migrating } from "../machine/Migrations.ts"
import type { AnyMachine, StateMachine } from "../machine/StateMachine.ts"
import { addMigrations } from "./migrationsFile.ts"
import { isResultLine, OutcomeFiles } from "./OutcomeFiles.ts"
import type { DigestLine, Outcome, ResultLine } from "./OutcomeFiles.ts"
import { isSameResult, recordOf } from "./results.ts"
import { checkStoredVersions } from "./storedVersions.ts"

const discardIntervalMs = 1000

/** A replay lets the rest of the program run after this time. */
const sliceMs = 20

/** An applied entry may be lost before it is saved, and another may take its index. */
const checksumOf = (entry: Entry): number => crc32(entry.type === "command" ? entry.value : "", entry.term >>> 0)

const resultLineOf = (
  machine: AnyMachine,
  index: Index,
  entry: Entry,
  { reply, state: { program } }: ReturnType<HostedMachine<unknown>["apply"]>
): ResultLine => {
  const response = reply !== undefined && "response" in reply ? reply.response : undefined
  const result = typeof response === "string" ? recordOf(response, program!.version) : ""
  return [index, checksumOf(entry), applierOf(machine, program?.version).version, result]
}

const agree = ([, , v, a]: ResultLine, [, , w, b]: ResultLine): boolean =>
  v <= w ? isSameResult(a, b, v < w) : isSameResult(b, a, true)

/** The version does not count: a higher one must reach the same state. */
const dataFormatOf = (machine: AnyMachine, outline: Outline, omitted: Omitted): string => {
  const coverage = coverageOf(outline, [...new Set([...omitted, programPart])].sort())
  return `${packageJson.version} ${hostedDigest(machine).format} ${coverage}`
}

/** Whether the state has another digest than the recorded one. One of another format is no evidence. */
const differsFrom = Effect.fnUntraced(function*(
  [, format, omitted, recorded]: DigestLine,
  machine: AnyMachine,
  state: Hosted<unknown>
): Effect.fn.Return<boolean> {
  if (format !== dataFormatOf(machine, hostedDigest(machine).outlineOf(state), omitted)) return false
  for (const slices = dataDigestOf(machine, state, omitted);; yield* Effect.yieldNow) {
    const { done, value } = slices.next()
    if (done === true) return value !== abstention && value !== recorded
  }
})

/**
 * Replays the log as far as outcomes are recorded. Returns the index that it has reached, and the version at which the
 * data begins. The effect fails if an outcome differs or `previous` is missing, and dies if the machine cannot decode
 * the data. It writes nothing.
 */
export const verifyReplay = Effect.fnUntraced(function*(
  machine: AnyMachine,
  directory: string,
  found: Durable,
  outcomes: Iterable<Outcome> = new OutcomeFiles(directory).read()
): Effect.fn.Return<{ readonly index: Index; readonly stored: number }, StorageError> {
  const { log, snapshot } = found
  const refusal = (reason: string): StorageError => new StorageError({ kind: "foreign", file: directory, reason })
  const [code, stored] = [codeOf(machine), yield* checkStoredVersions(machine, directory, found)]

  const recorded = new Map<Index, ResultLine>()
  let digest: DigestLine | undefined
  for (const outcome of outcomes) {
    const [index, checksum] = outcome
    if (index <= log.lastIncludedIndex || index > lastIndex(log)) continue
    if (isResultLine(outcome)) {
      if (checksum === checksumOf(entryAt(log, index))) recorded.set(index, outcome)
    } else if (recorded.has(index)) digest = outcome
  }
  if (recorded.size === 0) {
    if (stored < code[0]! && lastIndex(log) > log.lastIncludedIndex) {
      yield* Effect.logWarning(
        `version ${code[0]} of ${machine.name} replays entries of version ${stored} that have no recorded outcomes: `
          + "if apply has changed, stop this server and name the earlier machine in previous"
      )
    }
    return { index: 0, stored }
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
    const isOther = first !== undefined && !agree(first, resultLineOf(machine, index, entry, applied))
    if (isOther || (digest?.[0] === index && (yield* differsFrom(digest, machine, applied.state)))) {
      return yield* refusal(
        `${isOther ? "" : "the log up to "}entry ${index} now has another outcome than version ${first![2]} of `
          + `${machine.name} gave it, so apply or migrate has changed, or is not deterministic. Keep the old machine `
          + "unchanged, and name it in the previous of a higher version. To rewrite the past on purpose, delete the "
          + "files outcomes-*"
      )
    }
    state = applied.state
  }
  return { index, stored }
})

const assumption = (name: string, version: number, stored: number): string =>
  `version ${version} of ${name} has no previous, and assumes that its apply gives the states of version ${stored} while `
  + `context.version is ${stored}. Servers compare the fields that both versions have, and one that differs from a `
  + "majority stops"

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
  const digest: OutlinedDigest<Hosted<State>> = {
    ...hostedDigest(machine),
    onHashed: ({ digest: whole, index, omitted, outline }) => {
      const data = dataDigestIn(whole)
      if (data !== abstention) files.append([index, dataFormatOf(machine, outline, omitted), omitted, data])
    }
  }
  return {
    machine: {
      ...hosted,
      digest,
      apply: (state, index, entry) => {
        const applied = hosted.apply(state, index, entry)
        if (index > verified) files.append(resultLineOf(machine, index, entry, applied))
        return applied
      }
    },
    verify: Effect.gen(function*() {
      const [found, outcomes] = [yield* Storage.use(({ load }) => load), [...files.read()]]
      // A server whose disk was replaced starts again, without its log.
      verified = 0
      if (found !== undefined) {
        const { index, stored } = yield* verifyReplay(machine, directory, found, outcomes)
        const oldest = codeOf(machine)[0]!
        if (stored < oldest) yield* Effect.logWarning(assumption(machine.name, oldest, stored))
        verified = index
      }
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
