/** A network without faults, on which `checkAdapter` tries an adapter. */
import type { ServerId } from "../adapter/protocol.ts"
import type { Message, Run } from "./Run.ts"

/** The time that a cluster gets for anything, in election timeouts. */
export const patience = 30

/** The most deliveries between two ticks: some libraries answer each reply with another request. */
const mostDeliveries = 100

const mostTicksPerTimeout = 40

/** The length of a tick: short enough for random timeouts to differ. */
export const tickOf = ({ traits: { electionTimeoutMs, heartbeatMs } }: Run): number =>
  Math.ceil(Math.max(Math.min(heartbeatMs, electionTimeoutMs / 10), electionTimeoutMs / mostTicksPerTimeout))

/** Delivers the messages in flight and their answers, but loses those whose link `isCut`. */
export const settle = async (run: Run, isCut?: (message: Message) => boolean): Promise<void> => {
  for (let n = 0; n < mostDeliveries && run.inFlight.length > 0; n++) {
    const message = run.deliverable[0]!
    await (isCut?.(message) ? run.lose(message) : run.deliver(message))
  }
}

/** Advances all clocks evenly and delivers every message, until a condition holds; false if it never does. */
export const runUntil = async (run: Run, holds: () => boolean, timeouts = patience): Promise<boolean> => {
  const ms = tickOf(run)
  for (let time = 0; time < timeouts * run.traits.electionTimeoutMs; time += ms) {
    for (const server of run.servers) {
      await settle(run)
      if (holds()) return true
      await run.tick(server, ms)
    }
  }
  return false
}

/** The leader of the latest term. */
export const leaderOf = (run: Run): ServerId | undefined => {
  const term = Math.max(...run.servers.map((server) => run.state(server).term))
  return run.servers.find((server) => run.state(server).leader && run.state(server).term === term)
}

/** Whether a server's log has a committed value above `floor`. */
const hasCommitted = (run: Run, floor: number): boolean =>
  run.servers.some((server) => {
    const { commit, log, snapshot } = run.state(server)
    return log.some(([, value], n) => value !== null && value > floor && snapshot[0] + n < commit)
  })

/** Proposes values to the leader until one is committed; false if none ever is. */
export const commitValue = async (run: Run): Promise<boolean> => {
  const floor = run.nextValue - 1
  for (let attempt = 0; attempt < 5; attempt++) {
    if (!await runUntil(run, () => leaderOf(run) !== undefined)) return false
    const { applied } = run.counts
    await run.propose(leaderOf(run)!)
    if (await runUntil(run, () => hasCommitted(run, floor) || run.counts.applied > applied, 3)) return true
  }
  return false
}

/** Advances one clock until its server sends a message or changes its term: the time until then, if within `mostMs`. */
export const timeToAct = async (run: Run, server: ServerId, mostMs: number): Promise<number | undefined> => {
  const { term } = run.state(server)
  const ms = tickOf(run)
  for (let time = ms; time < mostMs + ms; time += ms) {
    await run.tick(server, ms)
    if (run.transcript.at(-1)!.outcome.sent.length > 0 || run.state(server).term > term) return time
  }
  return undefined
}
