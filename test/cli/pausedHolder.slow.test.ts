// Goal: the demo of locks always loses an update without fencing tokens, and never with them.
// Method: run its processes against servers without Raft, and check their histories.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, expect, test } from "vitest"
import { verifyHistories } from "../../cli/common/verifying.ts"
import { flagsOf } from "../../cli/quickly.ts"
import { RespCluster } from "../src/client/RespCluster.ts"
import { pausedHolder } from "../../examples/demos/PausedHolder.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const folder = temporaryDirectory()
let cluster: RespCluster
beforeAll(async () => {
  cluster = await RespCluster.start()
})
afterAll(() => cluster.stop())

/** What `lockstep verify` says of them. */
const judged = async (name: string, lines: ReadonlyArray<object>): Promise<string> => {
  const file = join(folder, name)
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""))
  const { ending, text } = await verifyHistories(flagsOf([file])!, new AbortController().signal)
  return `${ending ?? "holds"}: ${/lost-update|acquire\(\)/.exec(text ?? "")?.[0] ?? ""}`
}

test.each([
  [false, "anna ", "violated: lost-update"],
  [true, "bob ", "holds: "]
])(
  "a paused lock holder causes a lost update only without fencing tokens; tokens: %s",
  async (tokens, found, verdict) => {
    const told: Array<string> = []
    const histories = await pausedHolder(
      cluster.servers.map(({ address }) => address),
      tokens,
      (who, what) => void told.push(`${who} ${what}`)
    )
    expect(histories.found).toBe(found)
    expect(told.includes("anna is refused: the lock is no longer held with this token")).toBe(tokens)
    expect(await judged("list.jsonl", histories.list)).toBe(verdict)
    // Either way both have the lock at once: no lock that ends can help that.
    expect(await judged("lock.jsonl", histories.lock)).toBe("violated: acquire()")
  }
)
