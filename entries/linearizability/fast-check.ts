/** `lockstep/linearizability/fast-check`: a property that runs concurrent clients against a system under test. */
import "../../src/node.ts"

export { NotLinearizable } from "../../check/tools/linearizability/testing/assert.ts"
export { Schedule } from "../../check/tools/linearizability/testing/Schedule.ts"
export { linearizable, NothingReturned } from "../../check/tools/linearizability/testing/concurrently.ts"
export type { Command, Concurrency } from "../../check/tools/linearizability/testing/concurrently.ts"
