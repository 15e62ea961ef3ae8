/** Searches seeded random runs for a step that the link doesn't explain, and shortens the run that has one. */
import { setImmediate } from "node:timers/promises"
import { figure2 } from "../../../../src/raft/Server.ts"
import type { Settings } from "../../../../src/raft/Server.ts"
import { Random } from "../../../tools/support/Random.ts"
import { randomRun } from "./randomRun.ts"
import { Run } from "./Run.ts"
import type { Event, Subject } from "./Run.ts"

/** The bound of the search. Its result doesn't depend on the machine. */
export const maxRuns = 400

/** Shrinking can end in a long run, so the search goes on a little, and returns the shortest of a few. */
const alternatives = 3
const furtherRuns = 40

const replay = (subject: Subject, settings: Settings, events: ReadonlyArray<Event>): Run => {
  const run = new Run(subject, settings)
  for (const event of events) if (run.falsehood === undefined) run.take(event)
  return run
}

/** Lets a signal handler run, and throws if the search is to end. */
const pause = async (signal: AbortSignal | undefined): Promise<void> => {
  await setImmediate()
  signal?.throwIfAborted()
}

/** Leaves out events and resets settings for as long as the run still fails. */
const shrink = async (subject: Subject, failing: Run, signal: AbortSignal | undefined): Promise<Run> => {
  let best = failing
  const events = () => best.taken.map(({ event }) => event)
  const attempt = async (settings: Settings, fewer: ReadonlyArray<Event>) => {
    await pause(signal)
    const run = replay(subject, settings, fewer)
    if (run.falsehood !== undefined) best = run
  }
  for (let length = Infinity; best.taken.length < length;) {
    length = best.taken.length
    for (const size of [8, 2, 1]) {
      for (let from = best.taken.length - 1 - size; from >= 0; from -= size > 2 ? size : 1) {
        if (from + size < best.taken.length) await attempt(best.settings, events().toSpliced(from, size))
      }
    }
    for (const [name, value] of Object.entries(figure2)) {
      if (best.settings[name as keyof Settings] !== value) await attempt({ ...best.settings, [name]: value }, events())
    }
  }
  return best
}

/** A short run whose last step the link doesn't explain; `undefined` if none of `runs` random runs has such a step. */
export const findRun = async (subject: Subject, runs: number, signal?: AbortSignal): Promise<Run | undefined> => {
  const found: Array<Run> = []
  for (let seed = 1, last = runs; seed <= last && found.length < alternatives; seed++) {
    await pause(signal)
    const run = randomRun(subject, new Random(seed))
    if (run.falsehood === undefined) continue
    found.push(await shrink(subject, run, signal))
    last = Math.min(last, seed + furtherRuns)
  }
  return found.sort((a, b) => a.taken.length - b.taken.length)[0]
}
