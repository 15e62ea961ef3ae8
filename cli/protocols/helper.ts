/** A further thread of a search. It loads the user's file for itself. Like worker.ts, it is not bundled. */
import { parentPort, workerData } from "node:worker_threads"
import type { Job } from "../../check/tools/protocol/explore/jobs.ts"
import type { Protocol } from "../../entries/protocol.ts"
import type { HelperData } from "./helpers.ts"
import { prepareImports } from "./prepareImports.ts"

prepareImports()

const { file, jobs, options } = workerData as HelperData
const { Helper } = await import("../../check/tools/protocol/explore/Helper.ts")
const { loadExports } = await import("./loadExports.ts")
const helper = new Helper((await loadExports(file, "twin")).default as Protocol<object>, options)
jobs.on("message", (job: Job) => jobs.postMessage(helper.do(job)))
parentPort!.once("message", () => parentPort!.postMessage(helper.audit()))
