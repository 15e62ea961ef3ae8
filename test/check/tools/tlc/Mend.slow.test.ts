// Goal: the faults of the pinned TLC that Mend.java mends hide no violation.
// Method: a false invariant that each of the faults makes true. Every way to start TLC checks it.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { tla, tlc } from "../../../../check/tools/protocol/index.ts"
import { execFileSync, spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { mendClass } from "../../../../check/tools/tlc/mendClass.ts"
import { moduleWriter } from "../protocol/spec/modules.ts"
import { pinnedJar } from "../protocol/spec/jars.ts"
import { hasJava } from "../../../support/hasJava.ts"

const { directory, write } = moduleWriter()
const javac = spawnSync("javac", ["-version"], { encoding: "utf8" }).stdout ?? ""

write(
  "Queue",
  String.raw`
EXTENDS Sequences
VARIABLES gone, head, queue
Drop == gone' = 1 /\ head' = 2 /\ queue' = SelectSeq(queue, LAMBDA item : item # gone') /\ queue' = <<2>>
CanDrop == ENABLED Drop`
)

const module = write(
  "Faults",
  String.raw`
EXTENDS Naturals, Sequences, TLC
VARIABLES grid, copy, head, line
Q == INSTANCE Queue WITH gone <- head, head <- grid, queue <- line
Cells == {1} \X (1 .. 2)
Init == /\ grid = [[c \in Cells |-> 0] EXCEPT ![<<1, 1>>] = (<<1, 1>> :> 7)]
        /\ copy = [grid EXCEPT ![<<1, 2>>] = 8]
        /\ head = LET f[i \in 1 .. 2] == IF i = 1 THEN 0 ELSE f[i - 1] IN Head([f EXCEPT ![1] = 9])
        /\ line = <<1, 2>>
Next == UNCHANGED <<grid, copy, head, line>>
Wrong == DOMAIN copy # Cells \/ head # 9 \/ ~Q!CanDrop`,
  "INIT Init NEXT Next INVARIANT Wrong"
)

test.skipIf(!javac.startsWith("javac 17"))("the shipped class is that of Mend.java (needs javac 17)", async () => {
  const options = ["-J-XX:TieredStopAtLevel=1", "--release", "11", "-g:none", "-XDstringConcat=inline"]
  const source = join(import.meta.dirname, "../../../../check/tools/tlc/Mend.java")
  execFileSync("javac", [...options, "-cp", await pinnedJar(), "-d", directory, source])
  expect(readFileSync(join(directory, "tlc2/value/impl/Mend.class")).equals(mendClass)).toBe(true)
})

describe.skipIf(!hasJava)("The pinned TLC (needs Java)", () => {
  test.each([false, true])("the oracle finds the violation (resident: %s)", async (resident) => {
    await using spec = tla(module, { jar: await pinnedJar(), resident })
    expect(await spec.init({ properties: true })).toMatchObject([{ violates: "Wrong" }])
    expect((await spec.describe()).versionNote).toMatch(/^TLC 2.18 of 20 March 2023 \(pinned\) has known faults/)
  })

  test.each([false, true])("tlc finds the violation, and names the version (brief: %s)", async (brief) => {
    const { notes, property, verdict } = await tlc(module, { jar: await pinnedJar(), brief })
    expect([verdict, property]).toEqual(["violated", "Wrong"])
    expect(notes!.at(-1)).toMatch(/^TLC 2.18 of 20 March 2023 \(pinned\) has known faults/)
  })
})
