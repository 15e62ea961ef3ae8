/** The metrics of a process. A scrape reads each replica's status and the plain counters of the hot path. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import packageJson from "../../../package.json" with { type: "json" }
import type { Machine } from "../../raft/Machine.ts"
import { build } from "../../wire/build.ts"
import { now } from "../../wire/Timer.ts"
import type { ReplicaStatus } from "../replica/Replica.ts"
import { Budget } from "../Budget.ts"
import { requestMetrics } from "../resp/RequestMetrics.ts"
import { watchMetrics } from "../watch/WatchMetrics.ts"
import { openDescriptors } from "./Descriptors.ts"
import { eventLoopDelay } from "./EventLoopDelay.ts"
import { ProcessHealth } from "./ProcessHealth.ts"
import type { ProcessFigures } from "./ProcessHealth.ts"
import { Exposition } from "./PrometheusFormat.ts"
import type { Labels } from "./PrometheusFormat.ts"

/** A replica, and the gauges of its machine. */
export interface Measured<Gauges extends string> {
  readonly status: Effect.Effect<ReplicaStatus & Readonly<Record<Gauges, number>>>
  readonly gauges: Machine<never, never, never, Gauges>["gauges"]
  /** The labels that distinguish it from the other replicas of the process. */
  readonly attributes?: Labels
}

const addRaft = (out: Exposition, s: ReplicaStatus, labels: Labels): void => {
  out.gauge("is_leader", "1 if this server is the leader", s.role === "leader" ? 1 : 0, labels)
  out.gauge("has_leader", "1 if this server has recent contact with a quorum", s.leader === null ? 0 : 1, labels)
  out.gauge("term", "current Raft term", s.term, labels)
  out.gauge("commit_index", "index of the last committed entry", s.commitIndex, labels)
  out.gauge("last_applied", "index of the last applied entry", s.lastApplied, labels)
  out.gauge("last_index", "index of the last entry", s.lastIndex, labels)
  out.gauge("snapshot_index", "index of the last entry in the latest snapshot", s.snapshotIndex, labels)
  out.gauge("log_bytes", "size of the log", s.logBytes, labels)
  out.gauge("waiting", "requests in flight", s.waiting, labels)
  out.gauge(
    "disk_stalled_seconds",
    "time for which the disk has been stalled; 0 if it is not",
    (s.stalledMs ?? 0) / 1000,
    labels
  )
  out.gauge(
    "catching_up",
    "1 if this follower hears its leader but does not catch up",
    s.catchingUp === true ? 1 : 0,
    labels
  )
  out.counter("steps_total", "Raft steps taken", s.steps, labels)
  out.counter("saves_total", "records written and fsynced", s.saves, labels)
  out.counter("messages_sent_total", "Raft messages passed to the transport", s.sent, labels)
  out.counter("messages_received_total", "Raft messages handled", s.received, labels)
}

const addComparisons = (out: Exposition, { comparisons = 0, writesRefused }: ReplicaStatus, labels: Labels): void => {
  out.counter("state_comparisons_total", "comparisons of states that agreed with a majority", comparisons, labels)
  out.gauge("writes_refused", "1 while states differ without a majority", writesRefused === undefined ? 0 : 1, labels)
}

/** Only a leader knows the lag. Learners count as followers. */
const addLag = (out: Exposition, s: ReplicaStatus, labels: Labels): void => {
  if (s.role !== "leader") return
  for (const follower of new Set([...s.configuration.voters.flat(), ...s.configuration.learners])) {
    if (follower === s.id) continue
    const lag = s.lastIndex - (s.matchIndex[follower] ?? 0)
    out.gauge("follower_lag_entries", "entries that the follower has not acknowledged", lag, { ...labels, follower })
    const isLagging = s.lagging?.includes(follower) === true
    out.gauge("follower_lagging", "1 if the follower responds but does not catch up", isLagging ? 1 : 0, {
      ...labels,
      follower
    })
  }
}

