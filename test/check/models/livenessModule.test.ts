// TLC's verdict on liveness is unsound in a reduced state graph, so the built-in models must not reduce theirs.
import { expect, test } from "vitest"
import { raftModels } from "../../../check/models/table/load.ts"
import { livenessNames } from "../../../check/models/raft/Liveness.ts"
import { raftModel } from "../../../check/models/families/RaftModel.ts"
import { livenessModule } from "../../../check/models/families/RaftModule.ts"

test("TLC checks a model's liveness without a constraint, a view or a symmetry", () => {
  const configs = raftModels().filter(({ liveness }) => liveness !== undefined)
    .map((spec) => livenessModule(spec, raftModel(spec).root, livenessNames).cfg)
  expect(configs.join("")).toContain("PROPERTIES")
  expect(configs.join("")).not.toMatch(/CONSTRAINT|VIEW|SYMMETRY/)
})
