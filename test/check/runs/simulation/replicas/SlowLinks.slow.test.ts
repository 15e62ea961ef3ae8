// Goal: each property of the slow links notices a bug. Method: mutated sources in a child process.
import { join } from "node:path"
import { expect, test } from "vitest"
import { execFileSync } from "../../../../../check/tools/support/childProcess.ts"
import { makeMutant } from "../../../../../check/zoo/mutants/Workshop.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const url = (path: string): string => new URL(path, import.meta.url).href
const script = `
  import { runSlowLinks } from "${url("./SlowLinks.ts")}"
  let violation
  for (let seed = 0; seed < 16; seed++) violation ??= runSlowLinks(seed)
  process.stdout.write(violation?.property ?? "none")`

test.each([
  ["no window", "FlowIsBounded", "src/raft/Replication.ts", "if (ExceedsWindow(s, j, next, end)) break", ""],
  [
    "a snapshot frees the window",
    "HeldBytesAreBounded",
    "src/raft/Replication.ts",
    "match < s.log.lastIncludedIndex || sizeOf(s.log, match + 1,",
    "sizeOf(s.log, Math.max(match, s.log.lastIncludedIndex) + 1,"
  ],
  [
    "chunks of old snapshots stay",
    "HeldBytesAreBounded",
    "src/shell/transport/SendQueue.ts",
    "lane.bytes > this.#limits.large",
    "false"
  ],
  [
    "a short queue drops the oldest",
    "CatchUpIsEfficient",
    "src/shell/transport/SendQueue.ts",
    "else lane.add(item, bytes)",
    "else lane.add(item, bytes), this.#trim(lane, limit / 8)"
  ],
  [
    "peers take the whole budget",
    "PeersLeaveBudget",
    "src/shell/transport/peerAccount.ts",
    "budget.limit / 4",
    "budget.limit"
  ],
  [
    "a closed connection stays in the budget",
    "PeersLeaveBudget",
    "src/shell/transport/SendQueue.ts",
    "this.#account(0)",
    ""
  ]
])("if %s, %s is violated", (title, property, file, from, to) => {
  const mutant = makeMutant(join(temporaryDirectory(), "mutant"), title, [{ file, from, to }])
  const args = ["--import", url("../../../../../check/zoo/hooks.ts"), "--input-type=module", "-e", script]
  const env = { ...process.env, LOCKSTEP_MUTANT: mutant }
  expect(execFileSync(process.execPath, args, { env, encoding: "utf8" })).toBe(property)
})
