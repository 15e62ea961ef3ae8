/** What a campaign has met, and what its verdict therefore does not cover. */
import { amount, grouped } from "../../pages/text.ts"
import type { Traits } from "../adapter/protocol.ts"
import type { Summary } from "../campaign/Report.ts"

const recoveryLines = ({ recovery }: Summary): ReadonlyArray<string> => {
  if (!recovery?.recovered) return []
  const { recovered, slowestMs } = recovery
  return [`recovery: ${amount(recovered, "calm phase")} with a new value, the slowest after ${grouped(slowestMs)} ms`]
}

export const metLines = (met: Summary): ReadonlyArray<string> => [
  `elections: ${amount(met.terms, "term")}, ${grouped(met.leaders)} with a leader`,
  `logs: ${amount(met.committed, "entry")} committed, ${amount(met.truncations, "truncation")}`,
  `writes: ${grouped(met.applied)} applied, ${grouped(met.acked)} acknowledged`,
  ...met.reads ? [`reads: ${grouped(met.reads.begun)} begun, ${grouped(met.reads.answered)} answered`] : [],
  ...met.transfers ? [`leadership transfers: ${grouped(met.transfers)} requested`] : [],
  `snapshots: ${grouped(met.snapshotsTaken)} taken, ${grouped(met.snapshotsInstalled)} installed`,
  `messages: ${grouped(met.lost)} lost, ${grouped(met.duplicated)} duplicated, ${grouped(met.reordered)} reordered`,
  `faults: ${amount(met.restarts, "restart")}, ${amount(met.partitions, "partition")}, `
  + amount(met.cuts, "broken connection"),
  ...recoveryLines(met)
]

const because = (trait: keyof Traits, traits: Traits | undefined, otherwise: string): string =>
  traits?.[trait] === false ? `the adapter's trait "${trait}" is false` : otherwise

const lacking = (trait: keyof Traits, traits: Traits | undefined, otherwise: string): string =>
  traits?.[trait] ? otherwise : `the adapter has no trait "${trait}"`

const unjudgedRecovery = "the servers apply nothing even without faults, an ignored rule was violated, "
  + "a delivered call got no reply, or the messages never end"

export const unjudgedLines = (met: Summary, traits: Traits | undefined): ReadonlyArray<string> => {
  // A library that compacts by a threshold takes snapshots without the trait.
  const uninstalled = because("compact", met.snapshotsTaken > 0 ? undefined : traits, "no server installed a snapshot")
  const gaps: ReadonlyArray<readonly [count: number, line: string]> = [
    [met.restarts, `persistence: ${because("restart", traits, "no server restarted")}`],
    [met.snapshotsInstalled, `snapshot transfer: ${uninstalled}`],
    [met.truncations, "conflicting entries: no server truncated its log"],
    [met.applied, 'applied entries: no reply had a proposed value in "applied"'],
    [met.acked, 'acknowledged writes: no reply had "acked"'],
    [met.reads?.answered ?? 0, `reads: ${lacking("reads", traits, 'no reply had "reads"')}`],
    [met.transfers ?? 0, `leadership transfer: ${lacking("transfer", traits, "none was requested")}`],
    [met.recovery?.recovered ?? 0, "recovery: no calm phase ended with a new value"],
    [met.duplicated, `duplicated messages: none was delivered${traits ? ` (transport: ${traits.transport})` : ""}`],
    [met.reordered, `reordered messages: none was delivered${traits ? ` (transport: ${traits.transport})` : ""}`]
  ]
  return [
    ...met.unchecked ?? [],
    ...gaps.flatMap(([count, line]) => count === 0 ? [line] : []),
    ...met.recovery?.unjudged ? [`recovery in ${amount(met.recovery.unjudged, "run")}: ${unjudgedRecovery}`] : [],
    ...traits?.reads && !traits.followerReads
      ? ['whether followers answer reads: the adapter has no trait "followerReads"']
      : [],
    ...met.unreached?.length ? [`scenarios that never reached their point: ${met.unreached.join(", ")}`] : [],
    "membership changes, and crashes in the middle of a step: the driver has no such test",
    ...traits?.deterministic === false
      ? ["races between goroutines or threads: the driver does not schedule them within a step"]
      : [],
    "other schedules: a pass is not a proof"
  ]
}
