// Goal: links into the models of shards from version 0.11.0 still open, although session ids now begin above an epoch.
import { expect, test } from "vitest"
import { beginModel, stepModel } from "../../../check/models/scenarios/runner/ModelRun.ts"
import { withEpoch } from "../../../check/playground/page/frame/earlierShards.ts"

test.for([
  ["model shards-move", "call c1 append k1 x", "serve g1 shard 1 c1 1:1 append k1 x", "reply c1 shard 1 1:1 null"],
  ["model shards-open", "reconfigure g1", "open c1 shard 1", "serve g1 shard 1 c1 open", "reply c1 shard 1 session 1"],
  ["model shards-locked", "call c2 put k1 y", "serve g1 shard 1 c2 2:1 put k1 y"]
])("an old link into $0 runs, and a link of today stays as it is", (lines) => {
  const linked = withEpoch({ text: lines.join("\n") })
  const [setup, ...steps] = linked.text.split("\n")
  expect(steps.reduce((moment, step) => stepModel(moment, step), beginModel([setup!])).depth).toBe(lines.length - 1)
  expect(withEpoch(linked)).toEqual(linked)
})
