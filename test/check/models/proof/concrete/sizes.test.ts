// Goal: the axiom of spec/proof/Helpers.tla is true. Method: it is evaluated on all small logs.
import { expect, it } from "vitest"
import { Evaluator } from "../../../../../check/models/proof/concrete/Evaluator.ts"
import { logValue, settingsConstants } from "../../../../../check/models/proof/concrete/fromCode.ts"
import { logs } from "../../../../../check/models/proof/concrete/SmallScope.ts"
import { integers, range } from "../../../../../check/models/proof/concrete/values.ts"
import { proofModules, textsOf } from "../../../../../check/models/proof/obligations/modules.ts"
import { Modules } from "../../../../../check/models/proof/tla/index.ts"
import * as Raft from "../../../../../src/raft/index.ts"
import { read } from "../edited.ts"

it("SizesAddUp holds, and each of its premises is true at least once", () => {
  const modules = new Modules(textsOf({ read }, "Helpers", [...proofModules, "Helpers"]))
  const evaluator = new Evaluator(modules, settingsConstants(() => Raft.figure2))
  for (const log of logs(Raft, 4)) {
    const last = Raft.lastIndex(log)
    for (const from of integers(log.lastIncludedIndex + 1, last)) {
      expect(evaluator.call("SizesAddUp", logValue(log), from, range(from - 3, last))).toBe(true)
    }
  }
  expect(evaluator.unmetPremises()).toEqual([])
})
