// Goal: every tool works with a current TLC, and names it. Method: a module that the pinned TLC refuses.
// A current TLC also has stricter rules of precedence, so its parser reads the project's own modules.
import { cpSync, existsSync, globSync, writeFileSync } from "node:fs"
import { basename, dirname, join } from "node:path"
import { describe, expect, test } from "vitest"
import { filesOf } from "../../../../check/models/compare/ExportModel.ts"
import { layerOf } from "../../../../check/models/compare/Layer.ts"
import { livenessModuleOf } from "../../../../check/models/compare/TlcModel.ts"
import { livenessNames } from "../../../../check/models/raft/Liveness.ts"
import { everyModel, raftModels } from "../../../../check/models/table/load.ts"
import { tableModules, valueTables } from "../../../../check/runs/trace/TraceModule.ts"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { javaCommand, quickly } from "../../../../check/tools/tlc/javaOptions.ts"
import { cover, equal, follow, skeleton, tla, tlc } from "../../../../entries/protocol.ts"
import type { Finding } from "../../../../entries/protocol.ts"
import { moduleWriter } from "../protocol/spec/modules.ts"
import { currentJar as jar, pinnedJar } from "../protocol/spec/jars.ts"
import { hasJava } from "../../../support/hasJava.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const { write } = moduleWriter()

write(
  "Dial",
  String.raw`
EXTENDS Naturals
VARIABLES size, at
Step == UNCHANGED size /\ at' = (at + 1) % size`
)

const clock = write(
  "Clock",
  String.raw`
EXTENDS Naturals
CONSTANT Hours
VARIABLE hour
D == INSTANCE Dial WITH size <- Hours, at <- hour
Init == hour = 0
Tick == D!Step /\ hour' < Hours
Next == Tick
InRange == hour < Hours`,
  "INIT Init NEXT Next CONSTANT Hours = 3 INVARIANT InRange"
)

const level = write(
  "Level",
  String.raw`
T == INSTANCE TLC
VARIABLE x
Init == x = 0
Next == x' = T!TLCGet("level")`
)

const history = write(
  "History",
  String.raw`
EXTENDS Sequences, TLCExt
VARIABLE x
Init == x = 0
Next == x' = Len(Trace)`
)

// Without their Java classes, the folds give other values, and the sort is too large.
const folds = write(
  "Folding",
  String.raw`
EXTENDS Naturals, Sequences, Bags, BagsExt, SequencesExt
VARIABLE x
Init == x = 0
Turn == x' = FoldBag(LAMBDA sum, n : (2 * sum + n) % 5, x, SetToBag({1}))
Next == Turn
Ordered == /\ FoldSeq(LAMBDA n, copy : Append(copy, n), <<>>, <<3, 1, x>>) = <<3, 1, x>>
           /\ SetToSortSeq(1..9, <)[9] = 9`,
  "INIT Init NEXT Next INVARIANT Ordered"
)

const firstSteps = async (module: string) => {
  await using spec = tla(module, { jar })
  return await spec.next((await spec.init()).map(({ to }) => to))
}

const project = join(import.meta.dirname, "../../../..")

/** Parses the modules in one JVM, which ends at the first error. `further` has the texts of other modules, by file. */
function expectParsed(files: ReadonlyArray<string>, further: ReadonlyMap<string, string> = new Map()): void {
  const cwd = temporaryDirectory()
  for (const file of globSync("spec/**/*.tla", { cwd: project })) cpSync(join(project, file), join(cwd, basename(file)))
  for (const [file, text] of further) writeFileSync(join(cwd, file), text)
  const command = javaCommand(temporaryDirectory(), [
    ...quickly,
    "-cp",
    jar!,
    "tla2sany.SANY",
    "-error-codes",
    ...files
  ])
  const { status, stderr, stdout } = spawnSync(...command, { cwd, encoding: "utf8", maxBuffer: Infinity })
  expect(status, stdout.slice(-2000) + stderr).toBe(0)
  expect(stdout).toContain(`Semantic processing of module ${basename(files.at(-1)!, ".tla")}\n`)
}

const expectHolds = ({ notes, verdict }: Finding): void =>
  expect([verdict, notes!.at(-1)]).toEqual(["holds", expect.stringMatching(/^TLC (?!2.18 of 20 March 2023)/)])

