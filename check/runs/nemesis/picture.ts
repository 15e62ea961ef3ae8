/**
 * A run as a page: first its course, with faults, servers and what clients got out of them; then, object by object, what
 * the clients saw, with the faults over it.
 */
import { kv } from "../../tools/linearizability/models/kv.ts"
import type { History } from "../../tools/linearizability/history/History.ts"
import { historyPicture } from "../../tools/linearizability/pictures/HistoryPicture.ts"
import type { CourseBar, CourseSheet, Picture } from "../../tools/pages/Picture.ts"
import { transactionsPicture } from "../../tools/transactions/picture.ts"
import { median, percentile } from "../../tools/support/statistics.ts"
import type { Tormented } from "./Nemesis.ts"
import type { Report } from "./Report.ts"
import type { Sighting } from "./Watch.ts"
import { amount } from "../../tools/pages/text.ts"

export const nemesisPicture = (run: Tormented, { failovers }: Report): Picture => {
  const { history, linearizable, seed, struck, transactions } = run
  const annotations = struck.map(({ from, kind, label, name, to }) => ({
    group: kind,
    label: `${name} ${label}`,
    from: Math.round(1000 * from),
    to: Math.round(1000 * to)
  }))
  const title = `nemesis, seed ${seed}: ${amount(struck.length, "fault")}, ${amount(failovers, "failover")}`
  const picture = historyPicture(history, kv, linearizable, { title, annotations, unit: "microsecond" })
  return { ...picture, sheets: [courseOf(run), ...transactions === undefined ? [] : transactionsPicture(transactions).sheets, ...picture.sheets] }
}

/** Milliseconds that one figure stands for, at least; and how many figures there are at most. */
const shortestWindow = 1_000
const mostWindows = 60

const courseOf = ({ duration, history, servers, sharing, sightings, started, struck }: Tormented): CourseSheet => {
  const end = started + duration
  const shards = sharing?.course.shards ?? []
  const faults = struck.map(({ bit, evidence, from, kind, label, name, recovered, to }): CourseBar => ({
    lane: 0,
    from,
    to,
    label: `${name} ${label}`,
    look: kind,
    facts: [
      [bit ? "effect" : "NO EFFECT", evidence],
      ["recovered", recovered === null ? "never" : `${((recovered - to) / 1000).toFixed(1)} s later`]
    ]
  }))
  return {
    kind: "course",
    name: "the run",
    reason: "Injected faults, the role of each server, and the clients' throughput and latency.",
    duration: end,
    lanes: [
      { name: "faults", hint: "injected faults" },
      ...servers.map((name) => ({ name, hint: `${name}: reported role and term` })),
      ...shards.map((shard) => ({ name: `shard ${shard}`, hint: `which group served shard ${shard}` })),
      { name: "answered", hint: "completed operations per second" },
      { name: "median", hint: "median latency in milliseconds" }
    ],
    bars: [
      ...faults,
      ...servers.flatMap((id, n) => rolesOf(sightings.filter(({ server }) => server === id), n + 1, end)),
      ...sharing?.course.bars(servers.length + 1, end) ?? [],
      ...figuresOf(history, servers.length + shards.length + 1, started, end)
    ]
  }
}

const rolesOf = (sightings: ReadonlyArray<Sighting>, lane: number, end: number): ReadonlyArray<CourseBar> =>
  sightings.map(({ role, term, time }, n) => ({
    lane,
    from: time,
    to: sightings[n + 1]?.time ?? end,
    label: role === "down" || role === "silent" || role === "stopped" ? role : `${role} ${term}`,
    look: role,
    facts: [["term", String(term)]]
  }))

/** How often it was answered and how fast, window by window, on two lanes. */
const figuresOf = (history: History, lane: number, start: number, end: number): ReadonlyArray<CourseBar> => {
  const window = Math.max(shortestWindow, Math.ceil((end - start) / mostWindows))
  const windows = Array.from({ length: Math.ceil((end - start) / window) }, () => [] as Array<number>)
  for (let i = 0; i < history.length; i++) {
    const { call, return: returned } = history.operation(i)
    if (returned !== null) windows[Math.floor((returned / 1000 - start) / window)]?.push((returned - call) / 1000)
  }
  return windows.flatMap((times, n): ReadonlyArray<CourseBar> => {
    const [from, to] = [start + n * window, Math.min(end, start + (n + 1) * window)]
    const middle = median(times)
    const look = times.length === 0 ? "none" : middle > 100 ? "slow" : "answered"
    const facts = [["answered", String(times.length)], ["99 % within", `${percentile(times, 99).toFixed(0)} ms`]] as const
    return [
      { lane, from, to, label: String(Math.round(times.length * 1000 / window)), look, facts },
      { lane: lane + 1, from, to, label: times.length === 0 ? "" : middle.toFixed(0), look, facts }
    ]
  })
}
