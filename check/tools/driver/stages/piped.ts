/** The process that `spawnStarter` starts. It is the starter's `main.ts`, with a check of each step. */
import { createInterface } from "node:readline"
import { errorStack } from "../../../../src/wire/errors.ts"
import { loadAdapter } from "./loadAdapter.ts"

// Stdout is reserved for the replies.
console.log = console.info = console.debug = console.error

const adapter = await loadAdapter(process.argv[2]!, process.argv[3]).catch((error: unknown): never => {
  // A report shows only the end of stderr, from which Node's own frames would push the line of a syntax error.
  console.error(errorStack(error).replace(/\n +at .*node:internal.*/g, ""))
  process.exit(1)
})
createInterface({ input: process.stdin }).on("line", (line) => {
  process.stdout.write(`${JSON.stringify(adapter.ask(JSON.parse(line)))}\n`)
})
