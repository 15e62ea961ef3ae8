import type { Operations, Picture } from "./Picture.ts"

const noOperations: Operations = {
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

/** The picture of a result that has nothing to draw. Its page has only the report. */
export const emptyPicture = (title: string): Picture => ({
  title,
  texts: [],
  operations: noOperations,
  annotations: [],
  sheets: []
})
