// Goal: a lab's Raft is driven without changes, whatever its year, and is judged rightly. Method: build the sample lab.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { buildSampleLab, labBugs } from "../../check/runs/driver/sampleLab.ts"
import type { Adapter } from "../../../check/tools/driver/adapter/Adapter.ts"
import { spawnAdapter } from "../../../check/tools/driver/adapter/spawnAdapter.ts"
import { drive } from "../../../check/tools/driver/campaign/drive.ts"
import { checkAdapter } from "../../../check/tools/driver/run/checkAdapter.ts"
import { Run } from "../../../check/tools/driver/run/Run.ts"
import { findProgram } from "../../../check/tools/support/findProgram.ts"
import { labAdapter } from "../../../scripts/labAdapter.ts"
import { blocksOf } from "../../docs/Page.ts"
import type { Edit } from "../../support/compile.ts"
import { temporaryDirectory } from "../../support/temporary.ts"

const read = (file: string): string =>
  readFileSync(join(import.meta.dirname, "../../../examples/adapters/lab", file), "utf8")

it("the file that students copy is the current kit: node scripts/labAdapter.ts", () => {
  expect(read("lockstep.go")).toBe(labAdapter())
})

it("the function in the how-to page is the sample's", () => {
  const shown = blocksOf("docs/how-to/drive-your-lab.md").find(({ language }) => language === "go")!
  expect(shown.text.replace("6.5840/", "sample/")).toBe(read("sample/raft/lockstep_test.go"))
})

const inRaft = (from: string, to: string): Edit => ["raft/raft.go", from, to]
const beforeSnapshot = "func (rf *Raft) Snapshot("

/** The service asks before it installs a snapshot, and the Raft prints all the time. */
const of2022: ReadonlyArray<Edit> = [
  ["raft/skeleton.go", "// Persister", "func (*Persister) SaveStateAndSnapshot(_, _ []byte) {}\n//"],
  inRaft('\t"math/rand"', '\t"fmt"\n\t"math/rand"'),
  inRaft(
    "func (rf *Raft) persist() {",
    'var _, _ = fmt.Println("loaded")\nfunc (rf *Raft) persist() {\nfmt.Println("saved")'
  ),
  inRaft(
    beforeSnapshot,
    `func (rf *Raft) CondInstallSnapshot(_, index int, _ []byte) bool { return index > 0 }\n${beforeSnapshot}`
  ),
  inRaft("applyCh <- message", "applyCh <- ApplyMsg{SnapshotValid: true}\napplyCh <- message")
]

/** Make returns an interface, and CondInstallSnapshot is left over from an earlier year. */
const of2025: ReadonlyArray<Edit> = [
  ["go.mod", "go 1.15", "go 1.22"],
  inRaft(
    beforeSnapshot,
    `func (rf *Raft) CondInstallSnapshot(int, int, []byte) bool { return false }\n${beforeSnapshot}`
  ),
  inRaft("applyCh chan ApplyMsg) *Raft {", "applyCh chan ApplyMsg) interface{ Start(any) (int, int, bool) } {")
]

/** A leader appends a no-op, which the service neither sees nor counts. */
const hiddenNoOps = [
  inRaft(
    "rf.toOthers(func(peer int) { rf.nextIndex",
    "rf.log = append(rf.log, Entry{Term: rf.currentTerm})\nrf.persist()\nrf.toOthers(func(peer int) { rf.nextIndex"
  ),
  inRaft("applied int) {", "applied int) {\nshown := 0"),
  inRaft(
    "applyCh <- message",
    "if message.Command != nil { shown++; message.CommandIndex = shown; applyCh <- message }"
  ),
  inRaft("if index > rf.snapshotIndex {", "if false {")
]

