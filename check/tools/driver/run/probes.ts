/** The checks of `drive --check`. They share one run, in this order, and each returns a sentence about what it saw. */
import type { Adapter } from "../adapter/Adapter.ts"
import { excerpt } from "../adapter/parseReply.ts"
import { lastOf } from "../adapter/protocol.ts"
import type { ServerId, State } from "../adapter/protocol.ts"
import { commitValue, leaderOf, patience, runUntil, settle, tickOf, timeToAct } from "./healthy.ts"
import { Run } from "./Run.ts"
import type { Message } from "./Run.ts"
import { nameOf } from "./Violation.ts"

export interface Result {
  readonly status: "ok" | "failed" | "skipped"
  readonly text: string
}

/** A probe of an optional request has no result if the adapter lacks its trait. */
type Probe = (run: Run, adapter: Adapter) => Promise<Result | undefined>

const ok = (text: string): Result => ({ status: "ok", text })
const failed = (text: string): Result => ({ status: "failed", text })
const skipped = (text: string): Result => ({ status: "skipped", text })

const hasValue = (run: Run, server: ServerId): boolean => run.state(server).log.some(([, value]) => value !== null)

/** A server's state at its first start. */
const firstState = (run: Run, server: ServerId): State => run.transcript[server - 1]!.outcome.state!

const followerOf = (run: Run): ServerId => run.servers.find((server) => server !== leaderOf(run))!

const election: Probe = async (run) => {
  if (await runUntil(run, () => leaderOf(run) !== undefined)) return ok(`${nameOf(leaderOf(run)!)} becomes the leader.`)
  const sendsAt = (op: string): boolean =>
    run.transcript.some(({ outcome, step }) => step.op === op && outcome.sent.length > 0)
  const hasTerms = run.servers.some((server) => run.state(server).term > firstState(run, server).term)
  const cause = !sendsAt("tick")
    ? hasTerms
      ? 'Terms rise, but no tick sends a message: the reply must list the server\'s new messages in "sent".'
      : 'No tick has any effect: "tick" must advance the server\'s clock and run its timers.'
    : !sendsAt("deliver")
    ? 'No message is answered: "deliver" must hand the message to its receiver, and list the answer in "sent".'
    : 'Messages are answered: check "leader" in the state, and that every server knows its peers.'
  return failed(`No server becomes the leader in ${patience} election timeouts without faults. ${cause}`)
}

const commit: Probe = async (run) => {
  if (await commitValue(run)) return ok("A proposed value is committed.")
  return failed(
    run.servers.some((server) => hasValue(run, server))
      ? 'A proposed value is in a log, but is never committed: "commit" must be the server\'s commit index.'
      : 'No proposed value appears in a log: "propose" must reach the library, and "log" must show the value.'
  )
}

const apply: Probe = async (run) => {
  const idle = (): ServerId | undefined =>
    run.servers.find((server) =>
      !run.transcript.some(({ outcome, step }) =>
        step.server === server && outcome.applied.some(([, value]) => value !== null)
      )
    )
  // Some libraries tell followers the commit index only with the next entry.
  if (!await runUntil(run, () => idle() === undefined, 3)) await commitValue(run)
  return idle() === undefined
    ? ok("Every server applies a committed value.")
    : failed(`${nameOf(idle()!)} applies no value: "applied" must list what its state machine gets, as [index, value].`)
}

const acknowledge: Probe = async (run) =>
  await runUntil(run, () => run.counts.acked > 0, 2)
    ? ok("A committed value is acknowledged.")
    : skipped('No reply has "acked", so the loss of an acknowledged write can\'t be shown.')

