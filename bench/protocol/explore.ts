/**
 * Calls `explore` once, and prints as JSON the number of states, the CPU time of the call, and the peak memory that the
 * call has added for each state. Run `node bench/protocol/explore.ts MODULE [--quick]`.
 */
import { explore, holds } from "../../check/tools/protocol/index.ts"
import { modelsOf } from "./models.ts"

const models = modelsOf(process.argv.includes("--quick"))
const model = models[process.argv[2] ?? ""]
if (model === undefined) throw new Error(`the module must be one of ${Object.keys(models).join(", ")}`)
const [before, bytesBefore] = [process.cpuUsage(), process.memoryUsage.rss()]
const finding = await explore(model.twin)
const { system, user } = process.cpuUsage(before)
await holds(finding)
const states = finding.counts["states"]!
const bytesPerState = Math.ceil((process.resourceUsage().maxRSS * 1024 - bytesBefore) / states)
console.log(JSON.stringify({ states, seconds: (system + user) / 1e6, bytesPerState }))
