import { describe, expect, it } from "vitest"
import { findWay } from "../../../check/playground/page/lessons/findWay.ts"
import { whyUnreachable } from "../../../check/playground/page/lessons/isSolved.ts"
import { runTo } from "../../../check/playground/search/Run.ts"
import { long } from "../../support/long.ts"
import { slowTest, sized } from "../../support/tier.ts"
import { challengeIds, challengeOf, deliverAll, randomSteps } from "./challenges.ts"

/** The commands of a script, in which "all" is a press of Deliver all. */
const commandsOf = (id: string, script: string): Array<string> =>
  script.split("; ").reduce<Array<string>>(
    (taken, step) => [...taken, ...step === "all" ? deliverAll(id, challengeOf(id).after(taken)) : [step]],
    []
  )

/** The first moment of the run at which the page calls the goal unreachable. */
const firstDeadEnd = (id: string, commands: Array<string>) => {
  const { after, engine, goal, isSolvedAt, routes } = challengeOf(id)
  return engine.pathTo(after(commands)).slice(routes[0]!.length)
    .find((m) => whyUnreachable(goal, m, engine) !== undefined && !isSolvedAt(m))
}

/** What the adapted solution or the model checker finds from a moment. */
const wayFrom = (id: string, moment) => {
  const challenge = challengeOf(id)
  const search = (goal) => challenge.engine.runSearch({ from: runTo(moment), goal, memory: 2 ** 20 }, () => {})
  return findWay({ ...challenge, moment }, search)
}

const deadEnds = [
  ["04c-lost-write", "deliver AppendEntriesRequest s1->s2", "every later leader has x"],
  ["06c-commit-by-counting", "all; all; all", "every later leader has x"],
  ["06c-commit-by-counting", "all; all; all; restart s5; timeout s5; timeout s5", "every later leader has x"],
  [
    "06c-commit-by-counting",
    "drop all; restart s5; timeout s5; elect s5 by s2 s3; replicate s5 to s2 s3",
    "another entry has replaced x"
  ],
  ["06b-overwrite-a-majority", "all", "every later leader has x"],
  ["05b-longest-log", "heartbeat s2; all; all; all", "no server that lacks x"],
  ["05b-longest-log", "propose s2 y; propose s2 z; all; all", "no server that lacks x"],
  ["11b-apply-twice", `client 2 append k "y" at s2; all; all`, "k can never be xx"],
  ["11b-apply-twice", `client 1 again 1 at s2; client 2 put k "y" at s2; all; all`, "k can never be xx"]
]

/** Runs that look like a dead end on their way, and reach the goal. */
const narrowEscapes = [
  [
    "05b-longest-log",
    "the logs grow while the vote for s1 is in flight",
    "timeout s1; timeout s1; deliver RequestVoteRequest s1->s3; restart s2; timeout s2; elect s2 by s3; replicate s2 to s3; propose s2 y; replicate s2 to s3; deliver RequestVoteResponse s3->s1"
  ],
  ["05b-longest-log", "the logs are equally long", "propose s2 y; all; all; timeout s1; elect s1 by s3"],
  [
    "06c-commit-by-counting",
    "a later term commits x while the votes for s5 are in flight",
    "deliver AppendEntriesResponse s4->s1; restart s5; timeout s5; timeout s5; deliver RequestVoteRequest s5->s2; deliver RequestVoteRequest s5->s3; elect s2 by s3 s4; replicate s2 to s3 s4; deliver RequestVoteResponse s2->s5; deliver RequestVoteResponse s3->s5"
  ],
  [
    "06b-overwrite-a-majority",
    "two servers store the entry of term 4",
    "deliver AppendEntriesRequest s1->s3; restart s5; timeout s5; elect s5 by s2 s4; replicate s5 to s2 s4"
  ],
  [
    "11b-apply-twice",
    "another append overtakes the reply to the get",
    `client 1 again 1 at s2; all; all; client 2 get k at s2; client 1 append k "y" at s2; all; drop all; restart s2; elect s3 by s2; replicate s3 to s2; client 2 again 1 at s3; all; all`
  ]
]

describe("a dead end of a challenge", () => {
  it.each(deadEnds)("%s is reported after %j", (id, script, reason) => {
    const { after, engine, goal } = challengeOf(id)
    expect(whyUnreachable(goal, after(commandsOf(id, script)), engine)).toContain(reason)
  })

  it.each(sized(deadEnds.slice(0, 1), deadEnds))("%s has no way to the goal after %j", long, async (id, script) => {
    expect(await wayFrom(id, firstDeadEnd(id, commandsOf(id, script)))).toBeUndefined()
  })

  it.each(challengeIds)("%s is not reported during the solution", (id) => {
    expect(firstDeadEnd(id, challengeOf(id).solution)?.line).toBeUndefined()
  })

  it.each(narrowEscapes)("%s is not reported if %s", (id, _, script) => {
    const { after, isSolvedAt } = challengeOf(id)
    const commands = commandsOf(id, script)
    expect(isSolvedAt(after(commands))).toBe(true)
    expect(firstDeadEnd(id, commands)?.line).toBeUndefined()
  })

  for (const id of new Set(deadEnds.map((row) => row[0]!))) {
    slowTest(`${id} has no way to the goal from the first one of a random run`, async () => {
      // The random steps include no append.
      const first = id === "11b-apply-twice" ? [`client 2 append k "y" at s2`] : []
      const runs = Array.from({ length: 12 }, (_, seed) => randomSteps(id, seed, 40, first))
      const moments = runs.flatMap((commands) => firstDeadEnd(id, commands) ?? [])
      expect(moments.length).toBeGreaterThan(0)
      for (const m of moments) expect(await wayFrom(id, m), runTo(m).commands.join("; ")).toBeUndefined()
    })
  }
})
