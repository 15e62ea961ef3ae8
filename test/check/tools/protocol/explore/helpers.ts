// Helpers that run in this thread, each on its own instance of the protocol, so every run is the same.
import { exploreWith } from "../../../../../check/tools/protocol/explore/explore.ts"
import type { ExploreOptions } from "../../../../../check/tools/protocol/explore/explore.ts"
import { Helper } from "../../../../../check/tools/protocol/explore/Helper.ts"
import type { Job, Thread } from "../../../../../check/tools/protocol/explore/jobs.ts"

/** Makes the protocol anew, as each thread that loads its file does. */
export type Load = (isHelper: boolean) => any

/** A helper that answers at every `lag`-th look. */
export const threadOf = (load: Load, options: ExploreOptions, lag: number): Thread => {
  const helper = new Helper(load(true), options)
  const jobs: Array<Job> = []
  let looks = 0
  return {
    send: (job) => void jobs.push(job),
    receive: () => ++looks % lag === 0 ? helper.do(jobs.shift()!) : undefined,
    failure: () => undefined,
    audit: () => Promise.resolve(helper.audit())
  }
}

export const withHelpers = (load: Load, options: ExploreOptions = {}, lags = [2]) =>
  exploreWith(load(false), options, { delayMs: 0, start: () => lags.map((lag) => threadOf(load, options, lag)) })
