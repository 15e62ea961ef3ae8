/**
 * The adapter of Lockstep's Raft core as a process. The optional argument has `CoreOptions` as JSON:
 *
 *     lockstep drive -- node test/check/runs/driver/serveCore.ts '{"preVote":false,"transport":"connections"}'
 */
import { createInterface } from "node:readline"
import { coreAdapter } from "./coreAdapter.ts"

const adapter = coreAdapter(JSON.parse(process.argv[2] ?? "{}"))
createInterface({ input: process.stdin }).on("line", (line) => {
  process.stdout.write(`${JSON.stringify(adapter.ask(JSON.parse(line)))}\n`)
})
