// Goal: the tools that share TLC's evaluator get its patches. Method: each meets a fault that would change its verdict.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import { describe, expect, test } from "vitest"
import { rootModule } from "../../../../../check/runs/trace/TraceModule.ts"
import { validateTraces } from "../../../../../check/runs/trace/validate.ts"
import { cover, equal, follow, tla } from "../../../../../entries/protocol.ts"
import { hasJava } from "../../../../support/hasJava.ts"
import { accepted } from "../../../runs/trace/claims.ts"
import { pinnedJar } from "../../protocol/spec/jars.ts"
import { moduleWriter } from "../../protocol/spec/modules.ts"

const { write } = moduleWriter()

/** Without the patch for 1532, the guard reads the old level, and the level reaches 3. */
const tank = write(
  "Tank",
  String.raw`
EXTENDS Naturals
VARIABLE level
Below == [limit \in 1..4 |-> level < limit]
Init == level = 0
Fill == level' = level + 1 /\ Below'[3]
Drain == level' = 0
Next == Fill \/ Drain`
)

const twin = (top) => ({
  init: [{ level: 0 }],
  actions: { Fill: ({ level }) => level < top && { level: level + 1 }, Drain: () => ({ level: 0 }) }
})

const fills = (top) => Array.from({ length: top }, (_, k) => ({ action: "Fill", state: { level: k + 1 } }))

describe.skipIf(!hasJava).each([false, true])("With a resident Java: %s (needs Java)", (resident) => {
  test.each([[2, "holds"], [3, "violated"]])("a tank that fills to %i: %s", async (top, verdict) => {
    await using spec = tla(tank, { jar: await pinnedJar(), resident })
    const driver = {
      start: () => ({ level: 0 }),
      actions: { Fill: (it) => it.level < top ? void it.level++ : false, Drain: (it) => void (it.level = 0) },
      observe: (it) => it,
      refuses: ["Fill"]
    }
    expect(await equal(spec, twin(top))).toMatchObject({ verdict })
    expect(await cover(spec, driver)).toMatchObject({ verdict })
    expect(await follow(spec, fills(top))).toMatchObject({ verdict })
  })
})

test.skipIf(!hasJava)("validate evaluates the specification with the patches (needs Java)", async () => {
  const [[, trace]] = accepted
  const jar = await pinnedJar()
  /** The project's own modules meet no fault, so the generated one gets an assumption. */
  const assuming = (assumption) =>
    Effect.runPromise(
      validateTraces([trace], { jar }).pipe(
        Effect.updateService(FileSystem.FileSystem, (files) => ({
          ...files,
          writeFileString: (file, text) =>
            files.writeFileString(
              file,
              file.endsWith(`${rootModule}.tla`) ? text.replace(/^====/m, `ASSUME ${assumption}\n$&`) : text
            )
        })),
        Effect.provide(NodeServices.layer)
      )
    )
  expect((await assuming(String.raw`\E a, b \in SUBSET {} : TRUE`)).verdicts).toMatchObject([{ status: "accepted" }])
  await expect(assuming(String.raw`\A a, b \in SUBSET {} : FALSE`)).rejects.toThrow(/Assumption.*is false/)
})