/** Each of these values makes Start misbehave. */
const misbehaving = [
  inRaft('\t"math/rand"', '\t"log"\n\t"math/rand"'),
  inRaft("go rf.ticker()", "go rf.ticker()\nservices[me] = applyCh"),
  inRaft(
    "func (rf *Raft) Start(command interface{}) (int, int, bool) {",
    `var services [3]chan ApplyMsg
func (rf *Raft) Start(command interface{}) (int, int, bool) {
switch command {
case 1: go rf.at(7)
case 2: log.New(log.Writer(), "", 0).Fatal("no way")
case 3: services[0] <- ApplyMsg{CommandValid: true, CommandIndex: 2}
case 4: services[0] <- ApplyMsg{SnapshotValid: true, SnapshotIndex: 2, Snapshot: []byte("[1]")}
case 5: services[0] <- ApplyMsg{SnapshotValid: true, SnapshotIndex: 2}
case 6: rf.log = nil
case 7: rf.mu.Lock()
case 8: services[1] <- ApplyMsg{}
}`
  )
]

describe.skipIf(findProgram(["go"]) === undefined)("the sample lab (needs go)", () => {
  let directory = ""
  beforeAll(() => void (directory = temporaryDirectory()))

  const adapterWith = (edits: ReadonlyArray<Edit>): Adapter => {
    const adapter = spawnAdapter(buildSampleLab(directory, edits), [], { timeoutMs: 600_000 })
    onTestFinished(() => adapter.close())
    return adapter
  }

  it.for([[2022, of2022], [2025, of2025]] as const)("passes with the skeleton of %i", async ([, edits]) => {
    const adapter = adapterWith(edits)
    const { checks } = await checkAdapter(adapter)
    expect(checks.filter(({ status }) => status !== "ok").map(({ name }) => name)).toEqual(["determinism"])
    const { summary, verdict } = await drive(adapter, { runs: 8 })
    expect(verdict).toBe("passed")
    expect(Math.min(summary.acked, summary.restarts, summary.snapshotsInstalled)).toBeGreaterThan(0)
  })

  it("passes with no-ops that CommandIndex does not count", async () => {
    expect(await drive(adapterWith(hiddenNoOps), { runs: 4 })).toMatchObject({ verdict: "passed" })
  })

  it.for([["unsaved vote", "votedFor"], ["Figure 8", "Fig2.L4"]] as const)(
    "is rejected with the bug: %s",
    async ([bug, rule]) => {
      const report = await drive(adapterWith(labBugs[bug]))
      expect(report).toMatchObject({ finding: { violation: { rule }, loss: { violation: {} } } })
    }
  )

  it("reports panics, exits and misuse of applyCh as findings, and its own trouble as no finding", async () => {
    const adapter = adapterWith(misbehaving)
    const reasonFor = async (value: number): Promise<string | undefined> => {
      const run = await Run.begin(adapter, { servers: 3, seed: 1 })
      await run.do({ op: "propose", server: 1, value })
      return run.violation?.reason
    }
    expect(await reasonFor(1)).toMatch(/^s1 fails: panic: .*index out of range \[7\].* at raft\.go:\d+$/)
    expect(await reasonFor(2)).toBe("s1 fails: exit status 1: no way")
    expect(await reasonFor(3)).toBe("s1 fails: applyCh delivers index 2, but the service expects index 1")
    expect(await reasonFor(4)).toBe("s1 fails: applyCh delivers the snapshot of index 1 with SnapshotIndex 2")
    expect(await reasonFor(5)).toBe("s1 fails: the service receives a snapshot of 0 bytes that it has not written")
    const died = (text: RegExp): object => ({ failure: "died", stderr: expect.stringMatching(text) })
    await expect(reasonFor(6)).rejects.toMatchObject(died(/cannot read server 1: .* at lockstep_test\.go:\d+/))
    await expect(reasonFor(7)).rejects.toMatchObject(died(/raft\.go:\d+ .*Mutex\.Lock[^]*does not come to rest/))
    await expect(reasonFor(8)).rejects.toMatchObject(died(/cannot continue: .*outside bubble at raft\.go/))
    expect(await reasonFor(9)).toBeUndefined()
  })
})
