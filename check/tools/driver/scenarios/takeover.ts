/** A general continuation: one server takes over a damaged cluster, and every leader commits what it can. */
import type { ServerId } from "../adapter/protocol.ts"
import { exchange } from "../moves/play.ts"
import type { Run } from "../run/Run.ts"
import { Side, tickEach } from "./Side.ts"

/** With `leadersFirst`, the present leaders commit before the election, and otherwise after it. */
export const takeover = async (run: Run, rival: ServerId, leadersFirst: boolean): Promise<void> => {
  const leaders = run.servers.filter((server) => server !== rival && run.state(server).leader)
  const followers = run.servers.filter((server) => server !== rival && !leaders.includes(server))
  const side = new Side(run, rival, followers)
  const letLeadersCommit = async (): Promise<void> => {
    for (const leader of leaders) await new Side(run, leader, followers).commit()
  }
  // Some libraries apply only on a tick.
  await tickEach(run, run.servers, 1)
  if (leadersFirst) await letLeadersCommit()
  if (!await exchange(run, side.members, side.leads)) await side.elect()
  if (!leadersFirst) await letLeadersCommit()
  await side.commit()
  await new Side(run, rival, run.servers).commit()
}
