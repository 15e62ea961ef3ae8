// Goal: a command that gets another command's file names that command. Method: give a sample of each kind to each.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { whose } from "../../../../../check/tools/linearizability/files/formats/wrongCommandHint.ts"

const samples = {
  verify: "check/runs/histories/etcd/linearizable-reads.jsonl",
  validate: "traces/request.ndjson",
  conform: "examples/conformance/raft.ndjson"
} as const
const commands = Object.keys(samples) as ReadonlyArray<keyof typeof samples>

it.for(commands)("the other commands recognize a file for %s, and name that command", (command) => {
  const [first] = readFileSync(join(import.meta.dirname, "../../../../..", samples[command]), "utf8").split("\n")
  for (const given of commands) {
    const said = whose(JSON.parse(first!), given)
    if (given === command) expect(said).toBe("")
    else expect(said).toContain(`for lockstep ${command}`)
  }
})

it("a line that no command reads gets no hint", () => {
  for (const line of [null, 1, [], {}, { node: "s1" }]) expect(whose(line, "verify")).toBe("")
})
