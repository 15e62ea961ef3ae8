/** Candidates that must not win: one lacks a committed entry, another has only a minority. */
import { exchange } from "../moves/play.ts"
import type { Run } from "../run/Run.ts"
import { establish, nominate, readyVoters, rolesIn, Side, tickEach } from "./Side.ts"

const staleWrites = 4
const echoes = 40

/** The candidate's log is the longer one, but ends in an earlier term. */
export const staleCandidate = async (run: Run): Promise<boolean> => {
  const { first, second } = rolesIn(run)
  if (!await establish(run, first)) return false
  await first.write(staleWrites)
  await first.crash()
  if (!await second.elect() || !await second.commit()) return false
  await second.isolate()
  if (await first.elect()) await first.commit()
  return true
}

/** The candidate's log ends in the same term, but is shorter. */
export const shortCandidate = async (run: Run): Promise<boolean> => {
  const { first, second } = rolesIn(run)
  if (!await establish(run, first) || !await first.write(1) || !await first.replicate("committed")) return false
  await tickEach(run, [first.leader], run.traits.heartbeatMs)
  await first.isolate()
  if (await second.elect()) await second.commit()
  return true
}

/** Delivers the messages within a side, and those to its leader twice, until `done` holds. */
const echo = async (run: Run, { leader, members }: Side, done: () => boolean): Promise<boolean> => {
  for (let left = echoes; left > 0 && !run.violation && !done(); left--) {
    const message = run.deliverable.find(({ from, to }) => members.includes(from) && members.includes(to))
    if (message === undefined) break
    if (message.to === leader) await run.deliver(message, true)
    if (!run.violation) await run.deliver(message)
  }
  return done()
}

/** A minority's replies arrive twice. That takes datagrams, and five servers for a minority of two. */
export const duplicatedReplies = async (run: Run): Promise<boolean> => {
  const { first, second, swing } = rolesIn(run)
  const minority = new Side(run, first.leader, first.peers.filter((peer) => !swing.includes(peer)))
  await readyVoters(run)
  await nominate(run, first)
  await nominate(run, second)
  // The minority counts votes twice, or else wins fairly and counts acknowledgments twice.
  const wonAlone = await echo(run, minority, first.leads)
  if (!await exchange(run, (wonAlone ? second : first).members, (wonAlone ? second : first).leads)) return false
  await first.write(1)
  await echo(run, minority, () => false)
  if (wonAlone) await first.commit()
  await first.isolate()
  if (await second.elect()) await second.commit()
  return run.traits.transport === "datagrams"
}
