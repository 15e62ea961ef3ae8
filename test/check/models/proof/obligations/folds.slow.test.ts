/** The proofs about snapshots, validity and sessions are not vacuous: the zoo's mutants break them, and opposites fail. */
import { readFileSync } from "node:fs"
import { describe, expect, test } from "vitest"
import { not } from "../../../../../check/models/proof/logic/index.ts"
import { foldObligations } from "../../../../../check/models/proof/obligations/folds.ts"
import { queryOf } from "../../../../../check/models/proof/obligations/index.ts"
import { sessionObligations } from "../../../../../check/models/proof/obligations/sessions.ts"
import { validityObligations } from "../../../../../check/models/proof/obligations/validity.ts"
import { attempt } from "../../../../../check/models/proof/prove.ts"
import { mutate } from "../../../../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../../../../check/zoo/mutants/mutants.ts"
import { solver, withoutSolver } from "../solver.ts"

const read = (path) => readFileSync(new URL(`../../../../../${path}`, import.meta.url), "utf8")

const obligationsOf = (source, wanted, edits = []) => {
  const texts = mutate("planted", edits, read)
  const request = { sources: { read: (path) => texts.get(path) ?? read(path) }, source, wanted }
  return [...foldObligations(request), ...validityObligations(request), ...sessionObligations(request)]
}

describe.skipIf(!solver)(`snapshots and sessions${withoutSolver}`, () => {
  /** Whether the obligation is proved with the edits, in three times the steps that it takes without. */
  const survives = async (source, name, edits) => {
    const [right, wrong] = [[], edits].map((each) =>
      obligationsOf(source, (topic) => topic === name.split(" / ")[0], each).find((found) => found.name === name)
    )
    const { steps, verdict } = await attempt(solver, queryOf(right))
    expect(verdict).toBe("unsat")
    return (await attempt(solver, queryOf(wrong), { limit: 3 * steps })).verdict === "unsat"
  }

  test.each([
    ["IS3", "spec", "fold rule ReceiveInstallSnapshotRequest"],
    ["IS3", "code", "fold rule ReceiveInstallSnapshotRequest"],
    ["IS2", "code", "fold rule ReceiveInstallSnapshotRequest"],
    ["S06", "spec", "fold rule SnapshotAction"],
    ["R27", "spec", "validity rule ClientRequestAction"],
    ["R28", "spec", "validity rule ClientRequestAction"],
    ["K01", "spec", "sessions command / AtMostOnce / SameData"],
    ["K04", "code", "sessions command / OnceInvariant / OneResponse"],
    ["K08", "spec", "sessions command / OnceInvariant / SessionsArePast"]
  ])("mutant %s in the %s breaks %s", async (id, source, name) => {
    const mutant = mutants.find((each) => each.id === id)
    expect(await survives(source, name, source === "spec" ? mutant.spec : mutant.edits)).toBe(false)
  })

  test.each([
    ["fold rule HeartbeatTimeoutAction", "spec/Message.tla", "done |-> end = Len(s.snapshot.data)", "done |-> TRUE"],
    ["fold arguments of SnapshotAction", "spec/World.tla", "At(s, s.lastApplied)", "At(s, s.commitIndex)"],
    ["fold lemma MachineIsImage", "spec/World.tla", "entryAt(s.log, k))", "entryAt(s.log, k - 1))"],
    ["fold lemma CommittedIsImage", "spec/Properties.tla", "1), committed[k].entry)", "1), committed[1].entry)"]
  ])("%s fails with a bug in %s", async (name, file, from, to) => {
    expect(await survives("spec", name, [{ file, from, to }])).toBe(false)
  })

  test.each([
    ["validity rule ClientRequestAction", "src/raft/Replication.ts", `"command", value }`, `"command", value: "z" }`],
    ["validity rule TimeoutAction", "src/raft/Election.ts", `type: "noop"`, `type: "command"`]
  ])("%s fails with a bug in %s", async (name, file, from, to) => {
    expect(await survives("code", name, [{ file, from, to }])).toBe(false)
  })

  const executed = "{ ...kv, data: storeMachine(kv, entry.request.operation).data }"

  test.each([
    [
      "executes a retry",
      "sessions",
      "src/kv/Sessions.ts",
      "become(kv.data, s.replies),\n",
      "become(machine(kv, operation).data, s.replies),\n"
    ],
    [
      "leaves the shared rule",
      "sessions store",
      "src/kv/Sessions.ts",
      "applyOn(storeMachine, kv,",
      `applyOn(storeMachine, ${executed},`
    ]
  ])("code that %s breaks the obligations %s", async (_, topic, file, from, to) => {
    expect(await survives("code", `${topic} command / AtMostOnce / SameData`, [{ file, from, to }])).toBe(false)
  })

  test("the shared rule may not look into an operation", () => {
    const edit = {
      file: "src/kv/Sessions.ts",
      from: "known !== undefined",
      to: `known !== undefined && operation.op !== "get"`
    }
    expect(() => obligationsOf("code", (topic) => topic === "sessions command", [edit]))
      .toThrow(/Sessions.ts:\d+: .*record/)
  })

  test("the opposite of an obligation is not proved", async () => {
    const found = obligationsOf("spec", (topic) => !topic.startsWith("fold rule") || topic.includes("Snapshot"))
    expect(found.length).toBeGreaterThan(20)
    for (const obligation of found) {
      const opposite = queryOf({ ...obligation, goal: not(obligation.goal) })
      expect((await attempt(solver, opposite, { limit: 40_000 })).verdict, obligation.name).not.toBe("unsat")
    }
  })
})