const timeouts: Probe = async (run) => {
  const { electionTimeoutMs, heartbeatMs } = run.traits
  if (heartbeatMs >= electionTimeoutMs) return failed("The trait heartbeatMs must be less than electionTimeoutMs.")
  await runUntil(run, () => leaderOf(run) !== undefined)
  const heartbeat = await timeToAct(run, leaderOf(run) ?? 1, 10 * electionTimeoutMs)
  await settle(run)
  const timeout = await timeToAct(run, followerOf(run), 10 * electionTimeoutMs)
  const after = (ms: number | undefined): string =>
    ms === undefined ? `nothing in ${10 * electionTimeoutMs} ms` : `nothing for ${ms} ms`
  if (heartbeat === undefined || heartbeat > 2 * heartbeatMs + tickOf(run)) {
    return failed(`The trait heartbeatMs is ${heartbeatMs}, but an idle leader sends ${after(heartbeat)}.`)
  }
  if (timeout === undefined || timeout > 1.5 * electionTimeoutMs + tickOf(run)) {
    const trait = `The trait electionTimeoutMs, the longest timeout, is ${electionTimeoutMs}`
    return failed(`${trait}, but a follower without a leader does ${after(timeout)}.`)
  }
  return ok(`The leader sends a heartbeat within ${heartbeat} ms, and a follower times out after ${timeout} ms.`)
}

/** With the leader cut off, one follower campaigns. The other clocks advance only by `stickyMs`, and then by more. */
const sticky: Probe = async (run) => {
  const { electionTimeoutMs, stickyMs } = run.traits
  await commitValue(run)
  await runUntil(run, () => false, 1)
  const [leader, candidate] = [leaderOf(run), followerOf(run)]
  const voters = run.servers.filter((server) => server !== leader && server !== candidate)
  const advance = async (server: ServerId, ms: number, isCut: (message: Message) => boolean): Promise<void> => {
    for (let time = 0; time < ms && !run.state(candidate).leader; time += tickOf(run)) {
      await run.tick(server, tickOf(run))
      await settle(run, isCut)
    }
  }
  const winsAfter = async (ms: number): Promise<boolean> => {
    for (const voter of voters) await advance(voter, ms, () => true)
    await advance(candidate, 8 * electionTimeoutMs, ({ from, to }) => from === leader || to === leader)
    return run.state(candidate).leader
  }
  if (await winsAfter(stickyMs)) return ok(`A follower grants its vote ${stickyMs} ms after it has heard the leader.`)
  return await winsAfter(electionTimeoutMs)
    ? failed(`The trait stickyMs is ${stickyMs}, but followers refuse their votes for longer after a heartbeat.`)
    : skipped("A follower can't be elected without the leader, so the trait stickyMs is not checked.")
}

const transport: Probe = async (run) => {
  const name = run.traits.transport
  const hasReplies = run.transcript.some(({ outcome }) => outcome.sent.some(({ replyTo }) => replyTo !== undefined))
  if (name === "calls" && !hasReplies) return failed('The transport is "calls", but no message has "replyTo".')
  if (name !== "calls" && hasReplies) return failed(`Messages have "replyTo", but the transport is "${name}".`)
  for (let n = 0; n < 4; n++) {
    await runUntil(run, () => leaderOf(run) !== undefined)
    await timeToAct(run, leaderOf(run) ?? 1, run.traits.electionTimeoutMs)
    const [message] = run.deliverable
    if (message === undefined) continue
    // A request is lost in even rounds, and its answer in odd rounds.
    if (n % 2 === 1) await run.deliver(message, name === "datagrams")
    const last = run.inFlight.at(-1)
    if (last !== undefined) await run.lose(last)
  }
  for (const server of run.servers) for (const peer of run.servers.slice(server)) await run.cut(server, peer)
  const cause = name === "connections" ? 'the servers must reconnect after "cut"' : '"lose" must not block a server'
  return await commitValue(run)
    ? ok(`The cluster commits again after the faults of the transport "${name}".`)
    : failed(`The cluster commits nothing after lost messages: ${cause}.`)
}

const restart: Probe = async (run) => {
  if (!run.traits.restart) return skipped("The trait restart is false, so nothing that a server saves is checked.")
  await commitValue(run)
  const server = leaderOf(run) ?? 1
  const before = run.state(server)
  await run.restart(server)
  const after = run.state(server)
  if (after.leader) {
    return failed(`${nameOf(server)} still leads after a restart: a second "start" must build a new server.`)
  }
  if (after.term < before.term && lastOf(after)[0] < before.commit) {
    const remedy = '"start" must give the new server the storage of the old one, or the trait restart must be false'
    return failed(`${nameOf(server)} has lost its term and its log in a restart: ${remedy}.`)
  }
  for (const other of run.servers) if (other !== server) await run.restart(other)
  return await commitValue(run)
    ? ok("The cluster commits again after every server has restarted.")
    : failed("The cluster commits nothing after every server has restarted.")
}

