/**
 * The limits in force for a server or a client. Tests and the simulation provide smaller ones to the effects they run.
 */
import * as Context from "effect/Context"
import { defaultLimits } from "../kv/Limits.ts"
import type { Limits } from "../kv/Limits.ts"

export const CurrentLimits: Context.Reference<Limits> = Context.Reference<Limits>("lockstep/client/CurrentLimits", {
  defaultValue: () => defaultLimits
})
