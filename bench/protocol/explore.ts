/**
 * Calls `explore` once, and prints the number of states, the CPU time of the call, and the peak memory as JSON.
 * Run `node bench/protocol/explore.ts MANAGERS [--symmetry]`.
 */
import { explore, holds } from "../../check/tools/protocol/index.ts"
import { managers, twoPhase } from "./twin.ts"

const size = Number(process.argv[2])
if (!Number.isInteger(size) || size < 1) throw new Error("the number of managers must be a positive integer")
const protocol = { ...twoPhase(size), ...process.argv.includes("--symmetry") ? { symmetry: [managers(size)] } : {} }
const before = process.cpuUsage()
const finding = await explore(protocol)
const { system, user } = process.cpuUsage(before)
await holds(finding)
const megabytes = Math.round(process.resourceUsage().maxRSS * 1024 / 1e6)
console.log(JSON.stringify({ states: finding.counts["states"], seconds: (system + user) / 1e6, megabytes }))
