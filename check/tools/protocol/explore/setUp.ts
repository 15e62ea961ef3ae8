/** Prepares a protocol for a search. Each thread of the search does that for itself. */
import type { Audit } from "../finding/Audit.ts"
import { Twin } from "../twin/index.ts"
import type { Protocol } from "../twin/index.ts"
import { ProtocolError } from "../values/index.ts"
import { Checks } from "./Checks.ts"
import type { SearchOptions } from "./method.ts"
import { Symmetry } from "./Symmetry.ts"

export interface Settings extends SearchOptions {
  /** A state in which no action is enabled is a violation (default false). */
  readonly deadlock?: boolean | undefined
  /** How many cases the audits of equal states and of symmetry take (default `standard`). */
  readonly audit?: Audit | undefined
}

export interface Setup<S extends object> {
  readonly checks: Checks<S>
  readonly symmetry: Symmetry<S> | undefined
}

export const setUp = <S extends object>(protocol: Protocol<S>, settings: Settings): Setup<S> => {
  const { audit = "standard", deadlock = false, fingerprints } = settings
  const twin = new Twin(protocol, audit)
  twin.lookups.isStrict = true
  const checks = new Checks(protocol, twin, deadlock)
  if (fingerprints && checks.leadsTo.length > 0) {
    throw new ProtocolError("leadsTo needs the whole graph, which fingerprints do not keep: remove one of the two")
  }
  const symmetry = protocol.symmetry === undefined ? undefined : new Symmetry(checks, protocol.symmetry, audit)
  return { checks, symmetry }
}
