/** The list of all obligations. This list is trusted; the hints are not. */
import { atomicityObligations } from "./atomicity.ts"
import { foldObligations } from "./folds.ts"
import { checkFrame } from "./frame.ts"
import { helperObligations } from "./helpers.ts"
import { leaseObligations, leaseOperators } from "./leases.ts"
import { linkObligations } from "./link.ts"
import { migrationObligations } from "./migration.ts"
import { modulesOf } from "./modules.ts"
import { worldActions } from "./next.ts"
import type { Obligation, Source, Sources } from "./Obligation.ts"
import { readObligations, readOperators } from "./reads.ts"
import { sessionObligations } from "./sessions.ts"
import { shardOnceObligations } from "./shardOnce.ts"
import { tailObligations, tailOperators } from "./tails.ts"
import { Theory } from "./Theory.ts"
import type { Request } from "./Theory.ts"
import { validityObligations } from "./validity.ts"
import { worldObligations } from "./world.ts"

export { abstractActions } from "./abstract.ts"
export type { AbstractAction } from "./abstract.ts"
export { listed, modulesOf, namesOf, textsOf } from "./modules.ts"
export { queryOf } from "./Obligation.ts"
export type { Facts, Obligation, Source, Sources } from "./Obligation.ts"
export { rulesOfNext } from "./rules.ts"
export type { Rule } from "./rules.ts"
export { Theory } from "./Theory.ts"
export { anyMessage, anyServer } from "./unknowns.ts"

/** The functions that the obligations read from src/raft: the rules of `Next`, of reads, of leases and of Unsaved.tla. */
export const operatorsFromCode = (
  sources: Sources
): ReadonlyArray<string> => [
  ...new Set(worldActions(modulesOf(sources)).flatMap(({ rule }) => rule?.operator ?? [])),
  ...readOperators,
  ...tailOperators,
  ...leaseOperators
]

function* safety(request: Request): Generator<Obligation> {
  const theory = new Theory(request, "Safety")
  checkFrame(theory.modules)
  yield* worldObligations(theory, yield* linkObligations(theory))
}

export const parts = ["raft", "sessions", "shards"] as const

/** Theorems that read the same rules. Each part has a pin of its own. */
export type Part = (typeof parts)[number]

/** Each theorem may use those before it in its part. */
const theorems: Record<Part, ReadonlyArray<(request: Request) => Iterable<Obligation>>> = {
  raft: [
    helperObligations,
    safety,
    readObligations,
    foldObligations,
    tailObligations,
    leaseObligations,
    validityObligations
  ],
  sessions: [sessionObligations],
  shards: [migrationObligations, shardOnceObligations, atomicityObligations]
}

export function* obligationsOf(part: Part, request: Request): Generator<Obligation> {
  for (const theorem of theorems[part]) yield* theorem(request)
}

/**
 * The obligations, translated one topic at a time. A topic is a name up to its first slash, such as
 * "rule TimeoutAction"; those that are not `wanted` are skipped. Throws `Untranslatable` at the first refusal.
 */
export function* obligations(
  sources: Sources,
  source: Source,
  wanted: (topic: string) => boolean = () => true
): Generator<Obligation> {
  for (const part of parts) yield* obligationsOf(part, { sources, source, wanted })
}
