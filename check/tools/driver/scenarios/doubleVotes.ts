/** Two candidates of one term, and a voter that may vote for both. */
import { exchange, play } from "../moves/play.ts"
import type { Message, Run } from "../run/Run.ts"
import { establish, nominate, readyVoters, rolesIn, Side, tickEach, watchTerm } from "./Side.ts"

/** Delivers the chosen ones among the messages that are in flight now, until `done` holds. */
const deliverChosen = async (
  run: Run,
  chosen: (message: Message) => boolean,
  done: () => boolean = () => false
): Promise<void> => {
  for (const message of run.inFlight.filter(chosen)) if (!run.violation && !done()) await run.deliver(message)
}

const finishRace = async (run: Run, first: Side, second: Side): Promise<void> => {
  if (!await exchange(run, second.members, second.leads)) return
  await first.commit()
  await second.commit()
}

/** The voter restarts between the two requests. */
export const forgottenVote = async (run: Run): Promise<boolean> => {
  const { first, second, swing } = rolesIn(run)
  const [firstStands, secondStands] = [watchTerm(run, first), watchTerm(run, second)]
  await first.campaign()
  const preVote = !firstStands()
  // The second candidate collects its pre-votes early, from servers whose restart will not lose them.
  if (preVote) {
    await readyVoters(run)
    // A voter's lost message may have broken the connection that carried the first candidate's request.
    if (!run.inFlight.some(({ from, to }) => from === first.leader && swing.includes(to))) await first.campaign()
    await second.campaign()
    await deliverChosen(run, ({ from, to }) => from === second.leader && !swing.includes(to))
  }
  if (!await exchange(run, first.members, first.leads)) return false

  for (const server of swing) await play(run, { move: "restart", server })
  if (preVote) {
    await tickEach(run, swing, run.traits.stickyMs)
    await deliverChosen(run, ({ to }) => to === second.leader, secondStands)
  } else await second.campaign()
  await finishRace(run, first, second)
  return run.traits.restart
}

/**
 * The voter hears the winner between the two requests, and may erase its vote as it becomes a follower. The voter's
 * log is behind, so it refuses the winner's first entries and the loser's log stays up to date.
 */
export const erasedVote = async (run: Run): Promise<boolean> => {
  const { first, second, swing } = rolesIn(run)
  const ahead = new Side(run, first.leader, run.servers.filter((server) => !swing.includes(server)))
  if (run.traits.restart) {
    if (!await establish(run, first) || !await ahead.commit()) return false
    await first.crash()
  }
  await readyVoters(run)
  await nominate(run, second)
  const preVote = await nominate(run, first)
  if (!await exchange(run, first.members, first.leads)) return false

  if (preVote) { for (const server of swing) await play(run, { move: "campaign", server }) }
  await deliverChosen(run, ({ from, to }) => from === first.leader && swing.includes(to))
  await tickEach(run, swing, run.traits.stickyMs)
  await finishRace(run, first, second)
  return true
}