const compact: Probe = async (run) => {
  if (!run.traits.compact) return skipped("The trait compact is false, so snapshots are not checked.")
  const hasMoved = (): boolean =>
    run.servers.some((server) => run.state(server).snapshot[0] > firstState(run, server).snapshot[0])
  for (let n = 0; n < 12 && await commitValue(run); n++) {
    for (const server of run.servers) await run.compact(server)
    if (await runUntil(run, hasMoved, 1)) return ok("A server replaces the beginning of its log with a snapshot.")
  }
  return failed('The trait compact is true, but "compact" never advances "snapshot" in a server\'s state.')
}

/** A server may drop a read or a transfer, so each is requested several times. */
const attempts = 3

const reads: Probe = async (run) => {
  if (run.traits.reads === undefined) return undefined
  const answering = (): ReadonlyArray<ServerId> =>
    run.servers.filter((server) => run.transcript.some(({ outcome, step }) => step.server === server && outcome.reads))
  for (let n = 0; n < attempts && answering().length === 0 && await commitValue(run); n++) {
    for (const server of run.servers) await run.read(server)
    await runUntil(run, () => answering().length === run.servers.length, 2)
  }
  return answering().length > 0
    ? ok(`Reads are answered by ${answering().map(nameOf).join(", ")}.`)
    : failed('The trait reads is set, but no server answers a read: "reads" must list each one as [read, index].')
}

const transfer: Probe = async (run) => {
  if (!run.traits.transfer) return undefined
  for (let n = 0; n < attempts && await commitValue(run); n++) {
    const [leader, heir] = [leaderOf(run) ?? 1, followerOf(run)]
    await runUntil(run, () => false, 1)
    await run.transfer(leader, heir)
    if (await runUntil(run, () => leaderOf(run) === heir, 2)) {
      return ok(`${nameOf(leader)} transfers the leadership to ${nameOf(heir)}.`)
    }
  }
  return failed('The trait transfer is true, but the server "to" does not become the leader after "transfer".')
}

const rules: Probe = async (run) => {
  const violation = run.finish()
  return violation === undefined
    ? ok(`No rule is violated in ${run.transcript.length} steps.`)
    : failed(
      `The rule ${violation.rule} is violated at step ${violation.step + 1}: ${violation.reason}. `
        + "Either the adapter reports the server wrongly, or the library has a bug. "
        + "Run the command without --check to search for a short run that shows each step."
    )
}

const reset: Probe = async (run, adapter) => {
  const again = await Run.begin(adapter, run.setup)
  const server = run.servers.find((server) =>
    hasValue(again, server) || again.state(server).term > firstState(run, server).term
  )
  return server === undefined
    ? ok("A reset forgets the previous run.")
    : failed(`${nameOf(server)} has a term or entries of the previous run: "reset" must delete the saved state.`)
}

const determinism: Probe = async (run, adapter) => {
  if (!run.traits.deterministic) return skipped("The trait deterministic is false, so a finding may not replay.")
  const again = await Run.begin(adapter, run.setup)
  for (const step of run.steps) if (!await again.do(step)) break
  for (const [n, { outcome, step }] of run.transcript.entries()) {
    for (const field of ["state", "sent", "applied", "acked", "reads"] as const) {
      const [first, second] = [outcome[field], again.transcript[n]?.outcome[field]]
      if (JSON.stringify(first) === JSON.stringify(second)) continue
      return failed(
        `The same seed and requests give another "${field}" at step ${n + 1}, ${excerpt(step)}: `
          + `${excerpt(first)}, and then ${excerpt(second)}. Random numbers must come from the seed and time from `
          + '"tick", and message ids must begin anew at "reset". An adapter with threads sets deterministic to false.'
      )
    }
  }
  return ok("The same seed and requests give the same replies.")
}

export const probes = {
  election,
  commit,
  apply,
  acknowledge,
  timeouts,
  sticky,
  transport,
  restart,
  compact,
  reads,
  transfer,
  rules,
  reset,
  determinism
} as const
