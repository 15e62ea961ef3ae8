/**
 * A deposed leader installs a snapshot that ends beyond its uncommitted entries. It may keep those entries below the
 * snapshot, and send them to a follower that is far behind once it leads again.
 */
import { play } from "../moves/play.ts"
import type { Run } from "../run/Run.ts"
import { establish, Side, watchSnapshot } from "./Side.ts"

const staleWrites = 2
/** Some libraries keep their last few entries when they compact. */
const committedWrites = 9

export const stalePrefix = async (run: Run): Promise<boolean> => {
  // The last server hears nothing between the first write and the last.
  const voters = run.servers.slice(2, -1)
  const [first, second] = [new Side(run, 1, voters), new Side(run, 2, voters)]
  if (!await establish(run, first)) return false
  const hasInstalled = watchSnapshot(run, first)
  await first.write(staleWrites)
  await first.isolate()

  if (!await second.elect()) return false
  await second.write(committedWrites)
  await second.replicate("quiet")
  await play(run, { move: "compact", server: second.leader })
  await second.isolate()
  await new Side(run, second.leader, first.members).commit()
  await second.isolate()

  if (!await first.elect()) return false
  await new Side(run, first.leader, run.servers.slice(2)).commit()
  return hasInstalled()
}
