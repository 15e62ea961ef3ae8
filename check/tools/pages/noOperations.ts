import type { Operations } from "./Picture.ts"

/** The operations of a picture that shows no history. */
export const noOperations: Operations = {
  clients: [],
  labels: [],
  names: [],
  values: [],
  outputs: [],
  calls: [],
  returns: [],
  outcomes: [],
  reads: [],
  lines: []
}
