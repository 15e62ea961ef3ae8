/**
 * A job queue with leases. A worker that vanishes loses its job when the lease expires. `apply` must not read a clock,
 * so a lease is measured in log time, which is the same on every server.
 */
import * as Schema from "effect/Schema"
import { defineMachine } from "lockstep/replica"

/** `token` is the log index of the command that took the job, so no two leases have the same token. */
const Lease = Schema.Struct({ token: Schema.Number, until: Schema.Number })
const Job = Schema.Struct({ id: Schema.Number, task: Schema.String, lease: Schema.NullOr(Lease) })

export const jobs = defineMachine({
  name: "jobs",
  version: 1,
  state: Schema.Array(Job),
  command: Schema.Union([
    Schema.Struct({ type: Schema.Literal("add"), task: Schema.String }),
    Schema.Struct({ type: Schema.Literal("take"), leaseMs: Schema.Int }),
    Schema.Struct({ type: Schema.Literal("finish"), token: Schema.Number })
  ]),
  /** The job that the command has added, taken or finished; `null` if there is none. */
  result: Schema.NullOr(Job),
  initial: [],
  apply: (queue, command, { index, time }) => {
    switch (command.type) {
      case "add": {
        const job = { id: index, task: command.task, lease: null }
        return [[...queue, job], job]
      }
      case "take": {
        const free = queue.find(({ lease }) => lease === null || lease.until <= time)
        if (free === undefined) return [queue, null]
        const taken = { ...free, lease: { token: index, until: time + command.leaseMs } }
        return [queue.map((job) => job === free ? taken : job), taken]
      }
      case "finish": {
        // A late worker can finish its job until another has taken it.
        const done = queue.find(({ lease }) => lease?.token === command.token)
        return done === undefined ? [queue, null] : [queue.filter((job) => job !== done), done]
      }
    }
  }
})
