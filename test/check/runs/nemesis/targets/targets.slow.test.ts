// Goal: the nemesis injects faults into other databases as into ours, and distinguishes what they guarantee from what
// they do not. Method: a toy database with delayed replication, and etcd if it is installed.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { checkBoundedStaleness } from "../../../../../check/tools/linearizability/weaker/staleness.ts"
import { kv } from "../../../../../check/tools/linearizability/models/kv.ts"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { findProgram } from "../../../../../check/tools/support/findProgram.ts"
import { main } from "../../../../support/Program.ts"
import { faults } from "../../../../../check/runs/nemesis/Faults.ts"
import { etcd } from "../../../../../check/runs/nemesis/targets/etcd.ts"
import { target as example } from "../../../../../examples/nemesis-target/example.ts"
import { loadTarget } from "../../../../../check/runs/nemesis/targets/index.ts"
import type { Reads, Target } from "../../../../../check/runs/nemesis/targets/Target.ts"
import { runTarget } from "../../../../../check/runs/nemesis/targets/runTarget.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const tormented = async (target: Target, reads: Reads, seconds: number, ...names: ReadonlyArray<string>) => {
  const folder = temporaryDirectory()
  const asked = names.map((name) => faults.find((fault) => fault.name === name)!)
  const run = await Effect.runPromise(
    runTarget({ target, reads, servers: 3, clients: 9, seconds, seed: 1, faults: asked, folder, onProgress: () => {} })
      .pipe(Effect.provide(NodeServices.layer))
  )
  expect([run.wrong, run.late]).toEqual([[], []])
  expect(run.struck.some(({ bit }) => bit)).toBe(true)
  expect(readFileSync(join(folder, "history.jsonl"), "utf8").trim().split("\n")).toHaveLength(run.history.length)
  return run
}

test("a database with delayed replication is not linearizable, but has bounded staleness", async () => {
  const { history, linearizable } = await tormented(example, "serializable", 5, "stop-one")
  expect(linearizable.verdict).toBe("illegal")
  // In microseconds: longer than the whole run.
  expect(checkBoundedStaleness(history, kv, 10 ** 9).verdict).toBe("ok")
})

test.skipIf(findProgram(["etcd"]) === undefined)(
  "etcd's linearizable reads stay linearizable under partitions, kills and pauses (needs etcd)",
  async () => {
    const { linearizable } = await tormented(etcd, "linearizable", 12, "isolate-leader", "kill-leader", "stop-one")
    expect(linearizable.verdict).toBe("ok")
  }
)

test("a database that is not installed gives exit code 4 and a one-line message", () => {
  const { status, stderr, stdout } = spawnSync(process.execPath, [main(), "nemesis", "--target", "etcd"], {
    encoding: "utf8",
    env: { PATH: "" }
  })
  expect({ status, stderr, stdout }).toEqual({
    status: 4,
    stderr: "etcd isn't installed: there is no etcd on the PATH\n",
    stdout: ""
  })
})

test("a target is found by its name, or in a module; a module without one is refused", async () => {
  expect(await loadTarget("etcd")).toBe(etcd)
  expect(await loadTarget(join(import.meta.dirname, "../../../../../examples/nemesis-target/example.ts")))
    .toMatchObject({ name: example.name, connect: expect.any(Function) })
  expect(await loadTarget("mysql")).toBeUndefined()
  await expect(loadTarget(join(import.meta.dirname, "../../../../../check/runs/nemesis/targets/Target.ts"))).rejects
    .toThrow("no target: expected a default export, or one named target")
})
