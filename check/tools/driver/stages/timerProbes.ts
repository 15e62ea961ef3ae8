/** Runs that make a wrong timer visible. They report nothing themselves: the check of each step judges them. */
import { Random } from "../../support/Random.ts"
import type { ServerId } from "../adapter/protocol.ts"
import { equalTimeouts, timeoutShares } from "../contract/ElectionTimer.ts"
import { leaderOf } from "../run/healthy.ts"
import type { Run } from "../run/Run.ts"
import type { Goal } from "./goals.ts"

const rounds = 40

/** Ticks until the server acts, and returns the time until then. */
const tickUntilAction = async (run: Run, server: ServerId, ticks: ReadonlyArray<number>): Promise<number> => {
  let time = 0
  for (const ms of ticks) {
    if (run.violation) break
    await run.tick(server, ms)
    time += ms
    if (run.transcript.at(-1)!.outcome.sent.length > 0) break
  }
  return time
}

/** The first run measures one timeout. The next tests, with two ticks each, whether all timeouts are the same. */
export const repeatsTimeouts = (): Goal => {
  let time: number | undefined
  return async (run) => {
    const longest = run.traits.electionTimeoutMs
    const fine = Math.ceil(longest / timeoutShares)
    await run.tick(1, longest)
    if (time === undefined) time = await tickUntilAction(run, 1, Array<number>(timeoutShares + 1).fill(fine))
    else for (let n = 0; n < equalTimeouts; n++) await tickUntilAction(run, 1, [time - fine, fine])
    return undefined
  }
}

/** Delivers late and repeated messages just before a timeout, and then lets the receiver's timer run out. */
export const disturbsTimers = (writes: boolean): Goal => async (run) => {
  const random = new Random(run.setup.seed)
  const longest = run.traits.electionTimeoutMs
  const almost = Math.floor(longest / 2) - 1
  const runOut = (server: ServerId): Promise<number> => tickUntilAction(run, server, [almost, 3, almost, 3])
  for (let round = 0; round < rounds && !run.violation; round++) {
    const leader = leaderOf(run)
    const choice = random.below(10)
    if (run.inFlight.length === 0 || choice === 0) await runOut(random.of(run.servers))
    else if (leader !== undefined && choice === 1) {
      if (writes && random.below(2) === 0) await run.propose(leader)
      else {
        await tickUntilAction(run, leader, Array<number>(12).fill(run.traits.heartbeatMs * 0.6))
        for (let n = 0; n < 3 && !run.violation; n++) await run.tick(leader, 1)
      }
    } else {
      const message = random.of(choice < 7 ? run.inFlight.slice(-3) : run.inFlight)
      const isProbe = random.below(3) === 0
      if (isProbe && !run.state(message.to).leader) await run.tick(message.to, almost)
      if (!run.violation) await run.deliver(message, random.below(4) === 0)
      if (isProbe) await runOut(message.to)
    }
  }
  return undefined
}
