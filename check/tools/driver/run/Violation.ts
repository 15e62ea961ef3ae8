/** The rules by which a run is judged. */
import { ruleTexts } from "../../conformance/ruleTexts.ts"
import type { ServerId } from "../adapter/protocol.ts"

/** The rules whose violation a client can see. */
const lossTexts = {
  WriteLost: "A write that was acknowledged is committed, and stays at its index",
  AppliedDiffers: "Figure 3, State Machine Safety: no two servers apply different values at an index",
  NotLinearizable: "The writes take effect in an order that agrees with their calls and acknowledgments",
  StaleRead: "A read sees every write that was acknowledged, or seen by another read, before it began"
} as const

export const driverRuleTexts = {
  ...ruleTexts,
  ...lossTexts,
  AppliedUncommitted: "Figure 2, All servers: a server applies only the committed entries of its log",
  ApplyOrder: "Figure 2, All servers: a server applies its entries in order, each once between restarts",
  MachineDiffers: "A state machine holds the committed values up to its index, also after a snapshot or a restart",
  Step: "Each step of a starter follows Figures 2 and 13",
  Stuck: "A majority of the servers commits a new value once the faults have ended",
  Error: "The library neither throws nor panics"
} as const

export type Rule = keyof typeof driverRuleTexts

export const allRules = Object.keys(driverRuleTexts) as ReadonlyArray<Rule>

export const lossRules = Object.keys(lossTexts) as ReadonlyArray<Rule>

export interface Violation {
  readonly rule: Rule
  readonly server: ServerId
  /** A sentence about the server, such as `s2 voted for s1 in term 2, and now for s3`. */
  readonly reason: string
  /** The position in the transcript, from 0, of the step that violates the rule. */
  readonly step: number
  /** The position of the earlier step that it contradicts. */
  readonly against?: number | undefined
  /** Present if the adapter has died in the step: the end of its stderr. */
  readonly stderr?: string
}

/** A server's name in lines and sentences. */
export const nameOf = (server: ServerId): string => `s${server}`
