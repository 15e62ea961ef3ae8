// The adapter as a process: one JSON line in, one JSON line out.
//
//   lockstep drive -- node main.ts [--bug NAME]
//
// raft.ts lists the names of the bugs.
import { createInterface } from "node:readline"
import { parseArgs } from "node:util"
import { createAdapter } from "./adapter.ts"
import { BUGS } from "./raft.ts"

// Stdout is reserved for the replies.
console.log = console.info = console.debug = console.error

const { values } = parseArgs({ options: { bug: { type: "string" } } })
const bug = BUGS.find((name) => name === values.bug)
if (bug !== values.bug) {
  console.error(`--bug must be one of ${BUGS.join(", ")}`)
  process.exit(2)
}

const adapter = createAdapter(bug)
createInterface({ input: process.stdin }).on("line", (line) => {
  process.stdout.write(`${JSON.stringify(adapter.ask(JSON.parse(line)))}\n`)
})
