/** The explainer of each layer. */
import type { ModelSpec } from "../table/Table.ts"
import type { Explainer } from "./Explainer.ts"

export const explainerOf = (_: ModelSpec): Explainer<unknown> => ({ faults: {} })
