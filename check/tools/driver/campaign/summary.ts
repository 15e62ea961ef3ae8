/** Counts what runs have met, so that a pass shows how much it is worth. */
import { entryAt, lastOf, type ServerId, type State } from "../adapter/protocol.ts"
import { ignoredIn } from "../run/ignoredIn.ts"
import type { Run } from "../run/Run.ts"
import type { Summary } from "./Report.ts"

export const emptySummary = (): Summary => ({
  runs: 0,
  steps: 0,
  terms: 0,
  leaders: 0,
  committed: 0,
  applied: 0,
  acked: 0,
  snapshotsTaken: 0,
  snapshotsInstalled: 0,
  truncations: 0,
  restarts: 0,
  lost: 0,
  duplicated: 0,
  reordered: 0,
  cuts: 0,
  partitions: 0,
  ignored: {}
})

const addChange = (summary: Summary, before: State, after: State): void => {
  const [last, lastTerm] = lastOf(before)
  const [covered, coveredTerm] = after.snapshot
  if (covered > before.snapshot[0]) {
    summary[entryAt(before, covered)?.[0] === coveredTerm ? "snapshotsTaken" : "snapshotsInstalled"]++
  }
  if (last > covered && before.log.length > 0 && entryAt(after, last)?.[0] !== lastTerm) summary.truncations++
}

export const addRun = (summary: Summary, run: Run): void => {
  const states = new Map<ServerId, State>()
  const newestDelivered = new Map<string, number>()
  const kept = new Set<number>()
  let cutEnds = 0
  for (const { step, outcome: { state }, message } of run.transcript) {
    const before = states.get(step.server)
    if (before && state) addChange(summary, before, state)
    if (state) states.set(step.server, state)
    if (step.op === "start" && before) summary.restarts++
    if (step.op === "lose") summary.lost++
    if (step.op === "transfer") summary.transfers = (summary.transfers ?? 0) + 1
    if (step.op === "cut") cutEnds++
    if (step.op === "deliver" && message) {
      const link = `${message.from} ${message.to}`
      if (message.step < (newestDelivered.get(link) ?? 0)) summary.reordered++
      else newestDelivered.set(link, message.step)
      if (kept.has(step.id)) summary.duplicated++
      if (step.keep) kept.add(step.id)
    }
  }
  const { terms, committed, applied, acked, reads, readsAnswered } = run.counts
  summary.runs++
  summary.steps += run.transcript.length
  summary.terms += Math.max(0, ...[...states.values()].map(({ term }) => term))
  summary.leaders += terms
  summary.committed += committed
  summary.applied += applied
  summary.acked += acked
  if (reads > 0) {
    summary.reads ??= { begun: 0, answered: 0 }
    summary.reads.begun += reads
    summary.reads.answered += readsAnswered
  }
  summary.cuts += Math.ceil(cutEnds / 2)
  for (const rule of ignoredIn(run)) summary.ignored[rule] = (summary.ignored[rule] ?? 0) + 1
}
