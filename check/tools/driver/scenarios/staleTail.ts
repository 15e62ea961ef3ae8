/** A deposed leader with uncommitted entries receives a snapshot that ends within those entries. */
import { play } from "../moves/play.ts"
import type { Run } from "../run/Run.ts"
import { establish, rolesIn, Side, tickEach, watchSnapshot } from "./Side.ts"

/** Some libraries keep their last few entries when they compact. */
const committedWrites = 3
/** The tail outlasts the rival's no-op and writes. */
const staleWrites = committedWrites + 2
const rounds = 12

export const staleTail = async (run: Run): Promise<boolean> => {
  const { first, second } = rolesIn(run)
  const { heartbeatMs } = run.traits
  if (!await establish(run, first)) return false
  const hasInstalled = watchSnapshot(run, first)
  await first.write(staleWrites)
  await first.isolate()

  if (!await second.elect()) return false
  await second.write(committedWrites)
  await second.replicate("quiet")
  await play(run, { move: "compact", server: second.leader })
  await tickEach(run, [second.leader, second.leader], heartbeatMs)
  await first.isolate()

  // The follower's clock runs between two chunks, because some libraries apply only on a tick.
  const pair = [first.leader, second.leader]
  for (let round = 0; round < rounds && !run.violation; round++) {
    if (run.state(first.leader).commit >= run.state(second.leader).commit) break
    const message = run.deliverable.find(({ from, to }) => pair.includes(from) && pair.includes(to))
    if (message !== undefined) await run.deliver(message)
    await tickEach(run, [message?.to ?? second.leader], message === undefined ? heartbeatMs : 1)
  }
  await new Side(run, second.leader, run.servers).commit()
  return hasInstalled()
}
