// Goal: an unchanged lab of any year runs under `drive`, and gets the right verdict. Method: build the sample lab.
import { globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { copySampleLab, labBugs } from "../../check/runs/driver/sampleLab.ts"
import type { Adapter } from "../../../check/tools/driver/adapter/Adapter.ts"
import { spawnAdapter } from "../../../check/tools/driver/adapter/spawnAdapter.ts"
import { drive } from "../../../check/tools/driver/campaign/drive.ts"
import { buildLab } from "../../../check/tools/driver/lab/build.ts"
import type { Built } from "../../../check/tools/driver/lab/build.ts"
import { readLab } from "../../../check/tools/driver/lab/Lab.ts"
import { checkAdapter } from "../../../check/tools/driver/run/checkAdapter.ts"
import { Run } from "../../../check/tools/driver/run/Run.ts"
import { spawnSync } from "../../../check/tools/support/childProcess.ts"
import { findProgram } from "../../../check/tools/support/findProgram.ts"
import type { Edit } from "../../support/compile.ts"
import { temporaryDirectory } from "../../support/temporary.ts"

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

/** The tester of 2026 is another process, so each of these functions fails without it. */
const annotator = `package tester
func Annotate(_, _, _ string) { panic("no tester") }
func AnnotatePointColor(
  _, _, _, _ string,
) { panic("no tester") }
func GetAnnotatorTimestamp() int64 { panic("no tester") }
func PostAnnotatorInfoInterval(_ int64, _, _ string) { panic("no tester") }`

const annotating = [
  inRaft('\t"math/rand"', '\t"math/rand"\n\t"sample/tester1"'),
  inRaft(
    "go rf.ticker()",
    `tester.Annotate("", "", "")
tester.AnnotatePointColor("", "", "", "")
tester.PostAnnotatorInfoInterval(tester.GetAnnotatorTimestamp(), "", "")
go rf.ticker()`
  )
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
case 6: rf.log, rf.snapshotIndex = nil, 1
case 7: rf.mu.Lock()
case 8: services[1] <- ApplyMsg{}
}`
  )
]

describe.skipIf(findProgram(["go"]) === undefined)("the sample lab (needs go)", () => {
  let directory = ""
  beforeAll(() => void (directory = temporaryDirectory()))

  const build = (raft: string): Promise<Built> => buildLab(readLab(raft), temporaryDirectory())
  const start = ({ command: [program, argument] }: Built): Adapter => {
    const adapter = spawnAdapter(program, [argument], { timeoutMs: 600_000 })
    onTestFinished(() => adapter.close())
    return adapter
  }
  const adapterWith = async (edits: ReadonlyArray<Edit>): Promise<Adapter> =>
    start(await build(copySampleLab(directory, edits)))

  it("is judged by one command, which leaves its tree untouched", () => {
    const raft = copySampleLab(directory)
    const tree = (): unknown => globSync(`${directory}/**`).sort().map((file) => [file, statSync(file).mtimeMs])
    const before = tree()
    const program = join(import.meta.dirname, "../../../bin/lockstep")
    const { status, stderr, stdout } = spawnSync(program, ["drive", raft, "--runs", "4"], { encoding: "utf8" })
    expect(stderr).toContain("state.Term = int(rf.currentTerm)")
    expect(stderr).toMatch(/Lab of 2023 or 2024: election timeout up to [67]00 ms, heartbeat every 100 ms/)
    expect(stderr).not.toContain("not seeded")
    expect(stdout).toContain("races between goroutines")
    expect([status, tree()]).toEqual([0, before])
  })

  it("passes as a lab of 2020 without a module, persistence or snapshots", async () => {
    const raft = copySampleLab(directory, [
      inRaft("sample/labrpc", "../labrpc"),
      inRaft("rf.persister.Save(state.Bytes(), rf.snapshot)", ""),
      inRaft("SnapshotValid: true, ", ""),
      ["raft/skeleton.go", ", SnapshotValid", ""]
    ])
    rmSync(join(directory, "go.mod"))
    const built = await build(raft)
    expect(readLab(raft).year).toBe("2020 or earlier")
    expect(built.measurement).toMatchObject({ restart: false, compact: false, stickyMs: 0, timed: true })
    expect(await drive(start(built), { runs: 4 })).toMatchObject({ verdict: "passed" })
  })

  it("refuses a wrong draft, and prefers a corrected one, also beside an old copy of the adapter", async () => {
    const raft = copySampleLab(directory, [inRaft("type Raft struct {", "type Raft struct {\ncommitIdx int")])
    const { draft, message } = await build(raft).catch((error: unknown) => error) as { draft: string; message: string }
    expect(message).toMatch(/a leader that has committed .* Commit:0/)
    const corrected = draft.replace("commitIdx", "commitIndex").replace(
      "Make: Make",
      "$&, HeartbeatMs: 99, NoRestarts: true"
    )
    writeFileSync(join(raft, "lockstep_test.go"), corrected)
    writeFileSync(join(raft, "own_test.go"), corrected)
    mkdirSync(join(directory, "lockstep"))
    writeFileSync(join(directory, "lockstep/lockstep.go"), "package lockstep\ntype Lab struct{}")
    expect((await build(raft)).measurement).toMatchObject({ heartbeatMs: 99, restart: false, compact: true })
  })

  it("passes with a field for a pending snapshot", async () => {
    const adapter = await adapterWith([inRaft("type Raft struct {", "type Raft struct {\npending *ApplyMsg")])
    expect(await drive(adapter, { runs: 2 })).toMatchObject({ verdict: "passed" })
  })

  it("names the file and line of a compiler's error", async () => {
    const raft = copySampleLab(directory, [inRaft("go rf.ticker()", "missing()")])
    const line = readFileSync(join(raft, "raft.go"), "utf8").split("\n").indexOf("\tmissing()") + 1
    await expect(build(raft)).rejects.toMatchObject({ message: `raft.go:${line}:2: undefined: missing` })
  })

  it.for(["Mutex", "RWMutex"])("passes if it holds its %s while it sends to a slow service", async (mutex) => {
    const adapter = await adapterWith([
      inRaft("sync.Mutex", `sync.${mutex}`),
      // The term is wrong inside the critical section, which the driver must never see.
      inRaft(
        "rf.mu.Unlock()\n\t\tapplyCh <- message",
        "rf.currentTerm--\napplyCh <- message\nrf.currentTerm++\nrf.mu.Unlock()"
      )
    ])
    expect(await drive(adapter, { runs: 12 })).toMatchObject({ verdict: "passed" })
  })

  it("is rejected if a snapshot overtakes entries while the service is busy", async () => {
    const report = await drive(await adapterWith(labBugs["overtaking snapshot"]))
    expect(report).toMatchObject({ finding: { violation: { reason: expect.stringContaining("has overtaken") } } })
  })

  it.for([[2022, of2022], [2025, of2025]] as const)("passes with the skeleton of %i", async ([, edits]) => {
    const adapter = await adapterWith(edits)
    const { checks } = await checkAdapter(adapter)
    expect(checks.filter(({ status }) => status !== "ok").map(({ name }) => name)).toEqual(["determinism"])
    const { summary, verdict } = await drive(adapter, { runs: 8 })
    expect(verdict).toBe("passed")
    expect(Math.min(summary.acked, summary.restarts, summary.snapshotsInstalled)).toBeGreaterThan(0)
  })

  it("passes with the annotations of 2026", async () => {
    const raft = copySampleLab(directory, annotating)
    mkdirSync(join(directory, "tester1"))
    writeFileSync(join(directory, "tester1/annotator.go"), annotator)
    expect(await drive(start(await build(raft)), { runs: 2 })).toMatchObject({ verdict: "passed" })
  })

  it("is led through Figure 8 if its followers refuse votes after a heartbeat", async () => {
    const adapter = await adapterWith([
      inRaft("type Raft struct {", "type Raft struct {\nheard time.Time"),
      ["raft/handlers.go", "package raft", 'package raft\nimport "time"'],
      ["raft/handlers.go", "if term == rf.currentTerm {", "if term == rf.currentTerm {\nrf.heard = time.Now()"],
      [
        "raft/handlers.go",
        "rf.adopt(args.Term)",
        "if time.Since(rf.heard) < time.Second { return }\nrf.adopt(args.Term)"
      ],
      inRaft("300+rand", "1000+rand")
    ])
    expect(await drive(adapter, { scenario: "figure-8", runs: 2 })).toMatchObject({ verdict: "passed" })
  })

  it("is rejected if a late snapshot rolls its service back", async () => {
    const adapter = await adapterWith([
      ["raft/handlers.go", "args.LastIndex > rf.commitIndex", "args.LastIndex > rf.snapshotIndex"],
      inRaft("type Raft struct {", "type Raft struct {\napplyCh chan ApplyMsg"),
      inRaft("go rf.ticker()", "rf.applyCh = applyCh\ngo rf.ticker()"),
      [
        "raft/handlers.go",
        "rf.commit(args.LastIndex)",
        `if args.LastIndex < rf.commitIndex {
  rf.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: args.LastIndex}
}
rf.commit(args.LastIndex)`
      ]
    ])
    expect(await drive(adapter, { scenario: "late-snapshot", runs: 8 }))
      .toMatchObject({ finding: { violation: { reason: expect.stringContaining("has set the service back") } } })
  })

  it("passes with no-ops that CommandIndex does not count", async () => {
    expect(await drive(await adapterWith(hiddenNoOps), { runs: 4 })).toMatchObject({ verdict: "passed" })
  })

  it.for([["unsaved vote", "votedFor"], ["Figure 8", "Fig2.L4"]] as const)(
    "is rejected with the bug: %s",
    async ([bug, rule]) => {
      const report = await drive(await adapterWith(labBugs[bug]))
      expect(report).toMatchObject({ finding: { violation: { rule }, loss: { violation: {} } } })
    }
  )

  it("reports panics, exits and misuse of applyCh as findings, but not the adapter's own failures", async () => {
    const adapter = await adapterWith(misbehaving)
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
