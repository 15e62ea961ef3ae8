/** The figures of a healthy process. */
import type { ProcessFigures } from "../../../../src/shell/monitoring/ProcessHealth.ts"

export const figures: ProcessFigures = {
  now: 0,
  validities: [],
  defects: [],
  clients: 0,
  maxClients: 100,
  refusedClients: 0,
  maxDescriptors: 256,
  heapBytes: 0,
  maxHeapBytes: 1000
}
