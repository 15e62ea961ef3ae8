/**
 * Scripted scenarios, and the search for a loss that a client can see.
 *
 * The search for a loss continues the run by `random` moves, or by a `takeover`, which elects one server and lets
 * every leader commit. It also tries new runs of the scenarios that violate the same rule.
 */
import { Random } from "../../support/Random.ts"
import { play } from "../moves/play.ts"
import { Schedule } from "../moves/schedule.ts"
import type { Run } from "../run/Run.ts"
import type { Rule } from "../run/Violation.ts"
import { duplicatedReplies, shortCandidate, staleCandidate } from "./badCandidates.ts"
import { erasedVote, forgottenVote } from "./doubleVotes.ts"
import { figure8 } from "./figure8.ts"
import { lateSnapshot } from "./lateSnapshot.ts"
import { oldReplies } from "./oldReplies.ts"
import { repeatedRead } from "./repeatedRead.ts"
import { stalePrefix } from "./stalePrefix.ts"
import { staleTail } from "./staleTail.ts"
import { takeover } from "./takeover.ts"

export interface Scenario {
  readonly name: string
  /** In a smaller cluster the scenario takes no step. */
  readonly servers: number
  /**
   * Plays until the script ends, the servers refuse to follow it, or a rule is violated. Returns whether the run has
   * reached the scenario's point: the situation in which its bug would show.
   */
  play(run: Run): Promise<boolean>
}

const script = (name: string, play: Scenario["play"], servers = 3): Scenario => ({
  name,
  servers,
  play: async (run) => run.servers.length >= servers && play(run)
})

/**
 * Each one begins with servers that have just started.
 *
 * `long-figure-8` has 70 old entries, for a library that limits a message to 64.
 */
export const scenarios: ReadonlyArray<Scenario> = [
  script("forgotten-vote", forgottenVote),
  script("figure-8", figure8),
  script("stale-tail", staleTail),
  script("erased-vote", erasedVote),
  script("stale-candidate", staleCandidate),
  script("duplicated-replies", duplicatedReplies, 5),
  script("short-candidate", shortCandidate),
  script("stale-prefix", stalePrefix, 5),
  // The backlog exceeds a common limit of 64 entries a message.
  script("long-figure-8", (run) => figure8(run, 70)),
  script("old-replies", oldReplies, 5),
  script("repeated-read", repeatedRead),
  script("late-snapshot", lateSnapshot)
]

interface Attempt {
  readonly name: string
  play(run: Run): Promise<unknown>
}

const randomContinuations = 12
const randomSteps = 200

const randomMoves = (seed: number): Attempt => ({
  name: "random",
  play: async (run) => {
    for (const move of new Schedule(run, new Random(seed)).moves(run.transcript.length + randomSteps)) {
      await play(run, move)
      if (run.violation) return
    }
  }
})

/** Both functions give a new run in which only a visible loss is a violation. */
export interface Starts {
  /** The run has repeated the finding. */
  readonly replayed: () => Promise<Run>
  /** The run's servers have just started. */
  readonly blank: () => Promise<Run>
  /** The rule that the finding violates. */
  readonly rule: Rule
}

export interface Loss {
  readonly run: Run
  readonly scenario: string
  readonly afresh: boolean
}

/** Returns no loss if none of its attempts shows one. A run without the finding's rule would show another bug. */
export const continueToLoss = async ({ blank, replayed, rule }: Starts): Promise<Loss | undefined> => {
  const { servers } = await replayed()
  const takeovers = [false, true].flatMap((leadersFirst) =>
    servers.map((rival): Attempt => ({ name: "takeover", play: (run) => takeover(run, rival, leadersFirst) }))
  )
  const attempts = [
    { afresh: false, scripts: takeovers },
    { afresh: true, scripts: scenarios },
    { afresh: false, scripts: Array.from({ length: randomContinuations }, (_, seed) => randomMoves(seed)) }
  ]
  for (const { afresh, scripts } of attempts) {
    for (const scenario of scripts) {
      const run = await (afresh ? blank() : replayed())
      await scenario.play(run)
      run.finish()
      if (run.loss !== undefined && run.violations.has(rule)) return { run, scenario: scenario.name, afresh }
    }
  }
  return undefined
}