test.skipIf(!hasJava)("the pinned TLC's refusal recommends a current one (needs Java)", async () => {
  await using spec = tla(clock, { jar: await pinnedJar() })
  await expect(skeleton(spec)).rejects.toThrow(/UNCHANGED.*current tla2tools.jar/)
})

test.skipIf(!hasJava)("the oracle refuses a community operator without its Java class (needs Java)", async () => {
  write("Bitwise", "\nNot(n) == n")
  const module = write("Bits", "\nEXTENDS Bitwise\nVARIABLE x\nInit == x = 0\nNext == x' = Not(x)")
  await using spec = tla(module, { jar: await pinnedJar() })
  await expect(skeleton(spec)).rejects.toThrow(/Bits.tla:2: Not of the community module Bitwise needs its Java class/)
})

const hasCommunityJar = jar !== undefined && existsSync(join(dirname(jar), "CommunityModules-deps.jar"))

describe.skipIf(jar === undefined)("A current TLC (needs $CURRENT_TLA2TOOLS_JAR)", () => {
  test("tlc checks the module", async () => expectHolds(await tlc(clock, { jar })))

  test("equal, cover, follow and skeleton work", async () => {
    await using spec = tla(clock, { jar })
    const after = (hour: number): number => (hour + 1) % 3
    const twin = (step: (hour: number) => number) => ({
      init: [{ hour: 0 }],
      actions: { Tick: (s: { hour: number }) => ({ hour: step(s.hour) }) }
    })
    expectHolds(await equal(spec, twin(after)))
    expect(await equal(spec, twin((hour) => 1 - hour))).toMatchObject({ verdict: "violated" })
    expectHolds(
      await cover(spec, {
        start: () => ({ hour: 0 }),
        actions: { Tick: (it) => void (it.hour = after(it.hour)) },
        observe: (it) => it
      })
    )
    expectHolds(await follow(spec, [{ action: "Tick", state: { hour: 1 } }]))
    expect(await skeleton(spec)).toContain("Tick")
  })

  test.skipIf(!hasCommunityJar)(
    "folds as the Java classes do (needs CommunityModules-deps.jar beside it)",
    async () => {
      const finding = await tlc(folds, { jar })
      expectHolds(finding)
      expect(finding.counts).toMatchObject({ states: 4 })
      await using spec = tla(folds, { jar })
      const Turn = ({ x }: { x: number }) => ({ x: (2 * x + 1) % 5 })
      expectHolds(await equal(spec, { init: [{ x: 0 }], actions: { Turn } }))
    }
  )

  test("the oracle refuses an expression that has a value only in TLC's own search", async () => {
    await expect(firstSteps(level)).rejects.toThrow(`TLCGet("level") has a value only in TLC's own search`)
    // TLCExt has no Trace since December 2026.
    await expect(firstSteps(history)).rejects.toThrow(/Trace has a value only in TLC's own|Unknown operator: `Trace'/)
  })

  test("parses every module of the specification, the proof, the examples and the benchmarks", () => {
    // Trace.tla and Coverage.tla extend generated tables.
    const rows = { ...valueTables().rows(), Lines: ["<<>>"], Traces: [], Modelled: [], Executed: [] }
    const files = globSync("{spec,examples/protocols,bench/protocol}/**/*.tla", { cwd: project })
    expectParsed(files.map((file) => join(project, file)), tableModules(rows, raftModels()[0]!.settings))
  })

  test("parses the modules of every model: for safety, for liveness, and as `tlc --save` writes them", () => {
    const modules = everyModel().flatMap((spec) => {
      const [saved] = filesOf(spec).values()
      const hasLiveness = spec.layer === "raft" && spec.liveness !== undefined
      return [layerOf(spec).module.tla, saved!, ...hasLiveness ? [livenessModuleOf(spec, livenessNames).tla] : []]
        .map((text, k) => {
          const name = `MC_${spec.name.replaceAll("-", "_")}_${k}`
          return [`${name}.tla`, text.replace(/MODULE \w+/, `MODULE ${name}`)] as const
        })
    })
    expectParsed(modules.map(([file]) => file), new Map(modules))
  })
})
