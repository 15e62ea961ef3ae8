// Goal: jobs on a key keep their order, batches in flight share no key, and no job waits without a cause.
// Method: random arrivals, withdrawals and ends of batches, beside a plain list of the jobs.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { JobQueue } from "../../../../src/shell/resp/JobQueue.ts"

const overlap = (a, b) => a.keys.some((key) => b.keys.includes(key))

const step = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      keys: fc.array(fc.constantFrom("a", "b", "c", "d"), { maxLength: 3 }),
      weight: fc.constantFrom(0, 1, 2 ** 19, 2 ** 21)
    })
  },
  { weight: 1, arbitrary: fc.record({ withdraws: fc.nat() }) },
  { weight: 1, arbitrary: fc.record({ ends: fc.nat() }) }
)

test("a job begins as soon as it is the first on its keys, and never before an earlier one on them", async () => {
  await fc.assert(fc.property(fc.array(step, { maxLength: 50, size: "max" }), (steps) => {
    const queue = new JobQueue()
    const running = []
    let jobs = []
    const earlier = (job) => jobs.slice(0, jobs.indexOf(job)).filter((other) => overlap(job, other))
    for (const { ends, withdraws, ...job } of steps) {
      if (ends !== undefined) {
        const [batch = []] = running.splice(ends % running.length, 1)
        queue.finish(batch)
        jobs = jobs.filter((other) => !batch.includes(other))
      } else if (withdraws !== undefined) {
        const chosen = jobs[withdraws % jobs.length]
        const waits = chosen !== undefined && !running.flat().includes(chosen)
        expect(queue.withdraw(chosen)).toBe(waits)
        if (waits) jobs = jobs.filter((other) => other !== chosen)
      } else {
        jobs.push(job)
        if (queue.add(job)) running.push([job])
      }
      running.push(...queue.beginBatches())
      for (const batch of running) {
        expect(batch.every((member, n) => earlier(member).every((other) => batch.slice(0, n).includes(other))))
          .toBe(true)
        expect(batch.length === 1 || batch.reduce((sum, { weight }) => sum + weight, 0) <= 2 ** 20).toBe(true)
      }
      const begun = running.flat()
      expect(new Set(begun).size).toBe(begun.length)
      expect(jobs.filter((other) => !begun.includes(other) && earlier(other).length === 0)).toEqual([])
    }
  }))
})

test("the jobs that wait for a key share batches of up to 1,024", () => {
  const queue = new JobQueue()
  const jobs = Array.from({ length: 1501 }, (_, n) => ({ keys: ["k", `own ${n}`], weight: 1 }))
  for (const job of jobs) queue.add(job)
  queue.finish([jobs[0]])
  expect(queue.beginBatches()).toEqual([jobs.slice(1, 1025)])
  queue.finish(jobs.slice(1, 1025))
  expect(queue.beginBatches()).toEqual([jobs.slice(1025)])
})
