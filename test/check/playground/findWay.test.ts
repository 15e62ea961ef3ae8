import { describe, expect, it } from "vitest"
import type { Moment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { findWay } from "../../../check/playground/page/lessons/findWay.ts"
import { runTo } from "../../../check/playground/search/Run.ts"
import { long } from "../../support/long.ts"
import { slowTest } from "../../support/tier.ts"
import { challengeIds, challengeOf, randomSteps, stepsAt } from "./challenges.ts"

/** The first steps that take away what the task needs: a leader's term, a message, or a log's lack of an entry. */
const harmful: Record<string, Array<string>> = {
  "04c-lost-write": ["deliver AppendEntriesRequest s1->s2 #2", "deliver AppendEntriesRequest s1->s3 #2"],
  "06c-commit-by-counting": ["crash s1", "deliver AppendEntriesRequest s1->s3 #5"],
  "08d-depose-a-leader": ["crash s1"],
  "08e-depose-with-pre-vote": ["crash s1"],
  "09c-split-the-cluster": ["deliver AppendEntriesRequest s1->s2 #2", "deliver AppendEntriesRequest s1->s3 #2"],
  "13i-old-reply": ["crash s1", "timeout s4", "drop all", "drop AppendEntriesResponse s2->s1 #2"],
  "14c-blue-then-red": ["crash s1", "crash s2"]
}

/** What following Hint leads to after these commands. The model checker gets `memory` bytes for each exploration. */
const hinted = async (id: string, commands: Array<string>, memory?: number) => {
  const challenge = challengeOf(id)
  const moment = challenge.after(commands)
  if (challenge.isSolvedAt(moment)) return "solved"
  const search = (goal) => challenge.engine.runSearch({ from: runTo(moment), goal, memory }, () => {})
  const way = await findWay({ ...challenge, moment }, search)
  if (way === undefined || way === "impossible") return way ?? "no way"
  return challenge.isSolvedAt(challenge.after([...commands, ...way])) ? "solved" : `misled by ${way.join("; ")}`
}

const harmlessSteps = (id: string) =>
  stepsAt(id, challengeOf(id).after([])).filter((step) => !harmful[id]?.includes(step))

describe("Hint", () => {
  it.each(challengeIds)("solves %s after a harmless step", async (id) => {
    expect(await hinted(id, harmlessSteps(id).slice(0, 1))).toBe("solved")
  })

  for (const id of challengeIds) {
    slowTest(`solves ${id} after every harmless first step, and misleads after no other`, async () => {
      for (const step of harmlessSteps(id)) expect.soft(await hinted(id, [step]), step).toBe("solved")
      for (const step of harmful[id] ?? []) expect.soft(await hinted(id, [step], 2 ** 20), step).not.toMatch("misled")
    })

    slowTest(`solves ${id} after a heartbeat or a duplicate in the middle of the solution`, async () => {
      const { after, solution } = challengeOf(id)
      const paths = solution.flatMap((_, n) => {
        const taken = solution.slice(0, n)
        const steps = stepsAt(id, after(taken))
        return [/^heartbeat/, /^duplicate/].flatMap((kind) => steps.find((step) => kind.test(step)) ?? [])
          .map((step) => [...taken, step])
      })
      const results = []
      for (const path of paths) results.push([path.join("; "), await hinted(id, path)])
      expect(results.filter(([, result]) => result !== "solved")).toEqual([])
    })
  }

  it.each([
    ["07b-force-a-snapshot", ["crash s3"]],
    ["10b-stale-read", ["partition s1", "elect s2 by s3", "replicate s2 to s3"]],
    ["10b-stale-read", ["elect s2 by s1 s3"]],
    ["10b-stale-read", ["elect s2 by s1 s3", "replicate s2 to s1 s3"]],
    ["10b-stale-read", ["elect s2 by s3", "replicate s2 to s3", "crash s1"]],
    ["10b-stale-read", ["propose s1 y", "replicate s1 to s2 s3"]],
    ["15b-lost-update", ["release Anna"]]
  ])("solves %s after %j", long, async (id, commands) => {
    expect(await hinted(id, commands)).toBe("solved")
  })

  it("solves 10b-stale-read after a timeout of s2 and any number of presses of Deliver all", long, async () => {
    const { after, engine } = challengeOf("10b-stale-read")
    const taken = ["timeout s2"]
    for (let m = after(taken); m.inFlight.length > 0; m = after(taken)) {
      taken.push(...m.inFlight.map(({ position }) => `deliver ${engine.messageName(m, position)}`))
      expect(await hinted("10b-stale-read", taken, 2 ** 20), taken.join("; ")).toBe("solved")
    }
  })

  it("calls the goal impossible when nobody can take the lock again", async () => {
    const commands = ["release Anna", "take Anna", "release Anna", "take Anna", "release Anna"]
    expect(await hinted("15b-lost-update", commands)).toBe("impossible")
  })

  slowTest("calls the goal of a model impossible exactly if no sequence of its steps reaches it", async () => {
    const id = "15b-lost-update"
    const { after, engine, isSolvedAt } = challengeOf(id)
    const canBeSolved = (m: Moment): boolean => {
      const reached = new Map([[JSON.stringify(m.world), m]])
      for (const at of reached.values()) {
        if (isSolvedAt(at)) return true
        for (const line of stepsAt(id, at)) {
          const [next] = engine.step(at, line)
          if (!reached.has(JSON.stringify(next.world))) reached.set(JSON.stringify(next.world), next)
        }
      }
      return false
    }
    const results = new Set()
    for (let n = 0; n < 5; n++) {
      const commands = randomSteps(id, n, 6 * n)
      const expected = canBeSolved(after(commands)) ? "solved" : "impossible"
      expect(await hinted(id, commands), commands.join("; ")).toBe(expected)
      results.add(expected)
    }
    expect(results).toEqual(new Set(["solved", "impossible"]))
  })

  it("does not offer a result of the model checker that breaks the task", async () => {
    expect(await hinted("08d-depose-a-leader", ["crash s1", "restart s1"])).toBe("no way")
  })
})
