/** The stage `shards`: the student's `shards.ts`, with a controller and one log for each group, and without Raft. */
import { grade, type StoreOptions } from "../service/grade.ts"
import type { Service } from "../service/gradeFile.ts"
import { traceHelpers } from "../service/helpers.ts"
import { gradeText, type StoreGrade } from "../service/report.ts"
import type { Wording } from "../service/Stage.ts"
import { blame } from "./blame.ts"
import { situations } from "./met.ts"
import { type ShardsMove, simpler, weightOf } from "./Move.ts"
import { judgeRebalance } from "./rebalance.ts"
import { chapter, sections } from "./sections.ts"
import type { Sharded } from "./Sharded.ts"
import { ShardsRun } from "./ShardsRun.ts"

const wording: Wording = { file: "shards.ts", chapter, sections, situations }

export const gradeShards = (code: Sharded, options: StoreOptions = {}): Promise<StoreGrade> => {
  // A public method may call another, as `receive` calls `timeout` in the example.
  traceHelpers([code.Client, code.Server], ["constructor"])
  return grade<ShardsMove>({
    ...wording,
    examine: (timeline, random) => judgeRebalance(code, timeline, random),
    begin: (_, timeline) => new ShardsRun(code, timeline),
    simpler,
    weightOf,
    blame: (...found) => blame(code, ...found)
  }, options)
}

export const shards: Service = {
  file: wording.file,
  exports: { rebalance: "function", Client: "class", Server: "class" },
  needsRaft: false,
  grade: (code, _, options) => gradeShards(code, options),
  text: (...report) => gradeText(wording, ...report)
}
