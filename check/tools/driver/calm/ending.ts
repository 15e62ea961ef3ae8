/** Random choices at the end of a run: its last faults, and its calm phase. */
import type { Random } from "../../support/Random.ts"
import type { Move } from "../moves/Move.ts"
import { Picker } from "../moves/Picker.ts"
import type { Schedule } from "../moves/schedule.ts"
import { leaderOf } from "../run/healthy.ts"
import type { Run } from "../run/Run.ts"
import type { Calm } from "./phase.ts"

/** A bare majority often lacks the latest leader, so that it must hold an election. */
export const drawCalm = (run: Run, random: Random): Calm => {
  const pick = new Picker(run, random)
  const size = (run.servers.length >> 1) + 1
  const leader = leaderOf(run)
  const among = leader !== undefined && size < run.servers.length && random.percent(50)
    ? pick.others(leader)
    : run.servers
  const servers = random.percent(40) ? run.servers : pick.some(among, size)
  return { servers, losesAll: random.percent(50), idle: random.percent(50) }
}

/**
 * Gives some servers the better log, and the others the later term: a leader writes to the former, and is elected twice
 * by the latter. With pre-votes, other faults rarely lead there.
 */
function* splitTerms(run: Run, random: Random): Generator<Move> {
  const server = leaderOf(run)
  if (server === undefined || !run.traits.restart) return
  const pick = new Picker(run, random)
  const voters = pick.some(pick.others(server), run.servers.length >> 1)
  yield { move: "write", server, count: 1 }
  yield { move: "replicate", server, peers: pick.others(server).filter((it) => !voters.includes(it)), until: "stored" }
  for (let elections = 0; elections < 2; elections++) {
    yield { move: "isolate", server }
    yield { move: "restart", server }
    yield { move: "elect", server, voters }
  }
}

/** The moves before the calm phase. Half of the runs stop amid their faults, since healing can hide a deadlock. */
export function* movesOf(run: Run, schedule: Schedule, steps: number, random: Random): Generator<Move> {
  if (random.percent(50)) {
    yield* schedule.moves(steps)
    if (random.percent(30)) yield* splitTerms(run, random)
    return
  }
  for (const move of schedule.faults(steps)) {
    yield move
    if (run.transcript.length >= steps) return
  }
}
