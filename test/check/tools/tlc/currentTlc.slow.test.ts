// Goal: every tool works with a current TLC, and names it. Method: a module that the pinned TLC refuses.
import { describe, expect, test } from "vitest"
import { cover, equal, follow, skeleton, tla, tlc } from "../../../../entries/protocol.ts"
import type { Finding } from "../../../../entries/protocol.ts"
import { moduleWriter } from "../protocol/spec/modules.ts"
import { currentJar as jar, pinnedJar } from "../protocol/spec/jars.ts"
import { hasJava } from "../../../support/hasJava.ts"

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

const firstSteps = async (module: string) => {
  await using spec = tla(module, { jar })
  return await spec.next((await spec.init()).map(({ to }) => to))
}

const expectHolds = ({ notes, verdict }: Finding): void =>
  expect([verdict, notes!.at(-1)]).toEqual(["holds", expect.stringMatching(/^TLC (?!2.18 of 20 March 2023)/)])

test.skipIf(!hasJava)("the pinned TLC's refusal recommends a current one (needs Java)", async () => {
  await using spec = tla(clock, { jar: await pinnedJar() })
  await expect(skeleton(spec)).rejects.toThrow(/UNCHANGED.*current tla2tools.jar/)
})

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

  test("the oracle refuses an expression that has a value only in TLC's own search", async () => {
    await expect(firstSteps(level)).rejects.toThrow(`TLCGet("level") has a value only in TLC's own search`)
    // TLCExt has no Trace since December 2026.
    await expect(firstSteps(history)).rejects.toThrow(/Trace has a value only in TLC's own|Unknown operator: `Trace'/)
  })
})
