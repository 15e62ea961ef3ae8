/**
 * Calls `explore` once, and prints as JSON the number of states, the CPU time of the call, and the peak memory that the
 * call has added for each state. Run `node bench/protocol/explore.ts MODULE [--quick]`.
 */
import { explore, holds } from "../../entries/protocol.ts"
import { chosenTwin } from "./models.ts"

const twin = chosenTwin()
const [before, bytesBefore] = [process.cpuUsage(), process.memoryUsage.rss()]
const finding = await explore(twin)
const { system, user } = process.cpuUsage(before)
await holds(finding)
const states = finding.counts["states"]!
const bytesPerState = Math.ceil((process.resourceUsage().maxRSS * 1024 - bytesBefore) / states)
console.log(JSON.stringify({ states, seconds: (system + user) / 1e6, bytesPerState }))
