/** The parts of a replica that live in memory, and that the loop drives. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { CurrentLimits } from "../../client/CurrentLimits.ts"
import type { Machine } from "../../raft/Machine.ts"
import { lastIndex } from "../../raft/Server.ts"
import type { Index, Log } from "../../raft/Server.ts"
import { now } from "../../wire/Timer.ts"
import { sendsWhileSaving } from "../Configuration.ts"
import type { Configuration } from "../Configuration.ts"
import type { Mail } from "../Transport.ts"
import { Changes } from "./AdminChanges.ts"
import { Admission } from "./Admission.ts"
import { approximateSize } from "./approximateSize.ts"
import { CatchUp } from "./CatchUp.ts"
import { CommitNotices } from "./CommitNotices.ts"
import type { HeldOutput } from "./HeldOutput.ts"
import { MachineClock } from "./MachineClock.ts"
import type { Mailbox } from "./Mailbox.ts"
import { PeerContact } from "./PeerContact.ts"
import { Reads } from "./Reads.ts"
import { Requests } from "./Requests.ts"
import { Snapshots } from "./Snapshots.ts"
import { Steps } from "./Steps.ts"
import type { StoredServer } from "./StoredServer.ts"
import { Subscriptions } from "./Subscriptions.ts"
import { keepTimers } from "./Timers.ts"
import type { Timers } from "./Timers.ts"

export interface Core<State, Request, Reply> {
  readonly machine: Machine<State, Request, Reply>
  /** Identifies this start of the server. */
  readonly life: string
  readonly clock: MachineClock<State>
  /** Tenths of milliseconds since the server started, at least 1. This time identifies a heartbeat round. */
  readonly elapsed: () => number
  readonly steps: Steps<State>
  /** The log on this server's disk. */
  readonly savedLog: () => Log
  readonly timers: Timers
  readonly requests: Requests<Request, Reply>
  readonly changes: Changes
  readonly contact: PeerContact
  readonly catchUp: CatchUp
  readonly reads: Reads<State>
  readonly snapshots: Snapshots<State>
  readonly admission: Admission<State, Request>
  readonly subscriptions: Subscriptions<State>
  readonly commitNotices: CommitNotices
}

export interface CoreOptions<State, Request, Reply> {
  readonly machine: Machine<State, Request, Reply>
  readonly configuration: Configuration
  readonly stored: StoredServer
  readonly mailbox: Mailbox<Request, Reply>
  readonly mail: Mail["Service"] | undefined
  readonly held: Pick<HeldOutput, "mayRunAhead" | "saved">
}

export const makeCore = Effect.fnUntraced(function*<State, Request, Reply>(
  { configuration, held, machine, mail, mailbox, stored }: CoreOptions<State, Request, Reply>
): Effect.fn.Return<Core<State, Request, Reply>> {
  const { number, server } = stored
  const clock = yield* Clock.Clock
  const random = yield* Random.Random
  const time = (): number => now(clock)
  /** The time in milliseconds within which a live peer responds. */
  const patience = configuration.electionTimeout.max

  const timers = keepTimers(
    configuration,
    clock,
    random,
    (timer, epoch) => mailbox.put({ type: "timer", timer, epoch })
  )
  const requests = new Requests<Request, Reply>(clock, server.settings.maxBatchBytes, approximateSize, mailbox.wake)
  const steps: Steps<State> = new Steps({
    server,
    number,
    machine,
    timers,
    sendWhileSaving: sendsWhileSaving(configuration),
    deposed: (leader) => changes.holds ? [] : requests.dismiss(leader)
  })
  const contact = new PeerContact(time, 2 * patience)
  const changes = new Changes({ contact, steps, now: time, patience })
  const startedAt = time()
  const elapsed = (): number => Math.max(1, Math.floor(10 * (time() - startedAt)))
  const savedLog = (): Log => held.saved.state.log
  // A leader that runs ahead of its disk has counted only saved copies.
  const saved = (): Index => held.mayRunAhead(steps.server) ? steps.server.commitIndex : lastIndex(savedLog())
  return {
    machine,
    life: `${server.id} ${random.nextDoubleUnsafe()}`,
    clock: new MachineClock(clock, machine, steps.state),
    elapsed,
    steps,
    savedLog,
    timers,
    requests,
    changes,
    contact,
    catchUp: new CatchUp(time, 20 * patience),
    reads: new Reads({ steps, elapsed, patience, saved, asksLeader: mail !== undefined }),
    snapshots: new Snapshots(machine, configuration, server),
    admission: new Admission(machine, configuration, yield* CurrentLimits),
    subscriptions: new Subscriptions(),
    commitNotices: new CommitNotices(steps, mail, time)
  }
})