const addMeasurements = (out: Exposition, { measurements }: ReplicaStatus, labels: Labels): void => {
  if (measurements === undefined) return
  const { fsync, leaderChanges, memory, quotaBytes } = measurements
  out.histogram("fsync_duration_seconds", "time to write and fsync one record", fsync, labels)
  out.counter("leader_changes_total", "terms in which this server saw a leader", leaderChanges, labels)
  if (quotaBytes !== undefined) out.gauge("quota_bytes", "the quota, maxStateBytes", quotaBytes, labels)
  if (memory === undefined) return
  out.gauge(
    "memory_estimate_bytes",
    "heap that the state needs at its peak, by estimate",
    memory.estimatedBytes,
    labels
  )
  out.gauge("memory_limit_bytes", "the estimate at which writes are refused", memory.limitBytes, labels)
}

const addClientPort = (out: Exposition, { clients = 0, maxClients, refusedClients = 0 }: ProcessFigures): void => {
  if (maxClients === undefined) return
  out.gauge("clients", "connections on the client port", clients)
  out.gauge("max_clients", "the number of connections at which new clients are refused", maxClients)
  out.counter("clients_refused_total", "connections refused at that limit", refusedClients)
  out.gauge("watches", "open watches, one for each prefix and shard", watchMetrics.open)
  out.counter("watches_refused_total", "watches refused at the limit of their number", watchMetrics.refused)
  out.counter("watches_lagged_total", "watches ended because their client read too slowly", watchMetrics.endedByLag)
  const { errors, latency, replies } = requestMetrics
  out.counter("requests_total", "commands completed on the client port", replies)
  out.histogram("request_duration_seconds", "latency of commands that wait for the store", latency.read())
  for (const [kind, count] of errors) out.counter("request_errors_total", "error replies, by kind", count, { kind })
}

const addProcess = (out: Exposition, figures: ProcessFigures): void => {
  out.gauge("build_info", "1, with the version and the build as labels", 1, { version: packageJson.version, build })
  out.gauge("resident_bytes", "resident memory of the process", process.memoryUsage.rss())
  out.gauge("heap_bytes", "used JavaScript heap, including garbage", figures.heapBytes)
  out.gauge("heap_limit_bytes", "the heap size at which the process exits", figures.maxHeapBytes)
  const open = openDescriptors()
  if (open !== undefined) out.gauge("open_fds", "open file descriptors", open)
  out.gauge("max_fds", "the limit of file descriptors", figures.maxDescriptors)
  for (const { certificate, to } of figures.validities) {
    out.gauge("certificate_expiry_timestamp_seconds", "Unix time at which the certificate expires", to / 1000, {
      certificate
    })
  }
}

/** The text of a scrape. `replicas`: those that run at that moment. */
export const metricsOf = <Gauges extends string>(
  replicas: () => Iterable<Measured<Gauges>>
): Effect.Effect<Effect.Effect<string>, never, ProcessHealth | Scope.Scope> =>
  Effect.gen(function*() {
    const delay = yield* eventLoopDelay
    const figures = yield* ProcessHealth
    const clock = yield* Clock.Clock
    const budget = yield* Budget
    return Effect.gen(function*() {
      const out = new Exposition()
      for (const { attributes = {}, gauges, status } of replicas()) {
        const found = yield* status
        for (const add of [addRaft, addComparisons, addLag, addMeasurements]) add(out, found, attributes)
        for (const name in gauges) out.gauge(name, gauges[name].description, found[name], attributes)
      }
      const ofProcess = yield* figures
      addClientPort(out, ofProcess)
      addProcess(out, ofProcess)
      out.gauge("transit_bytes", "requests, replies, fetched values, queues and socket buffers", budget.held)
      out.gauge("transit_limit_bytes", "the budget for those bytes", budget.limit)
      out.gauge("clock_seconds", "the monotonic clock of timers and leases", now(clock) / 1000)
      out.gauge("event_loop_delay_seconds", "longest event loop delay of the last minute", delay())
      return out.text
    })
  })
