/** What a server of a cluster is started with, but for addresses and where its data is. `ClusterSettings.ts` has what must be alike. */
import * as Data from "effect/Data"
import * as Result from "effect/Result"
import * as Runtime from "effect/Runtime"
import * as Schema from "effect/Schema"
import * as SchemaIssue from "effect/SchemaIssue"
import type { Settings } from "../raft/Server.ts"

const Count = Schema.Int.check(Schema.makeFilter((n) => n >= 1 || "expected at least 1"))
const Milliseconds = Schema.Number.check(
  Schema.makeFilter((ms) => (Number.isFinite(ms) && ms > 0) || "expected milliseconds, more than 0")
)
const Id = Schema.String.check(
  Schema.makeFilter((id) => /^s[1-9][0-9]*$/.test(id) || "expected an id like s1")
)

/** `Settings` of src/raft/Server.ts. */
export const SettingsSchema = Schema.Struct({
  maxBatchBytes: Count,
  maxInflight: Count,
  maxInflightBytes: Schema.optionalKey(Count),
  maxUncommittedBytes: Count,
  chunkSize: Count,
  preVote: Schema.Boolean,
  checkQuorum: Schema.Boolean,
  /** In tenths of milliseconds, as the rounds of heartbeats are named. */
  lease: Schema.optionalKey(Count)
})

/** The largest `maxInflightBytes`. A send queue or a follower would drop a part of a larger window. */
export const largestWindow = 16 * 2 ** 20

/** The most bytes of a snapshot's piece in a message. */
const longestPiece = 2 ** 18

/**
 * The settings that a server runs with: a batch of entries or a chunk of a snapshot fits a frame, also with two bytes
 * for each character. Servers still compare the settings of their files.
 */
export const settingsWithin = (settings: Settings, frameBytes: number): Settings => ({
  ...settings,
  maxBatchBytes: Math.min(settings.maxBatchBytes, Math.floor(frameBytes / 4)),
  chunkSize: Math.min(settings.chunkSize, Math.max(1, Math.floor(frameBytes / 2 / longestPiece)))
})

/** The longest lease that no other leader can fall into, in milliseconds; one step of the clock is lost to naming rounds. */
export const safeLease = (electionTimeoutMin: number, clockDrift = electionTimeoutMin / 100): number =>
  Math.max(0, Math.floor(10 * (electionTimeoutMin - 2 * clockDrift) - 1) / 10)

export const Configuration = Schema.Struct({
  /** Sorted, as the core has them. */
  servers: Schema.Array(Id).check(
    Schema.makeFilter((ids) => {
      if (ids.length === 0) return "expected at least one server"
      const twice = ids.find((id, n) => ids.indexOf(id) !== n)
      if (twice !== undefined) return `${twice} is listed twice`
      return ids.every((id, n) => n === 0 || ids[n - 1]! < id) || "expected sorted ids"
    })
  ),
  /** Each timeout is chosen anew, at least `min` and less than `max` (5.2; equal: always that); in milliseconds. */
  electionTimeout: Schema.Struct({ min: Milliseconds, max: Milliseconds }),
  /** In milliseconds. */
  heartbeatInterval: Milliseconds,
  /** A server takes a snapshot when its log measures as many bytes (`snapshotIsDue`); -1: never. */
  maxRaftStateBytes: Schema.Int.check(Schema.makeFilter((n) => n >= -1 || "expected bytes, or -1 for never")),
  /** And not before the log measures so many times the latest snapshot (`logLimit`); absent: 0. */
  snapshotRatio: Schema.optionalKey(
    Schema.Number.check(Schema.makeFilter((ratio) => (Number.isFinite(ratio) && ratio >= 0) || "expected a number, at least 0"))
  ),
  /** What the state may measure before its leader takes no more that makes it larger; absent: anything. */
  maxStateBytes: Schema.optionalKey(Count),
  /** The heap that one Raft group may use (`heapShare.ts`); absent: any. A cluster file has no such field. */
  heapBytes: Schema.optionalKey(Count),
  /**
   * By how many milliseconds two servers' clocks may come apart within `electionTimeout.min`, at the most; absent: a hundredth of that.
   * Leases are safe only as long as that is so.
   */
  clockDrift: Schema.optionalKey(Schema.Number.check(
    Schema.makeFilter((ms) => (Number.isFinite(ms) && ms >= 0) || "expected milliseconds, at least 0")
  )),
  /** Whether a leader sends entries while it saves them (diss. 10.2.1). Servers may differ in it. */
  sendWhileSaving: Schema.optionalKey(Schema.Boolean),
  settings: SettingsSchema
}).check(
  Schema.makeFilter(({ clockDrift, electionTimeout: { max, min }, heartbeatInterval, settings: { checkQuorum, lease = 0, maxInflightBytes = 0 } }) => [
    ...(maxInflightBytes > largestWindow
      ? [{ path: ["settings", "maxInflightBytes"], issue: `${maxInflightBytes} exceeds the maximum, ${largestWindow}` }]
      : []),
    ...(lease / 10 > safeLease(min, clockDrift)
      ? [{ path: ["settings", "lease"], issue: `${lease / 10} ms exceeds the safe maximum, electionTimeout.min minus twice clockDrift: ${safeLease(min, clockDrift)} ms` }]
      : []),
    ...(lease > 0 && !checkQuorum ? [{ path: ["settings", "lease"], issue: "a lease requires checkQuorum" }] : []),
    ...(max < min ? [{ path: ["electionTimeout", "max"], issue: `${max} is less than min, ${min}` }] : []),
    // Else followers campaign against a leader that is well.
    ...(min <= heartbeatInterval
      ? [{ path: ["electionTimeout", "min"], issue: `${min} is not more than heartbeatInterval, ${heartbeatInterval}` }]
      : [])
  ])
)
export type Configuration = typeof Configuration.Type

/** The value of `sendWhileSaving`, or its default. */
export const sendsWhileSaving = ({ sendWhileSaving = true }: Pick<Configuration, "sendWhileSaving">): boolean =>
  sendWhileSaving

/** A cluster can't be started with this. Nothing has been; a person mends it. */
export class ConfigurationError extends Data.TaggedError("ConfigurationError")<{
  /** All that is wrong: which field, as a path (`settings.chunkSize`; "": the whole), and why. */
  readonly problems: ReadonlyArray<{ readonly field: string; readonly reason: string }>
}> {
  override readonly message = `configuration: ${
    this.problems.map(({ field, reason }) => field === "" ? reason : `${field}: ${reason}`).join("; ")
  }`
  override readonly [Runtime.errorExitCode] = 2
}

const decode = Schema.decodeUnknownResult(Configuration, { onExcessProperty: "error", errors: "all" })
const problemsOf = SchemaIssue.makeFormatterStandardSchemaV1()

/** The configuration in `input`, or all that is wrong with it. */
export const readConfiguration = (input: unknown): Result.Result<Configuration, ConfigurationError> =>
  Result.mapError(decode(input), ({ issue }) =>
    new ConfigurationError({
      problems: problemsOf(issue).issues.map(({ message, path = [] }) => ({
        field: path.map((step) => String(typeof step === "object" ? step.key : step)).join("."),
        reason: message
      }))
    }))
