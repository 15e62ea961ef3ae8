/** The process that `gradeInChild` starts. It holds both the driver and the student's Raft, so a step is a call. */
import type { Adapter } from "../adapter/Adapter.ts"
import type { Progress } from "../campaign/Report.ts"
import { grade } from "./grade.ts"
import type { GraderMessage, Job } from "./gradeInChild.ts"
import { loadAdapter } from "./loadAdapter.ts"

const beatMs = 100

const { directory, runs, seed, stage }: Job = JSON.parse(process.argv[2]!)
const send = (message: GraderMessage): void => void process.send!(message)
const stop = new AbortController()
process.on("message", () => stop.abort())
process.on("disconnect", () => process.exit())

const loaded = await loadAdapter(directory, stage)
// Only a replay shows what the student prints.
console.log =
  console.info =
  console.debug =
  console.warn =
  console.error =
    (): void => {}

let progress: Progress | undefined
let lastBeat = -Infinity
const adapter: Adapter = {
  ask: (request) => {
    if (performance.now() - lastBeat > beatMs) {
      lastBeat = performance.now()
      send({ progress })
    }
    return loaded.ask(request)
  },
  close: () => loaded.close()
}
const onProgress = (latest: Progress): void => void (progress = latest)
send({ grade: await grade(adapter, stage, { runs, seed, signal: stop.signal, onProgress }) })
