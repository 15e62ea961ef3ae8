/**
 * The source of a protocol with 10,001 states. With `--workers`, its search outlasts the delay of the further threads,
 * and then waits until one of them has done a job and written the file `helped`. So it never ends if none starts.
 */
export const waitingTwin = (fields = "", waits = true): string => `
  import { existsSync, writeFileSync } from "node:fs"
  import { workerData } from "node:worker_threads"
  import { each } from "lockstep/protocol"
  const isHelper = workerData.task === undefined
  const waits = ${waits} && workerData.task?.workers > 1
  const sleep = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
  const expanded = new Set()
  const pace = (n) => {
    if (isHelper && n > 1000 && expanded.add(n).size === 200) writeFileSync("helped", "")
    if (n === 1 && expanded.size < expanded.add(n).size) sleep(150)
    while (waits && n === 700 && !existsSync("helped")) sleep(10)
    return true
  }
  export default {
    init: [{ n: 0 }],
    actions: {
      Fan: each((s) => s.n === 0 ? Array.from({ length: 5000 }, (_, k) => k + 1) : [], (s, n) => ({ n })),
      On: (s) => s.n > 0 && s.n <= 5000 && pace(s.n) && { n: s.n + 5000 }
    },
    always: { True: () => true },
    ${fields}
  }`
