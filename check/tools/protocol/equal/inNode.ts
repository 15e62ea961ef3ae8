/** The `equal` of the library, whose pass is a claim about the twin in plain Node. */
import { withGaps } from "../finding/index.ts"
import type { AuditedFinding, Machine, Protocol } from "../twin/index.ts"
import { missingSteps } from "../twin/missingSteps.ts"
import type { Spec } from "../spec/index.ts"
import type { Comparison, EqualOptions } from "./Comparison.ts"
import { equal as compareGraphs } from "./equal.ts"

/**
 * Whether the module and the twin have the same state graph. If not, the finding has a shortest path to a difference,
 * to a violation of one of the module's invariants and step properties, or to a disagreement of the twin's with them.
 */
export const equal = async <S extends object>(
  spec: Spec,
  twin: Protocol<S> | Machine<S>,
  options: EqualOptions<S> = {}
): Promise<Comparison> => {
  const { lackStepsInNode, ...comparison }: Comparison & AuditedFinding = await compareGraphs(spec, twin, options)
  // Code with fewer steps still refines the module.
  if (lackStepsInNode === undefined || options.refines) return comparison
  return withGaps(comparison, [missingSteps(lackStepsInNode)])
}
