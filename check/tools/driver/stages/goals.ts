/** What a stage must achieve on a healthy network. A Raft that does nothing violates no rule, but misses these. */
import type { ServerId } from "../adapter/protocol.ts"
import { leaderOf, patience, settle, tickOf } from "../run/healthy.ts"
import type { Run } from "../run/Run.ts"
import { nameOf } from "../run/Violation.ts"

/** Returns what the servers have failed to do. It takes no further tick after a violation. */
export type Goal = (run: Run) => Promise<string | undefined>

const inTime = `within ${patience} election timeouts`
const stableTimeouts = 3

/** Whether a condition comes to hold while time passes, and only the servers `cutOff` lose messages. */
const reaches = async (
  run: Run,
  holds: () => boolean,
  timeouts: number = patience,
  cutOff: ReadonlyArray<ServerId> = []
): Promise<boolean> => {
  for (let ms = 0; ms < timeouts * run.traits.electionTimeoutMs; ms += tickOf(run)) {
    for (const server of run.servers.filter((it) => !cutOff.includes(it))) {
      if (run.violation) return false
      await run.tick(server, tickOf(run))
      await settle(run, ({ from, to }) => cutOff.includes(from) || cutOff.includes(to))
      if (holds()) return true
    }
  }
  return false
}

export const elects: Goal = async (run) =>
  await reaches(run, () => leaderOf(run) !== undefined) ? undefined : `no server became leader ${inTime}`

export const keepsAndReplacesLeader: Goal = async (run) => {
  const leader = leaderOf(run)!
  const { term } = run.state(leader)
  if (await reaches(run, () => leaderOf(run) !== leader || run.state(leader).term !== term, stableTimeouts)) {
    return `the term of the leader ${nameOf(leader)} ended without a fault: heartbeats must prevent new elections`
  }
  const minority = [leader, ...run.servers.filter((it) => it !== leader)].slice(0, (run.servers.length - 1) >> 1)
  if (!await reaches(run, () => (leaderOf(run) ?? leader) !== leader, patience, minority)) {
    return `the majority without ${minority.map(nameOf).join(", ")} elected no new leader ${inTime}`
  }
  return await reaches(run, () => run.state(leader).term > term)
    ? undefined
    : `the old leader ${nameOf(leader)} did not learn the new term ${inTime}`
}

export const replicates: Goal = async (run) => {
  const leader = leaderOf(run)!
  await run.propose(leader)
  const waiting = (): ReadonlyArray<ServerId> =>
    run.servers.filter((it) =>
      !run.transcript.some(({ outcome, step }) => step.server === it && outcome.applied.length > 0)
    )
  if (await reaches(run, () => waiting().length === 0 && run.counts.acked > 0)) return undefined
  return waiting().length > 0
    ? `${waiting().map(nameOf).join(", ")} did not apply a value proposed to the leader ${nameOf(leader)} ${inTime}`
    : `the leader ${nameOf(leader)} did not acknowledge an applied value ${inTime}`
}

export const compacts: Goal = async (run) => {
  await run.compact(1)
  return run.state(1).snapshot[0] > 0 ? undefined : "s1 took no snapshot of its applied entries when asked to compact"
}
