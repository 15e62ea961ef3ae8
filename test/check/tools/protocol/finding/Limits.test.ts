// Goal: each limit ends a search as undecided, and names itself.
import { expect, it } from "vitest"
import { Watch } from "../../../../../check/tools/protocol/finding/index.ts"

/** A search without end. */
const search = async (limits) => {
  const watch = new Watch(limits)
  for (let states = 1;; states++) {
    const stopped = watch.isDue(states) && await watch.check({ states })
    if (stopped) return stopped
  }
}

it.for([
  [{ maxStates: 10 }, "stopped at the limit of 10 states"],
  [{ timeoutMs: 20 }, "stopped at the time limit of 0.02 s"],
  [{ memoryMb: 1 }, "stopped at the memory limit of 1 MiB"]
])("a search ends at %o", async ([limits, title]) => {
  expect(await search(limits)).toMatchObject({ verdict: "undecided", title, limit: Object.keys(limits)[0] })
})

it("allows exactly maxStates states", async () =>
  expect((await search({ maxStates: 10 })).counts).toEqual({ states: 11 }))

it("reports progress, and yields so that a timer can abort the search", async () => {
  const controller = new AbortController()
  const onProgress = () => void setTimeout(() => controller.abort())
  expect(await search({ signal: controller.signal, onProgress })).toMatchObject({
    verdict: "undecided",
    limit: "signal"
  })
})

it("waits for work only until the signal or the time limit", async () => {
  const race = (limits, work = new Promise(() => {})) => new Watch(limits).race(work, () => ({}))
  expect((await race({ timeoutMs: 5 })).stopped.limit).toBe("timeoutMs")
  expect((await race({ signal: AbortSignal.abort() })).stopped.limit).toBe("signal")
  expect(await race({ timeoutMs: 1e12 }, new Promise((resolve) => setTimeout(resolve, 10, 7)))).toEqual({ value: 7 })
})

it.for([0, -1, NaN])("refuses the limit %d", (timeoutMs) => {
  expect(() => new Watch({ timeoutMs })).toThrow("expected a positive number")
})
