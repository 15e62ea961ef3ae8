/** The lesson of the playground that teaches each rule. */
import type { CitedRule, RuleText } from "./ruleTexts.ts"

export const lessons: Readonly<Record<RuleText | CitedRule, string>> = {
  currentTerm: "crash-and-restart",
  votedFor: "crash-and-restart",
  log: "crash-and-restart",
  commitIndex: "replication",
  lastApplied: "applied",
  "Fig2.A1": "replication",
  "Fig2.A2": "partition",
  "Fig2.RV2": "log-repair",
  "Fig2.C2": "election",
  "Fig2.AE1": "partition",
  "Fig2.AE2": "log-repair",
  "Fig2.AE3": "truncation",
  "Fig2.AE4": "replication",
  "Fig2.AE5": "replication",
  "Fig2.L4": "figure-8",
  "Fig13.IS1": "snapshots",
  "Fig13.IS5": "snapshots",
  "Fig13.IS6": "snapshots",
  "Fig13.IS7": "snapshots",
  "Fig13.IS8": "snapshots",
  Compaction: "snapshots",
  "Diss.4.1": "joint-consensus",
  ElectionSafety: "election",
  LeaderAppendOnly: "replication",
  LogMatching: "log-repair",
  LeaderCompleteness: "log-repair",
  StateMachineSafety: "log-repair"
}

export const lessonLine = (lesson: string): string => `Lesson: lockstep playground --lesson ${lesson}`
