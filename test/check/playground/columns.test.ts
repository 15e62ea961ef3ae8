import { describe, expect, it } from "vitest"
import { begin, step } from "../../../check/models/scenarios/runner/Stepper.ts"
import type { RaftMoment } from "../../../check/models/scenarios/runner/Stepper.ts"
import { columnsOf, isRoutine, windowStart } from "../../../check/playground/page/frame/columns.ts"

describe("the timeline's columns", () => {
  it("fold long stretches, and keep every step in order", () => {
    const columns = columnsOf([..."AbcDefghiJklmn"], (letter) => letter >= "a")
    expect(columns.map(({ first, last }) => first + last).join(" ")).toBe("AA bb cc DD ei JJ kn")
  })

  it("treat a heartbeat as routine only if it changes nothing", () => {
    let moment = begin(["servers 3"]) as RaftMoment
    const routine = (command: string): Array<boolean> => {
      const moments = step(moment, command)
      moment = moments.at(-1)!
      return moments.map(isRoutine)
    }
    expect(routine("elect s1 by s2")).not.toContain(true)
    expect(routine("replicate s1 to s2")).toEqual([false, false])
    const round = ["heartbeat s1", "deliver AppendEntriesRequest s1->s2", "deliver AppendEntriesResponse s2->s1"]
    // The first round tells s2 the commit index.
    expect(round.flatMap(routine)).toEqual([true, false, true])
    expect(round.flatMap(routine)).toEqual([true, true, true])
    expect(routine("crash s2")).toEqual([false])
  })

  it("keep the cursor in a window that stays inside the run", () => {
    for (const [size, count] of [[1, 9], [20, 5], [20, 20], [20, 90]] as const) {
      for (let start = 0; start < 100; start += 7) {
        for (let cursor = 0; cursor < count; cursor++) {
          const first = windowStart(start, cursor, size, count)
          expect(first).toBeGreaterThanOrEqual(Math.max(0, cursor - size + 1))
          expect(first).toBeLessThanOrEqual(Math.min(cursor, Math.max(0, count - size)))
        }
      }
    }
    expect(windowStart(30, 40, 20, 90)).toBe(30)
  })
})
