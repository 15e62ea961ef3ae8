/** The size of the pool in which Node runs fsyncs and name lookups. Its default of 4 threads suits one group. */
import type { Sharding } from "../../src/shell/Sharding.ts"

/** A group writes its log and a snapshot at once. */
const threadsPerGroup = 2

/** For lookups, the controller, and groups that are added later. Idle threads cost CPU time, since they take turns. */
const spareThreads = 10

/** Call this before the first asynchronous file operation, at which Node reads the variable. */
export const sizeThreadPool = ({ groups }: Sharding): void => {
  process.env["UV_THREADPOOL_SIZE"] ??= String(spareThreads + threadsPerGroup * groups.size)
}
