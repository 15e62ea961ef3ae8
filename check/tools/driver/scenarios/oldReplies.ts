/**
 * A follower's replies wait until their leader has lost the entries that they confirm, and leads again. The leader may
 * count them as copies of its new entries. With three servers, the entries on two of them could not be overwritten.
 */
import { entryAt, lastOf } from "../adapter/protocol.ts"
import { exchange, play } from "../moves/play.ts"
import type { Run } from "../run/Run.ts"
import { establish, Side } from "./Side.ts"

/** The old entries outlast two no-ops and the rival's write. */
const staleWrites = 4

export const oldReplies = async (run: Run): Promise<boolean> => {
  const [leader, follower] = [1, 2]
  const rest = run.servers.slice(2)
  const majority = (run.servers.length >> 1) + 1
  const [pair, first, second] = [new Side(run, leader, [follower]), new Side(run, leader, rest), new Side(run, 3, rest)]
  if (!await establish(run, first)) return false
  await exchange(run, run.servers)
  if (!await pair.write(staleWrites) || !await pair.replicate("stored")) return false
  const [index, term] = lastOf(run.state(follower))
  await play(run, { move: "hold", from: follower, to: leader })
  await first.isolate()

  if (!await second.elect() || !await new Side(run, second.leader, first.members).commit()) return false
  const isOverwritten = entryAt(run.state(leader), index)?.[0] !== term
  const since = run.transcript.length

  if (!await first.elect()) return false
  // Some libraries discard a reply that names an index beyond their log.
  await first.write(Math.max(1, index - lastOf(run.state(leader))[0]))
  const hasWaited = run.inFlight.some(({ from, to, step }) => from === follower && to === leader && step < since)
  await play(run, { move: "release" })
  // With the follower, these servers would be a majority.
  await new Side(run, leader, run.servers.slice(2, majority)).replicate("quiet")
  await first.isolate()

  const third = new Side(run, run.servers.length, [follower, ...run.servers.slice(majority)])
  if (await third.elect()) await third.commit()
  return isOverwritten && hasWaited
}
